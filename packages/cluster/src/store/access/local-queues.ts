import { Cancellation, type CancelSignal, type Clock } from '@konsul/runtime/internal';
import { abortOn, sleep } from '../../node/waiting.js';
import type { Deadline } from '../api/deadline.js';
import { behindAtMs } from '../core/jobs/claims.js';
import { answerJobQuery, type JobQuery, type OutcomeQuery } from '../core/jobs/queries.js';
import type { JobOutcome } from '../core/jobs/retention.js';
import { TABLES } from '../core/keys.js';
import type { LocalStore } from '../replica/local-store.js';
import type { Sender } from '../sending/sender.js';

/** A waiter asks the leader this often, and so learns if this member has stopped. */
const WAIT_MS = 15_000;

/** The queues in a member's own replica. */
export class LocalQueues {
  readonly #local: LocalStore;
  readonly #sender: Sender;
  readonly #clock: Clock;
  /** By queue. All readers share a step. */
  readonly #steps = new Map<string, Promise<void>>();
  /** By the key of the job's record, which every end changes. */
  readonly #waiters = new Map<string, Set<() => void>>();

  constructor(local: LocalStore, sender: Sender, clock: Clock) {
    this.#local = local;
    this.#sender = sender;
    this.#clock = clock;
    local.onChange((keys) => {
      if (this.#waiters.size === 0) return;
      for (const key of keys ?? this.#waiters.keys())
        if (key[0] === TABLES.records) for (const look of this.#waiters.get(key) ?? []) look();
    });
  }

  /**
   * Only a command lets a delayed job wait, so a reader that finds one due sends commands.
   *
   * @throws ClusterError
   */
  async catchUp(
    { type, queue }: Pick<JobQuery, 'type' | 'queue'>,
    deadline: Deadline,
  ): Promise<void> {
    const local = this.#local;
    // An outcome does not depend on delays.
    const nowMs = type === 'outcome' ? 0 : local.nowMs();
    while (behindAtMs(local.state, queue) <= nowMs) {
      const step = this.#steps.get(queue) ?? this.#advance(queue);
      await deadline.awaitEnd(step);
      deadline.check('the read has no answer', 'the jobs that have become due are being moved');
      await step;
    }
  }

  /** Null if this replica does not show the job's end for some time, or the signal fires. */
  async awaitOutcome(query: OutcomeQuery, signal: CancelSignal): Promise<JobOutcome | null> {
    const local = this.#local;
    const key = TABLES.records + query.queue + query.id;
    const wake = new Cancellation();
    let outcome: JobOutcome | null = null;
    const look = (): void => {
      const { version, revision } = local.state;
      if (version > 1 && revision >= (query.since ?? 0))
        outcome ??= answerJobQuery(local.state, query, local.recentResult);
      if (outcome !== null) wake.abort();
    };
    const waiters = this.#waiters.get(key) ?? new Set();
    const release = local.holdNotices();
    const stopListening = abortOn(wake, [signal]);
    this.#waiters.set(key, waiters.add(look));
    look();
    await sleep(this.#clock, WAIT_MS, wake);
    stopListening();
    release();
    waiters.delete(look);
    if (waiters.size === 0) this.#waiters.delete(key);
    return outcome;
  }

  #advance(queue: string): Promise<void> {
    const local = this.#local;
    const step = this.#sender
      .send({ type: 'advance', queue })
      .then(({ revision }) => (local.state.revision < revision ? local.refresh() : undefined))
      .finally(() => this.#steps.delete(queue));
    this.#steps.set(queue, step);
    return step;
  }
}
