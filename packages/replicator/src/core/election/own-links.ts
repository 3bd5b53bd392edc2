import type { ReplicatorConfig } from '../config.js';
import type { LinkReport } from '../messages.js';
import type { RoleState } from '../role-state.js';

/** A heartbeat or an answer counts for this many heartbeat intervals. */
export const RECENT_BEATS = 4;

interface OwnDatacenter {
  readonly datacenter: string;
  readonly state: RoleState;
  readonly config: ReplicatorConfig;
}

/** The last signs that calls to and from one datacenter arrive. */
interface Signs {
  /** When the measurement began. */
  readonly sinceMs: number;
  calledAtMs: number;
  answeredAtMs: number;
}

/**
 * Measures which members this datacenter reaches. A link needs calls in both directions: a primary
 * calls its voters for the lease, and they call it for the data.
 */
export class OwnLinks {
  readonly #own: OwnDatacenter;
  readonly #signs: Map<string, Signs> = new Map();

  constructor(own: OwnDatacenter) {
    this.#own = own;
  }

  noteCall(from: string, nowMs: number): void {
    if (this.#others().includes(from)) this.#signsOf(from, nowMs).calledAtMs = nowMs;
  }

  noteAnswer(from: string, nowMs: number): void {
    if (this.#others().includes(from)) this.#signsOf(from, nowMs).answeredAtMs = nowMs;
  }

  report(nowMs: number): LinkReport {
    const others = this.#others();
    for (const name of this.#signs.keys()) if (!others.includes(name)) this.#signs.delete(name);
    const recentSinceMs = nowMs - RECENT_BEATS * this.#own.config.beatIntervalMs;
    const reached: string[] = [];
    const unreached: string[] = [];
    for (const name of others) {
      const { sinceMs, calledAtMs, answeredAtMs } = this.#signsOf(name, nowMs);
      if (Math.min(calledAtMs, answeredAtMs) >= recentSinceMs) reached.push(name);
      else if (sinceMs < recentSinceMs) unreached.push(name);
    }
    return { reached, unreached };
  }

  #others(): readonly string[] {
    const { state, datacenter } = this.#own;
    return state.record?.members.filter((name) => name !== datacenter) ?? [];
  }

  #signsOf(datacenter: string, nowMs: number): Signs {
    const never = Number.NEGATIVE_INFINITY;
    const known = this.#signs.get(datacenter);
    const signs = known ?? { sinceMs: nowMs, calledAtMs: never, answeredAtMs: never };
    this.#signs.set(datacenter, signs);
    return signs;
  }
}
