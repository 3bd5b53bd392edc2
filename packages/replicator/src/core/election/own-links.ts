import type { ReplicatorConfig } from '../config.js';
import type { RoleState } from '../role-state.js';
import type { RelayedRoute } from './failure-tolerance.js';
import type { LinkReport } from './voter-links.js';
import { voterNames } from './voter-state.js';

/**
 * A call, an answer or a report counts for this many heartbeat intervals. A lost voter is known as
 * silent before that, so its links are not named as the cause.
 */
export const LINK_BEATS = 5;

interface OwnDatacenter {
  readonly datacenter: string;
  readonly state: RoleState;
  readonly config: ReplicatorConfig;
  readonly relayed: readonly RelayedRoute[];
}

/** The links and routes to the voters. They travel together, since a link without routes is direct. */
export interface VoterReach {
  readonly links: LinkReport;
  readonly relayed: readonly RelayedRoute[];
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

  /** All members are measured, so that a new voter needs no wait, but only voters are reported. */
  report(nowMs: number): VoterReach {
    const voters = voterNames(this.#own.state.voter);
    const others = this.#others();
    for (const name of this.#signs.keys()) if (!others.includes(name)) this.#signs.delete(name);
    const recentSinceMs = nowMs - LINK_BEATS * this.#own.config.beatIntervalMs;
    const reached: string[] = [];
    const unreached: string[] = [];
    for (const name of others) {
      const { sinceMs, calledAtMs, answeredAtMs } = this.#signsOf(name, nowMs);
      if (!voters.includes(name)) continue;
      if (Math.min(calledAtMs, answeredAtMs) >= recentSinceMs) reached.push(name);
      else if (sinceMs < recentSinceMs) unreached.push(name);
    }
    const relayed = this.#own.relayed.filter((route) => voters.includes(route.at(-1) ?? ''));
    return { links: { reached, unreached }, relayed };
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
