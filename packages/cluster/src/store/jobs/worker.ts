import { Cancellation, option } from '@konsul/runtime';
import { closedError } from '../errors.js';
import { hostPace } from '../node/turns.js';
import { abortOn, sleep } from '../node/waiting.js';
import { checkArgument, checked } from '../options.js';
import { TABLES } from './core/keys.js';
import { claimedBy, dueAtOf, type JobRecord, type RunEnd } from './core/queue-operations.js';
import { shortError } from './core/room.js';
import { firstRow, type Row } from './core/rows.js';
import { jobErrorOf } from './jobs/job-error.js';
import type { WorkerLease } from './jobs/worker-lease.js';
import type { Lease } from './lease.js';
import { WORK_RULES } from './limits.js';
import type { MemberAccess } from './member-access.js';
import type { RunningWork } from './running-work.js';
import type { Job, Queue } from './store.js';
import type { Values } from './values.js';

/** The jobs that one operation claims or ends. */
const STEP_COUNT_MAX = 128;
const BACKOFF_MS_MAX = 3_600_000;
const RETRY_MS = 500;
/** A worker looks at the queue this often, although changes and ends of runs wake it. */
const IDLE_MS = 1_000;

export interface WorkerOptions {
  readonly name: string;
  /** The space of the queue. */
  readonly queue: string;
  readonly values: Values;
  readonly lease: WorkerLease;
  readonly handler: (data: unknown, job: Job) => unknown;
  readonly concurrency: number;
  readonly attempts: number;
  readonly backoffMs: number;
}

/** The call `work` of a member's queue. */
export function workOf(
  access: MemberAccess,
  work: RunningWork,
  queue: Pick<WorkerOptions, 'name' | 'queue' | 'values' | 'lease'>,
): Queue['work'] {
  return (handler, options) => {
    checkArgument('handler', handler, option.callback);
    const { concurrency = 1, attempts = 3, backoffMs = 1_000 } = checked(options, WORK_RULES);
    if (work.ended.aborted) throw closedError();
    const worker = new Worker(access, work, {
      handler,
      concurrency,
      attempts,
      backoffMs,
      ...queue,
    });
    return () => worker.stop();
  };
}

/**
 * Runs the jobs of one queue in this process. One operation reports the runs that have ended and claims
 * jobs for the free places, so a busy worker needs far fewer commands than jobs.
 */
class Worker {
  readonly #access: MemberAccess;
  readonly #work: RunningWork;
  readonly #options: WorkerOptions;
  readonly #stopping = new Cancellation();
  readonly #ends: RunEnd[] = [];
  readonly #done: Promise<void>;
  #runningCount = 0;
  #wake = new Cancellation();

  constructor(access: MemberAccess, work: RunningWork, options: WorkerOptions) {
    this.#access = access;
    this.#work = work;
    this.#options = options;
    this.#stopping.addEventListener('abort', () => this.#wake.abort());
    const stopListening = abortOn(this.#stopping, [work.closing]);
    this.#done = work.track(() => this.#run()).finally(stopListening);
  }

  stop(): Promise<void> {
    this.#stopping.abort();
    return this.#done;
  }

  async #run(): Promise<void> {
    const { copy, host } = this.#access;
    const { ended } = this.#work;
    while (!this.#stopping.aborted || this.#runningCount + this.#ends.length > 0) {
      // Runs that end in one turn share an operation.
      await new Promise<void>((resolve) => host.clock.defer(resolve));
      if (ended.aborted) break;
      const freeCount = this.#stopping.aborted ? 0 : this.#options.concurrency - this.#runningCount;
      const dueAtMs = freeCount > 0 ? this.#firstDueAtMs() : Infinity;
      const waitMs = dueAtMs - copy.nowMs();
      if (waitMs <= 0 || this.#ends.length > 0) await this.#step(freeCount);
      else if (!this.#stopping.aborted || this.#runningCount > 0) {
        const isEarlier = (): boolean => freeCount > 0 && this.#firstDueAtMs() < dueAtMs;
        this.#wake = new Cancellation();
        await copy.until(isEarlier, Math.min(waitMs, IDLE_MS), this.#wake);
      }
    }
  }

  #firstDueAtMs(): number {
    const { queue } = this.#options;
    const row = firstRow(this.#access.copy.state.rows, TABLES.waiting + queue);
    return row === undefined ? Infinity : dueAtOf(row, queue);
  }

  async #step(freeCount: number): Promise<void> {
    const { copy, host } = this.#access;
    const lease = this.#options.lease.get();
    const release = lease.use();
    await lease.opened;
    const ends = this.#ends.splice(0, STEP_COUNT_MAX);
    const count = this.#stopping.aborted ? 0 : Math.min(freeCount, STEP_COUNT_MAX);
    const operation = {
      type: 'work',
      queue: this.#options.queue,
      lease: lease.id,
      ends,
      count,
    } as const;
    const result = lease.isLost() ? undefined : await lease.send(operation);
    if (result === undefined) await sleep(host.clock, RETRY_MS, this.#stopping);
    else {
      // The data of the claimed jobs comes from this member's copy.
      while (copy.state.revision < result.revision && !lease.isLost())
        await copy.until(() => copy.state.revision >= result.revision, IDLE_MS, lease.lost);
      await this.#startAll(lease, result.revision);
    }
    release();
  }

  async #startAll(lease: Lease, revision: number): Promise<void> {
    const { rows } = this.#access.copy.state;
    const pace = hostPace(this.#access.host.clock);
    for (const { value: held } of rows.entries(claimedBy(lease.id, revision))) {
      if (lease.isLost()) return;
      const record = JSON.parse(held.value) as JobRecord;
      const data = rows.get(TABLES.jobs + record.queue + record.id)?.value;
      void this.#runJob(lease, held, record, data);
      if (pace.isDue(data?.length)) await pace.next();
    }
  }

  async #runJob(
    lease: Lease,
    held: Row,
    record: JobRecord,
    data: string | undefined,
  ): Promise<void> {
    const { values, handler } = this.#options;
    const lost = new Cancellation();
    const stopListening = abortOn(lost, [lease.lost]);
    const release = this.#options.lease.useForRun(lease);
    let hasSignal = false;
    const job = {
      id: record.id,
      attempt: record.startCount,
      get signal(): AbortSignal {
        hasSignal = true;
        return lost.abortSignal;
      },
    };
    if (record.lossCount > 0) this.#warnOfLoss(record);
    this.#runningCount += 1;
    try {
      await handler(values.output(data), job);
      if (!(hasSignal && lost.aborted)) this.#ends.push({ heldKey: held.key });
    } catch (error) {
      // The signal may have caused the error, and the end of the lease returns the job.
      if (!lease.isLost())
        this.#ends.push({ heldKey: held.key, ...this.#afterError(record, error) });
    }
    this.#runningCount -= 1;
    stopListening();
    release();
    this.#wake.abort();
  }

  /** The warning comes before the run, because the job may be what ends its workers' processes. */
  #warnOfLoss({ id, lossCount }: JobRecord): void {
    const { name: queue } = this.#options;
    const message = 'a job runs again, because its worker was lost';
    this.#access.log.warn(`loss ${queue}`, message, { queue, id, lossCount });
  }

  #afterError({ id, errorCount }: JobRecord, error: unknown): Omit<RunEnd, 'heldKey'> {
    const { name: queue, attempts, backoffMs } = this.#options;
    const { host, log } = this.#access;
    if (errorCount + 1 < attempts) {
      log.warn(`retry ${queue}`, 'a job threw, and will run again', { queue, id, error });
      const pauseMs = backoffMs * 2 ** Math.min(errorCount, 64);
      return { pauseMs: Math.ceil(Math.min(pauseMs, Math.max(BACKOFF_MS_MAX, backoffMs))) };
    }
    host.metrics.increment('cluster.group.failedJobs');
    log.warn(`fail ${queue}`, 'a job has failed; queue.failed lists it', { queue, id, error });
    const message = jobErrorOf(error).error;
    // Version 1 keeps any error, and long ones would take the room of the next snapshot.
    const isShort = this.#access.copy.state.version === 1 && this.#access.isNearlyFull;
    return { error: isShort ? shortError(message) : message };
  }
}
