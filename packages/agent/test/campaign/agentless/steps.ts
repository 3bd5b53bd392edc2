import type { SimulatedAgent } from '../../../src/testing/index.js';
import { BrokenPromise } from '../story-run.js';
import { type App, type Fleet, isProbed, type Kind, NOTICE_MS } from './fleet.js';
import { PROMISES } from './promises.js';

export type Fault =
  'crash' | 'cut leader' | 'cut follower' | 'blind' | 'pause' | 'balancer' | 'restore';
export type Event = 'join' | 'leave' | 'die' | 'reuse';

/** The first instances always live, since the hold of an outage needs three. */
export const STEADY_KINDS: readonly Kind[] = ['bound', 'bound', 'unbound'];
/** Longer than twice the TTL. */
const LONG_MS = NOTICE_MS;
const SHORT_MS = 12_000;

/** The faults of a story, and the events that happen during them. */
export class Steps {
  readonly #fleet: Fleet;
  #backup: Uint8Array = new Uint8Array();
  #saved: readonly App[] = [];

  constructor(fleet: Fleet) {
    this.#fleet = fleet;
  }

  async save(): Promise<void> {
    const fleet = this.#fleet;
    this.#saved = fleet.apps.filter(({ state }) => state !== 'removed');
    this.#backup = (await this.#must('GET snapshot')).bytes;
  }

  async inflict(fault: Fault): Promise<void> {
    const fleet = this.#fleet;
    const { world, agents, sleep } = fleet.federation;
    const leader = await this.#leader();
    const follower = agents.find((one) => one !== leader) ?? leader;
    const cutOff = (one: SimulatedAgent) =>
      world.partition([
        [one.name],
        agents.filter((other) => other !== one).map(({ name }) => name),
      ]);
    const during = async (durationMs: number, undo: () => void): Promise<void> => {
      await sleep(durationMs);
      undo();
    };
    const { calmSinceMs } = fleet;
    if (fault !== 'blind') fleet.calmSinceMs = Number.POSITIVE_INFINITY;
    if (fault === 'crash') {
      world.crash(leader.name);
      await during(SHORT_MS, () => world.restart(leader.name));
    } else if (fault === 'pause') {
      world.pause(leader.name);
      await during(LONG_MS, () => world.resume(leader.name));
    } else if (fault === 'balancer') {
      fleet.isBalancerDown = true;
      await sleep(LONG_MS);
      fleet.isBalancerDown = false;
    } else if (fault === 'blind') {
      const isCut = (from: string, to: string) =>
        from === follower.address && to.startsWith('10.7.');
      await during(SHORT_MS, world.network.cut(isCut));
    } else if (fault === 'restore') {
      await this.#restore();
    } else {
      await during(SHORT_MS, cutOff(fault === 'cut leader' ? leader : follower));
    }
    await this.#leader();
    // After an outage, timers restart with the first heartbeat.
    if (fault === 'balancer') await sleep(SHORT_MS);
    fleet.calmSinceMs = fault === 'blind' ? calmSinceMs : fleet.nowMs;
    fleet.count(`faults: ${fault}`);
  }

  /** Lets a newcomer be of this kind, and prefers such an application for the other events. */
  async happen(event: Event, kind: Kind): Promise<void> {
    const fleet = this.#fleet;
    const mortal = fleet.apps.slice(STEADY_KINDS.length).filter(({ state }) => state === 'live');
    const app =
      event === 'reuse'
        ? mortal.find(isProbed)
        : (mortal.find((one) => one.kind === kind) ?? mortal[0]);
    fleet.count(`events: ${app === undefined ? 'join' : event}`);
    if (event === 'join' || app === undefined) return await fleet.start(kind);
    if (event === 'leave') return await fleet.deregister(app);
    fleet.silence(app);
    if (event === 'die') return;
    await fleet.untilShown(app, 'critical', PROMISES.noticed);
    fleet.become(app, 'changing');
    await fleet.start(app.kind, app);
  }

  /** Checks that the index of the service stands still while heartbeats with new outputs arrive. */
  async expectQuiet(): Promise<void> {
    const fleet = this.#fleet;
    const index = async () =>
      (await fleet.until(PROMISES.steps, () => fleet.read())).headers['x-consul-index'];
    const before = await index();
    await fleet.federation.sleep(SHORT_MS);
    const after = await index();
    if (after !== before) throw new BrokenPromise(PROMISES.quiet, `from ${before} to ${after}`);
  }

  /**
   * The backup brings back the instances that were removed since, and their checks remove them again.
   * A former owner of an address stays away while a later one is registered, which would answer its probes.
   */
  async #restore(): Promise<void> {
    const fleet = this.#fleet;
    fleet.restoringUntilMs = Number.POSITIVE_INFINITY;
    await this.#must('PUT snapshot', this.#backup);
    fleet.restoringUntilMs = fleet.nowMs + 500;
    const owned = fleet.apps.filter(({ state }) => state !== 'removed').map((app) => app.address);
    for (const app of this.#saved) if (!owned.includes(app.address)) fleet.become(app, 'silent');
  }

  #leader(): Promise<SimulatedAgent> {
    const fleet = this.#fleet;
    return fleet.until(PROMISES.steps, async () => {
      const address =
        (await fleet.read()) && (await fleet.send('GET status/leader'))?.json<string>();
      return fleet.federation.agents.find((one) => address?.startsWith(`${one.address}:`));
    });
  }

  #must(line: string, body?: unknown) {
    return this.#fleet.until(PROMISES.steps, async () => {
      const answer = await this.#fleet.send(line, { body });
      return answer?.status === 200 && answer;
    });
  }
}
