// The operations on queues. Version 1 has `add`, `work`, `retry` and `remove`, without their `details`.

export type State = 'delayed' | 'waiting' | 'running' | 'done' | 'failed';

export interface Keep {
  readonly count?: number | undefined;
  readonly ms?: number | undefined;
}

export interface Retentions {
  readonly keepDone?: Keep | undefined;
  readonly keepFailed?: Keep | undefined;
}

/** The options that a job has instead of its worker's. The log reads only the retentions. */
export interface OwnOptions extends Retentions {
  readonly attempts?: number | undefined;
  readonly backoffMs?: number | undefined;
  readonly runMs?: number | undefined;
}

export interface AddDetails {
  readonly ifExists?: 'replace' | 'throw' | undefined;
  readonly priority?: number | undefined;
  /** By the leader's wall clock. It counts instead of `delayMs`. */
  readonly atMs?: number | undefined;
  readonly options?: OwnOptions | undefined;
  /** A caller waits for the outcome. */
  readonly isAwaited?: boolean | undefined;
}

export interface NewJob {
  /** The space of its queue. */
  readonly queue: string;
  readonly id: string;
  readonly data: string;
  readonly delayMs: number;
  readonly jobCountMax: number;
  readonly details?: AddDetails | undefined;
}

/** The texts that a run leaves in its job. */
export interface RunTexts {
  readonly result?: string | undefined;
  /** Of a success: the reason why it has no result. */
  readonly error?: string | undefined;
  readonly stack?: string | undefined;
  readonly progress?: string | undefined;
}

export interface EndDetails extends RunTexts {
  /** Of a success: the job, and the revision of its data. With these it counts after the lease's end, too. */
  readonly id?: string | undefined;
  readonly index?: number | undefined;
}

/** The end of a run. Without a pause and an error, the job is done. */
export interface RunEnd {
  /** The key of the run's row in `held`. */
  readonly heldKey: string;
  /** The job runs again after this time. */
  readonly pauseMs?: number | undefined;
  /** The job fails with this message. */
  readonly error?: string | undefined;
  readonly details?: EndDetails | undefined;
}

export interface WorkDetails extends Retentions {
  readonly totalConcurrency?: number | undefined;
}

/** Ends runs, and claims up to `count` jobs that are due. */
export interface Work {
  readonly type: 'work';
  readonly queue: string;
  readonly lease: string;
  readonly ends: readonly RunEnd[];
  readonly count: number;
  readonly details?: WorkDetails | undefined;
}

/** The success of a run, inside a transaction. */
export interface Finish extends RunTexts, Retentions {
  readonly heldKey: string;
}

/** The jobs of one transaction. The finishes come first, so a job can add the next one with its own id. */
export interface JobChanges {
  readonly finishes: readonly Finish[];
  readonly adds: readonly NewJob[];
}

export type QueueOperation =
  | (NewJob & { readonly type: 'add' })
  | Work
  | { readonly type: 'progress'; readonly heldKey: string; readonly progress: string }
  | ({ readonly queue: string } & (
      | { readonly type: 'retry'; readonly id: string }
      | { readonly type: 'remove'; readonly id: string }
      | { readonly type: 'cancel'; readonly id: string }
      | { readonly type: 'pause'; readonly isPaused: boolean }
      /** Removes one page of jobs. It is refused as `early` while the queue is behind. */
      | { readonly type: 'clear'; readonly state: Exclude<State, 'running'> }
      /** Lets some of the jobs wait that have become due. */
      | { readonly type: 'advance' }
    ));
