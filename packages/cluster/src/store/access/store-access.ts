import {
  type Cancellation,
  type CancelSignal,
  createOccasionalLog,
  invariant,
  type OccasionalLog,
} from '@konsul/runtime/internal';
import { ClusterError } from '../../errors.js';
import type { Host } from '../../node/host.js';
import type { WaitOptions } from '../../wait-options.js';
import { Deadline, type WriteLimits } from '../api/deadline.js';
import type { History } from '../api/history.js';
import type { Page } from '../api/pages.js';
import type { OpenWrites } from '../bounds/open-writes.js';
import type { JobAnswer, JobQuery, OutcomeQuery } from '../core/jobs/queries.js';
import type { JobOutcome } from '../core/jobs/retention.js';
import { nameOf } from '../core/keys.js';
import type { Reads } from '../core/map-operations.js';
import type { Conflict, Refusal } from '../core/outcome.js';
import type { Row } from '../core/rows.js';
import type { Fences } from '../sending/fences.js';
import type { Sender } from '../sending/sender.js';
import { TransactionLines } from './transaction-lines.js';

export interface AccessParts {
  readonly sender: Sender;
  readonly host: Host;
  readonly history: History;
  readonly fences: Fences;
  readonly openWrites: OpenWrites;
  /** Says why the store takes no commands. */
  readonly problem: () => string | undefined;
  /** Gets each call of the program, and gives the promise that the program gets. */
  readonly onCall: <Result>(call: Promise<Result>) => Promise<Result>;
}

/** The version of the store on which the function of one transaction runs. It gives only living rows. */
export interface TransactionView {
  /** The last run has read something that the view lacked, so neither its result nor its error counts. */
  readonly isIncomplete: boolean;
  /** The time for which the last run has waited in `load`. */
  readonly loadMs: number;
  /**
   * Prepares the next run. Gives no promise if that can begin at once.
   *
   * @param hasLost - the last run has met a conflict, so its version is stale.
   */
  begin(hasLost: boolean): Promise<void> | undefined;
  row(key: string): Row | undefined;
  /** At least the rows of the page, and perhaps later ones. */
  rows(page: Page): Iterable<Row>;
  range(prefix: string): Reads['ranges'][number];
  /** Lets `row` give these keys without another run. */
  load(keys: readonly string[]): Promise<void>;
  /** Sets `isIncomplete` if the last run has taken a key for absent that exists. */
  checkGuesses?(): Promise<void>;
  /** Whether the reads of a run without writes were true at some moment of the call. */
  confirm(reads: Reads): Promise<boolean>;
}

/** Makes an item from a row of a page. `related` is the row that `relatedKey` names, of the same moment. */
export interface PageReader<Item> {
  readonly convert: (row: Row, related: Row | undefined) => Item;
  readonly relatedKey?: (row: Row) => string;
}

type Call = (...input: never[]) => Promise<unknown>;

/**
 * The steps that maps, transactions, locks and queues have in common. A member reads its own replica, and a
 * client asks a member. All reads but `readRecentRow` are linearizable.
 */
export abstract class StoreAccess {
  readonly sender: Sender;
  readonly host: Host;
  readonly history: History;
  readonly log: OccasionalLog;
  readonly problem: () => string | undefined;
  readonly fences: Fences;
  readonly openWrites: OpenWrites;
  readonly onCall: AccessParts['onCall'];
  readonly lines: TransactionLines;

  constructor(parts: AccessParts) {
    this.sender = parts.sender;
    this.host = parts.host;
    this.history = parts.history;
    this.log = createOccasionalLog(parts.host);
    this.problem = parts.problem;
    this.fences = parts.fences;
    this.openWrites = parts.openWrites;
    this.onCall = parts.onCall;
    this.lines = new TransactionLines(parts.host.clock);
  }

  /** The message for a write that the store's bound has refused. */
  abstract get fullRefusal(): string;

  /** The bound that the next job gets, and that the last one has got. */
  abstract get jobCountMax(): number;

  /** False also while this process does not know the store's version. */
  abstract get hasVersion2(): boolean;

  /** A member moves the store to that version, and a client fails without it. `asker` names the call. */
  abstract awaitVersion2(deadline: Deadline, asker: string): Promise<void>;

  /** Needs version 2, as `awaitVersion2` does. */
  abstract queryJobs<Query extends JobQuery>(
    query: Query,
    deadline: Deadline,
  ): Promise<JobAnswer<Query>>;

  /** Gives a job's outcome if this process learns of it, and null when it is time to ask again. */
  abstract awaitOutcome(
    query: OutcomeQuery,
    end: CancelSignal,
    waitedMs: number,
  ): Promise<JobOutcome | null>;

  /** The store's time as this process estimates it. */
  abstract nowMs(): number;

  /** A guess of the characters of a key's value. */
  abstract lengthOf(key: string): number;

  abstract readRow(key: string, options: WaitOptions): Promise<Row | undefined>;

  /** May lack the writes of other processes from the last `maxAgeMs`. */
  abstract readRecentRow(
    key: string,
    maxAgeMs: number,
    options: WaitOptions,
  ): Promise<Row | undefined>;

  abstract readPage<Item>(
    page: Page,
    options: WaitOptions,
    reader: PageReader<Item>,
  ): Promise<Item[]>;

  /** The numbers of rows below some prefixes, at one moment. */
  abstract count(prefixes: readonly string[], options: WaitOptions): Promise<number[]>;

  /** @param knownKeys - the function will read these. */
  abstract view(deadline: Deadline, knownKeys: readonly string[]): TransactionView;

  /** Whether this process's reads show a revision within some time. */
  abstract awaitRevision(revision: number, durationMs: number, end: CancelSignal): Promise<boolean>;

  /**
   * Whether the row `key` has become the first of its lock.
   *
   * @param wake - ends the wait. This method may fire it, too.
   */
  abstract awaitLock(lock: string, key: string, wake: Cancellation): Promise<boolean>;

  /** This process has left the line of a lock. A replica shows that by itself. */
  noteUnlock?(lock: string): void;

  /** Waits until reads show the cause of a conflict, and an older transaction has had its turn. */
  protected abstract awaitRival(
    conflict: Conflict,
    revision: number,
    deadline: Deadline,
  ): Promise<void>;

  /** The same calls, each passed through `onCall`. */
  forProgram<Calls extends Record<keyof Calls, Call>>(calls: Calls): Calls {
    const entries = Object.entries<Call>(calls).map(([name, call]) => [
      name,
      (...input: never[]) => this.onCall(call(...input)),
    ]);
    return Object.fromEntries(entries) as Calls;
  }

  deadline(options: WriteLimits): Deadline {
    return new Deadline(this.host.clock, options);
  }

  /**
   * Waits until a write that has lost may try again.
   *
   * @throws ClusterError TIMEOUT, ABORTED
   */
  async giveWay(conflict: Conflict, revision: number, deadline: Deadline): Promise<void> {
    this.host.metrics.increment('cluster.group.conflicts');
    await this.awaitRival(conflict, revision, deadline);
    deadline.check('the write is not done', 'other writes have changed or reserved its keys');
  }

  /**
   * The outcome of a program's write.
   *
   * @param queue - the space of the queue, since a refusal of version 1 does not name it.
   * @throws ClusterError for a refusal
   */
  accepted<Given extends { readonly refusal?: Refusal['refusal'] | undefined }>(
    outcome: Given,
    queue?: string,
  ): Exclude<Given, Refusal> {
    if (outcome.refusal === undefined) return outcome as Exclude<Given, Refusal>;
    throw this.errorOf(outcome.refusal, 'queue' in outcome ? (outcome.queue as string) : queue);
  }

  errorOf(refusal: Refusal['refusal'], queue = ''): ClusterError {
    const title = `the queue ${JSON.stringify(nameOf(queue))}`;
    if (refusal === 'exists')
      return new ClusterError(
        'EXISTS',
        `${title} has a job with this id that is not done. Wait for that job, or choose another id`,
      );
    if (refusal === 'queue-full')
      return new ClusterError(
        'STORE_FULL',
        `${title} has reached its jobCountMax of ${this.jobCountMax}. Add workers, remove failed jobs, or raise the option`,
      );
    if (refusal === 'not-held')
      return new ClusterError(
        'LEASE_LOST',
        'the write is refused, since its lock is lost or released, or its job is lost, cancelled or finished',
      );
    if (refusal === 'no-number')
      return new ClusterError(
        'INVALID_VALUE',
        "increment needs a key that holds a number, not a string such as '5', and a sum below 2 ** 53",
      );
    invariant(refusal === 'full' || refusal === 'map-full', `no caller expects "${refusal}"`);
    this.host.metrics.increment('cluster.group.refusedWrites');
    if (refusal === 'map-full')
      return new ClusterError(
        'STORE_FULL',
        'the write alone is larger than the bytesMax of its map. Write a smaller value, or raise the option',
      );
    const detail = this.fullRefusal;
    this.log.warn('full', `a write is refused: ${detail}`);
    return new ClusterError('STORE_FULL', detail);
  }
}
