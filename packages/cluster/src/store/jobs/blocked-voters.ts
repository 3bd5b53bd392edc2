import { type CancelSignal, type Clock, parseEndpoint } from '@konsul/runtime/internal';
import type { Replica, ReplicaParts } from '../../node/group/replica.js';

const PROBE_PAUSE_MS = 500;

interface Probed {
  /** The last time at which the voter was seen blocked. Infinite while a probe sees that. */
  blockedAtMs: number | undefined;
  /** Infinite while the probe lasts. */
  endedAtMs: number;
}

export interface BlockedVotersParts extends Pick<ReplicaParts, 'port'> {
  readonly replica: Replica;
  readonly clock: Clock;
}

/** Lets a worker tell a store that stands still from a cut, in which a leader gives its jobs to others. */
export class BlockedVoters {
  readonly #parts: BlockedVotersParts;
  /** By the voter's id: its last probe. */
  #probes = new Map<string, Probed>();

  constructor(parts: BlockedVotersParts) {
    this.#parts = parts;
  }

  /**
   * Starts the probes for later calls.
   *
   * @returns the age of the evidence that the voters which are not blocked are no majority, if there is any.
   */
  check(signal: CancelSignal): number | undefined {
    const { replica, clock } = this.#parts;
    const { view } = replica;
    if (view === undefined) return undefined;
    const { voters } = view.log;
    const before = this.#probes;
    const agesMs: number[] = [];
    this.#probes = new Map();
    for (const id of voters.filter((one) => one !== view.own.id)) {
      const last = before.get(id);
      const isRecent = last !== undefined && clock.nowMs() - last.endedAtMs < PROBE_PAUSE_MS;
      const blockedAtMs = isRecent ? last.blockedAtMs : undefined;
      const wasBlocked = blockedAtMs !== undefined;
      if (wasBlocked) agesMs.push(Math.max(0, clock.nowMs() - blockedAtMs));
      const isDue = !isRecent || (wasBlocked && last.endedAtMs < Infinity);
      const name = view.servers.get(id)?.name ?? '';
      this.#probes.set(id, isDue ? this.#probe(name, blockedAtMs, signal) : last);
    }
    return agesMs.sort((one, other) => one - other)[Math.ceil(voters.length / 2) - 1];
  }

  /** The last result counts until the new probe has one. */
  #probe(name: string, blockedAtMs: number | undefined, signal: CancelSignal): Probed {
    const { port, clock } = this.#parts;
    const at = parseEndpoint(name, 0);
    if (at === undefined) return { blockedAtMs: undefined, endedAtMs: clock.nowMs() };
    const probed = { blockedAtMs, endedAtMs: Infinity };
    const onBlocked = (): void => {
      probed.blockedAtMs = Infinity;
    };
    void port.probeBlocked({ at, onBlocked, signal }).then(() => {
      probed.blockedAtMs = probed.blockedAtMs === Infinity ? clock.nowMs() : undefined;
      probed.endedAtMs = clock.nowMs();
    });
    return probed;
  }
}
