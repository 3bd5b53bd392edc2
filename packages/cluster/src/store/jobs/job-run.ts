import { Cancellation } from '@konsul/runtime/internal';
import { ClusterError, reasonOf, refuseOption } from '../../errors.js';
import { abortOn } from '../../node/waiting.js';
import { leftOut } from '../../wire/json.js';
import type { MemberAccess } from '../access/member-access.js';
import type { RunningJob } from '../api/queue.js';
import type { Finish, OwnOptions, RunEnd, RunTexts } from '../core/jobs/operations.js';
import { heldJob, type JobRecord, readJob } from '../core/jobs/records.js';
import { isResultKept } from '../core/jobs/retention.js';
import { shortError } from '../core/room.js';
import type { Row } from '../core/rows.js';
import type { Lease } from '../locks/lease.js';
import { jobErrorOf } from './job-error.js';
import { Progress } from './progress.js';
import type { QueueSpace } from './queue-space.js';
import { smallResultOf } from './small-result.js';

const DEFAULT_ATTEMPTS = 3;
const DEFAULT_BACKOFF_MS = 1_000;
const BACKOFF_MS_MAX = 3_600_000;

/** The parts that all runs of one worker share. */
export interface RunParts {
  readonly access: MemberAccess;
  readonly queue: QueueSpace;
  readonly handler: (data: unknown, job: RunningJob) => unknown;
  readonly options: OwnOptions;
  readonly keepSmallResults: boolean;
  readonly onRunTime?: (queue: string, durationMs: number) => void;
}

export interface Claim {
  readonly lease: Lease;
  readonly heldKey: string;
  readonly record: Pick<JobRecord, 'id' | 'startCount' | 'errorCount' | 'options' | 'isCancelled'>;
  readonly data: Row;
}

type Settled = { readonly value: unknown } | { readonly thrown: unknown };

const RUNS = new WeakMap<object, JobRun>();

/** @throws ClusterError INVALID_CONFIG */
export function runOf(job: unknown): JobRun {
  return (
    RUNS.get(job as object) ?? refuseOption("tx.finish takes a handler's second argument first")
  );
}

/** One call of a handler, and the rules by which its outcome counts. */
export class JobRun {
  readonly #parts: RunParts;
  readonly #claim: Claim;
  readonly #stop = new Cancellation();
  /** Is made when the handler first reads it, or gives its job to a transaction. */
  #signal: AbortSignal | undefined;
  #progress: Progress | undefined;
  #finalErrors: Set<unknown> | undefined;
  /** The failure of the last transaction that would have finished the job. */
  #refusal: Settled | undefined;
  /** The open transactions that may finish the job. */
  #finishCount = 0;
  #isFinished = false;
  #isOver = false;

  constructor(parts: RunParts, claim: Claim) {
    this.#parts = parts;
    this.#claim = claim;
  }

  /** Never rejects. Gives undefined if the store needs no report. */
  async run(): Promise<RunEnd | undefined> {
    const { access, queue, options } = this.#parts;
    const { lease, heldKey, record } = this.#claim;
    const { clock } = access.host;
    if (record.isCancelled) return { heldKey, pauseMs: 0 };
    const runMs = record.options?.runMs ?? options.runMs;
    const startMs = clock.nowMs();
    const stopListening = abortOn(this.#stop, [lease.lost]);
    const settled = await (runMs === undefined ? this.#call() : this.#callWithin(runMs));
    this.#isOver = true;
    stopListening();
    this.#parts.onRunTime?.(queue.name, clock.nowMs() - startMs);
    if (this.#isFinished) return undefined;
    if ('value' in settled) return this.#success(settled.value);
    // The signal may have caused the error, and the end of the lease returns the job.
    if (lease.isLost()) return undefined;
    const { rows } = access.local.state;
    const isInterrupted = rows.get(heldKey) === undefined || heldJob(rows, heldKey)?.isCancelled;
    return isInterrupted ? { heldKey, pauseMs: 0 } : this.#failure(settled.thrown);
  }

  /** Fires the signal if this member's replica shows that the job is cancelled, or has left this run. */
  check(): void {
    if (this.#isOver) return;
    const { rows } = this.#parts.access.local.state;
    const { heldKey } = this.#claim;
    if (rows.get(heldKey) === undefined) this.#lose();
    else if (heldJob(rows, heldKey)?.isCancelled)
      this.#stop.abort(new ClusterError('ABORTED', 'the job was cancelled'));
  }

  /** The job's success, for a transaction. */
  finishOf(result: unknown): Finish {
    const { keepDone } = this.#parts.options;
    return { heldKey: this.#claim.heldKey, keepDone, ...this.#textsOf(result) };
  }

  /**
   * Makes the run's end wait for a transaction. A handler that catches its refusal has not done the job.
   *
   * @param finishing - gives whether the transaction has finished the job.
   */
  awaitFinish(finishing: Promise<boolean>): void {
    const end = (isFinished: boolean, refusal?: Settled): void => {
      this.#finishCount -= 1;
      this.#isFinished ||= isFinished;
      this.#refusal = refusal;
      this.check();
    };
    this.#finishCount += 1;
    const ending = finishing.then(end, (thrown) => end(false, { thrown }));
    void this.#parts.access.fences.track({ signal: this.#takeSignal() }, ending);
  }

  /** A transaction of this run also takes the job from it, and its answer may come after the change. */
  #lose(): void {
    if (this.#isFinished || this.#finishCount > 0) return;
    const detail = 'this run does not hold its job any more';
    this.#stop.abort(new ClusterError('LEASE_LOST', detail, { mayHaveRun: true }));
  }

  async #call(): Promise<Settled> {
    const { access, queue, handler } = this.#parts;
    let settled: Settled;
    try {
      const data = queue.values.output(this.#claim.data.value);
      // The worker may have been started in a lock's function.
      settled = { value: await access.fences.outside(() => handler(data, this.#job())) };
    } catch (thrown) {
      settled = { thrown };
    }
    if (this.#signal === undefined) return settled;
    await access.fences.writesEnded(this.#signal);
    if (this.#stop.aborted) return { thrown: this.#stop.reason };
    return 'value' in settled ? (this.#refusal ?? settled) : settled;
  }

  #callWithin(runMs: number): Promise<Settled> {
    const { clock } = this.#parts.access.host;
    return new Promise((resolve) => {
      const cancelTimer = clock.schedule(clock.nowMs() + runMs, () => {
        const detail = `the handler has not ended within its runMs of ${runMs}`;
        const timeout = new ClusterError('TIMEOUT', detail, { mayHaveRun: true });
        resolve({ thrown: timeout });
        this.#stop.abort(timeout);
      });
      void this.#call().then(resolve).finally(cancelTimer);
    });
  }

  #job(): RunningJob {
    const { access, queue } = this.#parts;
    const { heldKey, record } = this.#claim;
    const takeSignal = (): AbortSignal => this.#takeSignal();
    const job: RunningJob = {
      id: record.id,
      attempt: record.startCount,
      get signal(): AbortSignal {
        return takeSignal();
      },
      progress: leftOut((value: unknown) => {
        this.#progress ??= new Progress(
          access,
          heldKey,
          () => !this.#isOver && !this.#stop.aborted,
        );
        this.#progress.set(queue.outputs.encode(value));
      }),
      final: leftOut(<Thrown>(error: Thrown) => {
        this.#finalErrors = (this.#finalErrors ?? new Set()).add(error);
        return error;
      }),
    };
    RUNS.set(job, this);
    return job;
  }

  #takeSignal(): AbortSignal {
    if (this.#signal !== undefined) return this.#signal;
    this.#signal = this.#stop.abortSignal;
    this.#parts.access.fences.add(this.#signal, this.#claim.heldKey, () => this.#lose());
    return this.#signal;
  }

  #success(value: unknown): RunEnd {
    const { heldKey, record, data } = this.#claim;
    if (!this.#parts.access.hasVersion2) return { heldKey };
    return { heldKey, details: { id: record.id, index: data.index, ...this.#textsOf(value) } };
  }

  /** Handlers return all kinds of things, so only a result that is kept or small is encoded. */
  #textsOf(value: unknown): RunTexts {
    const { access, queue, options, keepSmallResults } = this.#parts;
    const { id } = this.#claim.record;
    const progress = this.#progress?.text;
    if (value === undefined) return { result: '', progress };
    if (!isResultKept(readJob(access.local.state.rows, queue.space, id) ?? {}, options))
      return { result: keepSmallResults ? smallResultOf(value, queue.outputs) : undefined };
    try {
      return { result: queue.outputs.encode(value), progress };
    } catch (thrown) {
      const fields = { queue: queue.name, id, reason: reasonOf(thrown) };
      access.log.warn(
        `result ${queue.name}`,
        'a job is done, but its result is not stored',
        fields,
      );
      return { error: jobErrorOf(thrown).error, progress };
    }
  }

  #failure(thrown: unknown): RunEnd {
    const { access, queue, options } = this.#parts;
    const { heldKey, record } = this.#claim;
    const { id, errorCount } = record;
    const attempts = record.options?.attempts ?? options.attempts ?? DEFAULT_ATTEMPTS;
    const { error, stack } = jobErrorOf(thrown);
    const details = access.hasVersion2 ? { stack, progress: this.#progress?.text } : undefined;
    const fields = { queue: queue.name, id, error: thrown };
    if (errorCount + 1 < attempts && !this.#finalErrors?.has(thrown)) {
      const backoffMs = record.options?.backoffMs ?? options.backoffMs ?? DEFAULT_BACKOFF_MS;
      const doubledMs = backoffMs * 2 ** Math.min(errorCount, 64);
      const pauseMs = Math.ceil(Math.min(doubledMs, Math.max(BACKOFF_MS_MAX, backoffMs)));
      access.log.warn(`retry ${queue.name}`, 'a job threw, and will run again', fields);
      return { heldKey, pauseMs, details: details && { error, ...details } };
    }
    access.host.metrics.increment('cluster.group.failedJobs');
    access.log.warn(`fail ${queue.name}`, 'a job has failed; queue.failed lists it', fields);
    // Version 1 keeps any error, and long ones would take the room of the next snapshot.
    const isShort = details === undefined && access.isNearlyFull;
    return { heldKey, error: isShort ? shortError(error) : error, details };
  }
}
