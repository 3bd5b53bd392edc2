import type { Clock } from '@konsul/runtime';
import type { PoolMember } from './pool-member.js';

/**
 * How long a pruned member is remembered. The time must cover an election, and also a server's
 * first minute, during which the leader does not remove unknown nodes from the catalogue.
 */
const REMEMBERED_MS = 120_000;

/**
 * The members that `force-leave -prune` removed from the gossip pool a short time ago. The pool
 * marks such a member as left and forgets it in the same step. Without this record the leader would
 * never see that it left, and would keep it in the catalogue and in the Raft group.
 */
export class PrunedMembers {
  readonly #clock: Clock;
  /** The members by name, the oldest first. */
  readonly #pruned = new Map<string, { readonly member: PoolMember; readonly untilMs: number }>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /**
   * Records those of the forgotten members that have the status `left`. The pool also forgets
   * members that failed long ago; these were not pruned, and are not recorded.
   */
  forgotten(members: readonly PoolMember[]): void {
    this.#dropOld();
    const untilMs = this.#clock.nowMs() + REMEMBERED_MS;
    for (const member of members) {
      this.#pruned.delete(member.name);
      if (member.status === 'left') this.#pruned.set(member.name, { member, untilMs });
    }
  }

  /**
   * The pruned members, except those whose name is among the `present` members. Their records are
   * kept, because `present` may have been listed before the prune.
   */
  missingFrom(present: readonly PoolMember[]): readonly PoolMember[] {
    this.#dropOld();
    if (this.#pruned.size === 0) return [];
    const names = new Set(present.map(({ name }) => name));
    return [...this.#pruned.values()]
      .map(({ member }) => member)
      .filter(({ name }) => !names.has(name));
  }

  get(name: string): PoolMember | undefined {
    this.#dropOld();
    return this.#pruned.get(name)?.member;
  }

  #dropOld(): void {
    for (const [name, { untilMs }] of this.#pruned) {
      if (untilMs > this.#clock.nowMs()) return;
      this.#pruned.delete(name);
    }
  }
}
