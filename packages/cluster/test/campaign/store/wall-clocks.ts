import { pick, randomBelow } from '@konsul/runtime/internal';

const JUMPS_MS = [5_000, 3_600_000, 365 * 86_400_000].flatMap((byMs) => [byMs, -byMs]);
/** A smaller change of a clock stays within the margins of the checks. */
const NOTICED_MS = 250;

/** Sets wall clocks wrong, and knows whether a majority of them could have measured a false downtime. */
export class WallClocks {
  #parts;
  #clocks = new Map();
  /** The machines whose clock was set between the end of one process and the readiness of the next. */
  #changed = new Set();
  /** A new process begins with the right time, unless this names its machine. */
  #startErrors = new Map();
  #undos = [];

  constructor(parts) {
    this.#parts = parts;
  }

  get isMajorityRight() {
    return this.#changed.size < 2;
  }

  onStart({ name, node: { clock } }) {
    const before = this.#clocks.get(name) ?? clock;
    clock.jumpWall(this.#startErrors.get(name) ?? 0);
    if (Math.abs(before.wallMs() - clock.wallMs()) > NOTICED_MS) this.#changed.add(name);
    this.#clocks.set(name, clock);
  }

  /** Plans jumps of the clock of the leader, of another member or of all, until `correct` is called. */
  planJumps() {
    const { sim, rng } = this.#parts;
    const jump = () =>
      this.jump(pick(rng, [[sim.storeLeader()?.name ?? 'n1'], [pick(rng, sim.names)], sim.names]));
    for (const at of [0, 1, 2])
      this.#undos.push(
        sim.world.clock.schedule(sim.nowMs() + randomBelow(rng, 1_500 * 4 ** at), jump),
      );
  }

  jump(names) {
    const { sim, faults, rng } = this.#parts;
    const byMs = pick(rng, JUMPS_MS);
    faults.script.push(`at ${Math.round(sim.nowMs())}: the clock of ${names} jumps by ${byMs}`);
    for (const name of names) {
      const process = sim.at(name);
      if (process.store?.status().isReady !== true) this.#changed.add(name);
      sim.world.jumpWall(name, byMs);
      this.#undos.push(() => sim.at(name) === process && sim.world.jumpWall(name, -byMs));
    }
  }

  /** Sets the clock of a machine that is down. */
  setWhileDown(name) {
    const { sim, faults, rng } = this.#parts;
    const byMs = pick(rng, JUMPS_MS);
    faults.script.push(`the clock of ${name} is wrong by ${byMs} from its next start on`);
    this.#startErrors.set(name, byMs);
    this.#undos.push(() => {
      sim.world.jumpWall(name, -(this.#startErrors.get(name) ?? 0));
      this.#startErrors.delete(name);
    });
  }

  correct() {
    for (const undo of this.#undos.splice(0)) undo();
  }
}
