import type { WaitOptions } from '../../wait-options.js';
import type { ListOptions, StoreKey } from './key-types.js';

/** A job is `delayed` until it is due, also between two attempts. */
export type JobState = 'delayed' | 'waiting' | 'running' | 'done' | 'failed';

/** The jobs that stay in the queue after their end. The oldest go first. */
export interface Retention {
  /** The queue keeps this many of that state. The count of one job applies at its end, and 0 then removes only that job. */
  readonly count?: number | undefined;
  /** A job is removed this long after its end. */
  readonly ms?: number | undefined;
}

/** The options that a worker gives all its jobs, and that `add` may override for one. */
export interface RunOptions {
  /** A job fails when its handler has thrown this often. Default 3. */
  readonly attempts?: number | undefined;
  /** The pause after the first error. It doubles with each further one, up to an hour. Default 1 s. */
  readonly backoffMs?: number | undefined;
  /**
   * A longer run ends as an error: its signal fires, and its place is free. The handler is not killed, and
   * one that blocks the event loop until it returns has succeeded.
   */
  readonly runMs?: number | undefined;
  /** Default: none. With only `ms`, the count is 1,000. */
  readonly keepDone?: Retention | undefined;
  /** Default: all. */
  readonly keepFailed?: Retention | undefined;
}

/** The options of one job. */
export interface JobOptions extends RunOptions {
  /** At most 4,096 characters. Default: a random one. */
  readonly id?: StoreKey | undefined;
  /**
   * The rule for an id whose job is not done. `skip` adds nothing, and `throw` fails with `EXISTS`.
   * `replace` renews the data, the options and the attempts. If the job runs, the newest replacement
   * follows that run, instead of its retries. Default: `replace` if the job has failed or is cancelled,
   * and otherwise `skip`.
   */
  readonly ifExists?: 'skip' | 'replace' | 'throw' | undefined;
  /** A 32-bit integer; default 0. Among the jobs that are due, the lowest runs first. */
  readonly priority?: number | undefined;
  /** A duration, in which a downtime counts. */
  readonly delayMs?: number | undefined;
  /** Instead of `delayMs`: a time on the leader's clock, also as milliseconds since 1970 or ISO 8601 with a zone. */
  readonly at?: Date | number | string | undefined;
}

/** The options of {@link Queue.add}. */
export interface AddOptions extends JobOptions, WaitOptions {}

/** The options of {@link Queue.work}. */
export interface WorkOptions extends RunOptions {
  /** The jobs that run at once in this worker. Default 1. */
  readonly concurrency?: number | undefined;
  /** This worker takes no job while this many of the queue run, in all processes together. */
  readonly totalConcurrency?: number | undefined;
  /**
   * Whether a result of up to 1 KiB is written to the log although nobody has asked for it yet, so that
   * `result` finds it just after the job's end. Default true. `run` and `keepDone` do not depend on it.
   */
  readonly keepSmallResults?: boolean | undefined;
}

/** One run of a job. */
export interface Job {
  readonly id: string;
  /** 1 for the first run. Runs that were lost with their worker count, too. */
  readonly attempt: number;
  /**
   * Fires when the run should stop: the job is cancelled, `runMs` or `drainMs` is over, or another worker
   * may get the job. If the handler has read this field, its return is then no success. A write with this
   * signal commits only while this run holds the job.
   */
  readonly signal: AbortSignal;
}

/** The second argument of a handler. Its functions need no `this`. */
export interface RunningJob extends Job {
  /**
   * Shows a value of at most 1 KiB of JSON in `get` and `list`. The newest one is sent once a second.
   *
   * @throws ClusterError INVALID_VALUE, TOO_LARGE
   */
  readonly progress: (value: unknown) => void;
  /** Returns the error. If the handler throws it, the job fails without further attempts. */
  readonly final: <Thrown>(error: Thrown) => Thrown;
}

/** A job as the store holds it. Its dates are by the leader's clock. */
export interface JobInfo<Data = unknown> {
  readonly id: string;
  readonly state: JobState;
  /** As it was added. */
  readonly data: Data;
  readonly priority: number;
  /** The runs that have begun. */
  readonly attempt: number;
  /** Those that `add` has got. */
  readonly options: RunOptions;
  /** A job from a store of version 1 has the time of the store's move. */
  readonly addedAt: Date;
  /** Only while it is delayed or waits. */
  readonly dueAt: Date | undefined;
  /** Of the last run. */
  readonly startedAt: Date | undefined;
  readonly endedAt: Date | undefined;
  readonly progress: unknown;
  readonly result: unknown;
  /**
   * The message of the last error, with its causes, or `the job was cancelled`. A job that is done has one
   * only if its result was dropped.
   */
  readonly error: string | undefined;
  readonly stack: string | undefined;
  /** The option `after` of `list`, for the jobs that follow this one. */
  readonly cursor: string;
}

/** The options of {@link Queue.list}. */
export interface JobListOptions extends WaitOptions {
  /** Default: all, in the order running, waiting, delayed, failed, done. */
  readonly state?: JobState | undefined;
  /** The `cursor` of the last job of the previous page; undefined for the first page. */
  readonly after?: string | undefined;
  /**
   * Default 1,000 beside `after`; at most 100,000. Without both options, a list has all jobs, and fails
   * with `TOO_LARGE` from 100,000 on.
   */
  readonly limit?: number | undefined;
}

/** The options of {@link Queue.clear}. */
export interface JobClearOptions extends WaitOptions {
  readonly state: Exclude<JobState, 'running'>;
}

/** The number of a queue's jobs in each state. */
export interface QueueStatus extends Readonly<Record<JobState, number>> {
  readonly isPaused: boolean;
}

/** A job that has used up its attempts. */
export interface FailedJob<Data> {
  readonly id: string;
  /** As it was added. */
  readonly data: Data;
  readonly attempt: number;
  /** The message of the last error. */
  readonly error: string;
}

/** The numbers of a queue's jobs. `waiting` includes the delayed ones. */
export interface JobCounts {
  readonly waiting: number;
  readonly running: number;
  readonly failed: number;
}

/**
 * Jobs that each run at least once, on any member, by their priority and then in the order in which they
 * are due. Until a store of version 1 has moved to version 2, most calls wait for the move. In a
 * client they fail instead, with `INVALID_CONFIG`.
 */
export interface QueueCalls<Input = unknown> {
  /**
   * Gives the job's id. An object with `toJSON` in the data is stored as the result of that method.
   *
   * @throws ClusterError EXISTS, STORE_FULL and others
   */
  add(data: Input, options?: AddOptions): Promise<string>;
  /**
   * Adds a job, and waits as `result` does. The outcome is kept for a minute, whatever the retention.
   * Once a caller has got a result above 1 KiB, that stays only with an `id`, and while the store has room.
   */
  run<Result = unknown>(data: Input, options?: AddOptions): Promise<Result>;
  /**
   * Waits for the handler's result, through retries and replacements. It has no default timeout, and
   * giving up cancels nothing.
   *
   * @throws ClusterError JOB_FAILED; NO_JOB if the job is absent, or has ended before the wait and is not
   * kept; ANSWER_LOST if it is done, but its result could not be stored.
   */
  result<Result = unknown>(id: StoreKey, options?: WaitOptions): Promise<Result>;
  get(id: StoreKey, options?: WaitOptions): Promise<JobInfo<Input> | undefined>;
  /**
   * The jobs, or a page of them: waiting and delayed ones in the order in which they will run, running ones by their
   * start, and ended ones newest first. A page that is shorter than `limit` is the last. A long page is
   * read in steps, so it may lack or repeat a job that changes meanwhile.
   */
  list(options?: JobListOptions): Promise<JobInfo<Input>[]>;
  status(options?: WaitOptions): Promise<QueueStatus>;
  /**
   * Lets a job fail as cancelled, without a retry. A running job gets its signal, and runs until its handler
   * or its worker ends. Gives false if the job is absent or has ended.
   */
  cancel(id: StoreKey, options?: WaitOptions): Promise<boolean>;
  /** No worker takes a job until `resume`. Running jobs and `add` go on. */
  pause(options?: WaitOptions): Promise<void>;
  resume(options?: WaitOptions): Promise<void>;
  /** Removes the jobs of one state page by page, and gives their number. `timeoutMs` counts for each step. */
  clear(options: JobClearOptions): Promise<number>;
  /** Lists failed jobs by their ids. */
  failed(options?: ListOptions & WaitOptions): Promise<FailedJob<Input>[]>;
  /** Gives a failed job all its attempts again. Gives false if no job with this id has failed. */
  retry(id: StoreKey, options?: WaitOptions): Promise<boolean>;
  /** Gives false if there is no such job, or if it runs. */
  remove(id: StoreKey, options?: WaitOptions): Promise<boolean>;
  counts(options?: WaitOptions): Promise<JobCounts>;
}

/** A queue of a member, which can also run its jobs. */
export interface Queue<Input = unknown, Output = Input> extends QueueCalls<Input> {
  /**
   * Runs jobs in this process. A job is done when its handler returns.
   *
   * @returns a function that stops taking jobs, and resolves when the running ones have ended.
   */
  work(
    handler: (data: Output, job: RunningJob) => unknown,
    options?: WorkOptions,
  ): () => Promise<void>;
}
