import type { Cancel, Clock, Logger } from '@konsul/runtime';
import type { CommitResult, RoleAction } from '../core/index.js';
import { isPrimary } from '../core/role-state.js';
import type { ReplicationTarget } from '../store.js';

const RETRY_INTERVAL_MS = 1_000;

interface ColdStartParts {
  readonly datacenter: string;
  readonly store: Pick<ReplicationTarget, 'state'>;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Commits the action `cold-start`. */
  readonly commit: () => Promise<unknown>;
}

/**
 * Begins a new run: a new series of versions. The store may be an older copy, and in its last run
 * new writes would get the versions of lost ones. Other datacenters would take those for deleted.
 *
 * An empty store proves nothing, since its host may not have replayed the log yet. So only a commit
 * ends the cold start.
 */
export class ColdStart {
  readonly #parts: ColdStartParts;
  readonly #ended: Promise<void>;
  #end: () => void = () => undefined;
  #cancel: Cancel = () => undefined;
  #attempt: Promise<void> | undefined;
  #isTrying = false;
  #isEnded = false;

  constructor(parts: ColdStartParts) {
    this.#parts = parts;
    this.#ended = new Promise((resolve) => {
      this.#end = resolve;
    });
  }

  /** Whether the new run must wait, since it would cancel a planned switch. No write may be committed then. */
  get isPostponed(): boolean {
    return !this.#isEnded && this.#parts.store.state.freeze !== undefined;
  }

  /** Tries until the run has begun, or `stop` is called. Resolves at once outside a federation. */
  begin(): Promise<void> {
    if (this.#isTrying) return this.#ended;
    if (this.#parts.store.state.record === undefined) return Promise.resolve();
    this.#isTrying = true;
    this.#keepTrying();
    return this.#ended;
  }

  /** The commit that a write must await; undefined if the run has begun. It rejects as the store does. */
  attempt(): Promise<void> | undefined {
    if (this.#isEnded) return undefined;
    this.#attempt ??= this.#parts.commit().then(
      () => this.stop(),
      (error: unknown) => {
        this.#attempt = undefined;
        throw error;
      },
    );
    return this.#attempt;
  }

  /**
   * After a commit, the store has replayed its log. A founder has begun a run, and a secondary will
   * begin one when it becomes the primary, so neither needs another.
   */
  noteCommit(action: RoleAction, { refusal }: CommitResult): void {
    if (this.#isEnded || refusal !== undefined) return;
    const { store, datacenter } = this.#parts;
    const isSecondary = store.state.record !== undefined && !isPrimary(store.state, datacenter);
    if (action.type === 'found' || isSecondary) this.stop();
  }

  stop(): void {
    this.#isEnded = true;
    this.#cancel();
    this.#end();
  }

  #keepTrying(): void {
    if (this.isPostponed) {
      this.#tryLater();
      return;
    }
    const { logger } = this.#parts;
    this.attempt()?.catch((error: unknown) => {
      if (this.#isEnded) return;
      logger.warn('a new run of global data could not begin; trying again', { error });
      this.#tryLater();
    });
  }

  #tryLater(): void {
    const { clock } = this.#parts;
    this.#cancel = clock.schedule(clock.nowMs() + RETRY_INTERVAL_MS, () => this.#keepTrying());
  }
}
