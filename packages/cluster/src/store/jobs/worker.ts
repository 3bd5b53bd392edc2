import { Cancellation, option } from '@konsul/runtime/internal';
import { closedError, reasonOf } from '../../errors.js';
import { hostPace } from '../../node/turns.js';
import { abortOn, sleep } from '../../node/waiting.js';
import { checkArgument, checked } from '../../options.js';
import type { MemberAccess } from '../access/member-access.js';
import type { DiskBound } from '../bounds/disk-bound.js';
import { claimableAtMs } from '../core/jobs/claims.js';
import { SUSPECT_LOSS_COUNT } from '../core/jobs/lines.js';
import type { RunEnd, WorkDetails } from '../core/jobs/operations.js';
import { heldJob } from '../core/jobs/records.js';
import { excessJob } from '../core/jobs/retention.js';
import { claimedBy, type OldRecord } from '../core/jobs/version-1.js';
import { TABLES } from '../core/keys.js';
import type { Row } from '../core/rows.js';
import type { Lease } from '../locks/lease.js';
import type { RunningWork } from '../locks/running-work.js';
import { ownOptionsOf, unlessEmpty, WORK_RULES } from './job-options.js';
import { type Claim, JobRun, type RunParts } from './job-run.js';
import { runTimeRecorder } from './queue-metrics.js';
import type { WorkOf } from './queues.js';
import { takeEnds, withoutTexts } from './run-ends.js';
import type { WorkerLease } from './worker-lease.js';

/** The jobs that one operation claims or ends. */
const STEP_COUNT_MAX = 128;
const RETRY_MS = 500;
/** A worker that stops, or waits for its replica, looks this often whether its time is over. */
const LOOK_MS = 1_000;
const RERUN = 'a job runs again, because its worker was lost';
const SUSPECT = `${RERUN} more than once. This process starts such jobs one after another, with growing pauses`;

/** The parts that all workers of a member share. */
export interface WorkParts {
  readonly access: MemberAccess;
  readonly work: RunningWork;
  readonly lease: WorkerLease;
  readonly disk: DiskBound;
}

interface WorkerParts extends WorkParts, RunParts {
  readonly concurrency: number;
  /** Undefined if the worker has no option that the log must know. */
  readonly details: WorkDetails | undefined;
}

/** The call `work` of a member's queues. */
export function workOf(parts: WorkParts): WorkOf {
  const onRunTime = runTimeRecorder(parts.access);
  return (queue) => (handler, given) => {
    checkArgument('handler', handler, option.callback);
    const { concurrency = 1, totalConcurrency, ...rest } = checked(given, WORK_RULES);
    const options = ownOptionsOf(rest) ?? {};
    const { keepDone, keepFailed } = options;
    const details = unlessEmpty({ totalConcurrency, keepDone, keepFailed });
    if (parts.work.ended.aborted) throw closedError();
    const worker = new Worker({
      queue,
      handler,
      options,
      keepSmallResults: rest.keepSmallResults ?? true,
      concurrency,
      details,
      onRunTime,
      ...parts,
    });
    return () => worker.stop();
  };
}

/**
 * Runs the jobs of one queue in this process. One operation reports the runs that have ended and claims
 * jobs for the free places, so a busy worker needs far fewer commands than jobs.
 */
class Worker {
  readonly #parts: WorkerParts;
  readonly #stopping = new Cancellation();
  readonly #ends: RunEnd[] = [];
  readonly #done: Promise<void>;
  #runningCount = 0;
  #wake = new Cancellation();

  constructor(parts: WorkerParts) {
    const { work } = parts;
    this.#parts = parts;
    this.#stopping.addEventListener('abort', () => this.#wake.abort());
    const stopListening = abortOn(this.#stopping, [work.closing]);
    this.#done = work.track(() => this.#run()).finally(stopListening);
  }

  stop(): Promise<void> {
    this.#stopping.abort();
    return this.#done;
  }

  async #run(): Promise<void> {
    const { access, work, lease, concurrency, details } = this.#parts;
    const { host } = access;
    while (!this.#stopping.aborted || this.#runningCount + this.#ends.length > 0) {
      // Runs that end in one turn share an operation.
      await new Promise<void>((resolve) => host.clock.defer(resolve));
      while (details !== undefined && !access.hasVersion2 && !this.#stopping.aborted)
        await this.#awaitVersion();
      if (lease.suspects.needsWrite) await lease.suspects.write();
      if (work.ended.aborted) break;
      const freeCount = this.#stopping.aborted ? 0 : concurrency - this.#runningCount;
      if (this.#ends.length > 0 || this.#idleMs(freeCount) <= 0) await this.#step(freeCount);
      else if (!this.#stopping.aborted || this.#runningCount > 0) await this.#awaitWork(freeCount);
    }
  }

  /** The time until the queue needs a step of this worker. */
  #idleMs(freeCount: number): number {
    if (this.#hasExcess() || this.#parts.lease.suspects.needsWrite) return 0;
    return freeCount > 0 ? this.#claimableAtMs() - this.#parts.access.local.nowMs() : Infinity;
  }

  async #awaitWork(freeCount: number): Promise<void> {
    const { local, wakeups, host } = this.#parts.access;
    const release = local.holdNotices();
    this.#wake = new Cancellation();
    if (this.#stopping.aborted) await sleep(host.clock, LOOK_MS, this.#wake);
    else await wakeups.untilDue(() => this.#idleMs(freeCount), this.#wake);
    release();
  }

  async #awaitVersion(): Promise<void> {
    const { access, queue } = this.#parts;
    try {
      const deadline = access.deadline({ signal: this.#stopping.abortSignal });
      await access.awaitVersion2(
        deadline,
        `an option of the worker of ${JSON.stringify(queue.name)}`,
      );
    } catch (error) {
      const fields = { queue: queue.name, reason: reasonOf(error) };
      if (!this.#stopping.aborted && access.problem() === undefined)
        access.log.warn(`wait ${queue.name}`, 'a worker takes no jobs yet', fields);
      await sleep(access.host.clock, RETRY_MS, this.#stopping);
    }
  }

  #claimableAtMs(): number {
    const { access, queue, lease, details } = this.#parts;
    return claimableAtMs(access.local.state, { queue: queue.space, lease: lease.id, details });
  }

  #hasExcess(): boolean {
    const { access, queue, details } = this.#parts;
    const { rows, wallOffsetMs } = access.local.state;
    if (details === undefined || this.#stopping.aborted) return false;
    const state = { rows, wallOffsetMs, timeMs: access.local.nowMs() };
    return excessJob(state, queue.space, details) !== undefined;
  }

  async #step(freeCount: number): Promise<void> {
    const { access, queue, disk, details } = this.#parts;
    const { local, host } = access;
    const lease = this.#parts.lease.get();
    const release = lease.use();
    await lease.opened;
    const { ends, length } = takeEnds(this.#ends, STEP_COUNT_MAX);
    const hasRoom = length === 0 || (await disk.awaitRoom(length));
    const { suspects } = this.#parts.lease;
    const mayClaim = !this.#stopping.aborted && !suspects.needsWrite && !suspects.isRowLostBy(ends);
    const operation = {
      type: 'work',
      queue: queue.space,
      lease: lease.id,
      ends: hasRoom ? ends : ends.map(withoutTexts),
      count: mayClaim ? Math.min(freeCount, STEP_COUNT_MAX) : 0,
      details,
    } as const;
    const result = lease.isLost() ? undefined : await lease.send(operation);
    if (result === undefined) {
      // A success counts without its lease, too. A worker that stops tries that for as long as leases open.
      if (!this.#stopping.aborted || lease.hasOpened) this.#ends.unshift(...ends);
      await sleep(host.clock, RETRY_MS, this.#stopping);
    } else {
      // The data of the claimed jobs comes from this member's replica.
      while (local.state.revision < result.revision && !lease.isLost())
        await local.until(() => local.state.revision >= result.revision, LOOK_MS, lease.lost);
      await this.#startAll(lease, result.revision);
    }
    release();
  }

  async #startAll(lease: Lease, revision: number): Promise<void> {
    const { access, queue } = this.#parts;
    const { local, host, log } = access;
    const pace = hostPace(host.clock);
    for (const { key: heldKey } of local.state.rows.entries(claimedBy(lease.id, revision))) {
      const { rows } = local.state;
      const held = rows.get(heldKey);
      if (lease.isLost() || held === undefined) continue;
      const record = heldJob(rows, heldKey) ?? (JSON.parse(held.value) as OldRecord);
      const { id, lossCount } = record;
      const data = rows.get(TABLES.jobs + queue.space + id) as Row;
      const claim = { lease, heldKey, record, data };
      const isSuspect = lossCount >= SUSPECT_LOSS_COUNT && access.hasVersion2;
      if (isSuspect) this.#parts.lease.suspects.add(claim, lossCount);
      // The warning comes before the run, because the job may be what ends its workers' processes.
      if (lossCount > 0) {
        const message = isSuspect ? SUSPECT : RERUN;
        log.warn(`${message} ${queue.name}`, message, { queue: queue.name, id, lossCount });
      }
      void this.#runJob(claim);
      if (pace.isDue(data.value.length)) await pace.next();
    }
  }

  async #runJob(claim: Claim): Promise<void> {
    const run = new JobRun(this.#parts, claim);
    const release = this.#parts.lease.hold(claim, run);
    this.#runningCount += 1;
    const end = await run.run();
    if (end !== undefined) this.#ends.push(end);
    this.#runningCount -= 1;
    release();
    this.#wake.abort();
  }
}
