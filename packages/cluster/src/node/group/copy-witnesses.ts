import type { Clock } from '@konsul/runtime';
import { isAlive, type Member, someOf } from '../../core/member.js';
import type { GroupMembers } from '../membership.js';
import type { Reports } from './reports.js';

const ASK_PAUSE_MS = 400;
const FRESH_MS = 3_000;
/** A copy also lacks a leader during an election, which ends sooner. */
const LEADERLESS_MS = 5_000;

/** A reason not to found a group yet. */
export interface Blocker {
  readonly reason: string;
  /** A copy has said that its group has a leader. Otherwise that is only unknown. */
  readonly hasLeader: boolean;
}

/**
 * Asks the copies whether their group still runs. Its voters may be cut off from this server, and gossip
 * cannot tell that from their loss.
 */
export class CopyWitnesses {
  readonly #reports: Reports;
  readonly #membership: GroupMembers;
  readonly #clock: Clock;
  /** The last time at which a copy had a leader, or had not answered. */
  #doubtAtMs = Number.NEGATIVE_INFINITY;

  constructor(reports: Reports, membership: GroupMembers, clock: Clock) {
    this.#reports = reports;
    this.#membership = membership;
    this.#clock = clock;
  }

  /** Undefined once all living copies have been without a leader for a while. Call it at each review. */
  blocker(): Blocker | undefined {
    const nowMs = this.#clock.nowMs();
    const copies = this.#copies();
    for (const copy of copies) this.#reports.askEvery(ASK_PAUSE_MS, copy);
    const led = copies.filter((copy) => this.#hasLeader(copy) === true).map(({ name }) => name);
    if (copies.some((copy) => this.#hasLeader(copy) !== false)) this.#doubtAtMs = nowMs;
    if (led.length > 0) {
      const reason = `the copy at ${someOf(led)} still hears the leader of a running store. To join that store, check this member's links to its voters. To replace it, stop them`;
      return { reason, hasLeader: true };
    }
    if (nowMs - this.#doubtAtMs >= LEADERLESS_MS) return undefined;
    const silent = copies.filter((copy) => this.#hasLeader(copy) === undefined);
    const names = someOf(silent.map(({ name }) => name));
    const detail =
      silent.length === 0
        ? ''
        : `, and ${names} has not answered. If that lasts, check this member's link to it, or stop it`;
    const reason = `this server asks the copies whether a store still runs${detail}`;
    return { reason, hasLeader: false };
  }

  /** Renews the answers after a step, during which no review runs. */
  async refresh(): Promise<void> {
    await Promise.all(this.#copies().map((copy) => this.#reports.ask(copy)));
  }

  #copies(): readonly Member[] {
    return this.#membership
      .all()
      .filter((one) => one.isCopy === true && isAlive(one) && one.server?.group !== undefined);
  }

  /** Undefined without a recent answer. */
  #hasLeader(copy: Member): boolean | undefined {
    const contact = this.#reports.contactOf(copy);
    return contact !== undefined && contact.ageMs < FRESH_MS ? contact.report.hasLeader : undefined;
  }
}
