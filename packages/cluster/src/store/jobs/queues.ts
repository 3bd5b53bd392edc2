import type { CancelSignal } from '@konsul/runtime';
import { ClusterError, isClusterError, refuseOption } from '../../errors.js';
import { checked, WAIT_RULES } from '../../options.js';
import type { Schema } from '../../schema.js';
import type { WaitOptions } from '../../wait-options.js';
import type { StoreAccess } from '../access/store-access.js';
import type { Deadline, WriteLimits } from '../api/deadline.js';
import type { StoreKey } from '../api/key-types.js';
import type { AddOptions, JobClearOptions, Queue, QueueCalls } from '../api/queue.js';
import { needsVersion2, type Operation } from '../core/commands.js';
import type { NewJob, QueueOperation } from '../core/jobs/operations.js';
import type { Row } from '../core/rows.js';
import type { Result } from '../sending/sender.js';
import { failedRowOf, recordKeysOf, replacesFailed, replacing } from './failed-job.js';
import { ADD_RULES, checkedJobId, JOB_CLEAR_RULES } from './job-options.js';
import { jobReads } from './job-reads.js';
import { awaitResult } from './job-result.js';
import { QueueSpace, warnOfSkip } from './queue-space.js';

/** Makes the call `work` of a queue. */
export type WorkOf = (queue: QueueSpace) => Queue['work'];

interface Addition {
  /** False if the job is skipped, since one with its id runs or has failed. */
  readonly isDone: boolean;
  readonly revision: number;
}

/** A program may have a queue for each of its customers. */
const WARNED_COUNT_MAX = 1_000;

/** Makes the queues of a store. */
export class Queues {
  readonly #access: StoreAccess;
  readonly #workOf: WorkOf;
  readonly #ended: CancelSignal;
  readonly #spaces = new WeakMap<object, QueueSpace>();
  readonly #warned = new Set<string>();

  /** @param ended - ends the waits for results. */
  constructor(access: StoreAccess, workOf: WorkOf, ended: CancelSignal) {
    this.#access = access;
    this.#workOf = workOf;
    this.#ended = ended;
  }

  open(name: string, schema: Schema): Queue {
    const access = this.#access;
    const own = new QueueSpace(name, schema, access, (kind) => this.#warnOfToJson(name, kind));
    const calls = { ...jobReads(access, own.space), ...this.#adders(own), ...this.#controls(own) };
    const queue = { work: this.#workOf(own), ...access.forProgram(calls) };
    this.#spaces.set(queue, own);
    return queue;
  }

  spaceOf(queue: unknown): QueueSpace {
    return (
      this.#spaces.get(queue as object) ??
      refuseOption('tx.add takes a result of store.queue first')
    );
  }

  #adders(own: QueueSpace): Pick<QueueCalls, 'add' | 'run' | 'result'> {
    const access = this.#access;
    const { clock } = access.host;
    const waiter = { access, queue: own, ended: this.#ended };
    return {
      add: async (data, options) => {
        const given = checkedAdd(data, options);
        const job = own.newJob(data, given);
        const { isDone } = await this.#add(job, given);
        // Version 1 does not tell the state of the job that has the id.
        if (!isDone && access.hasVersion2) warnOfSkip(access, [job]);
        return job.id;
      },
      run: async (data, options) => {
        const startMs = clock.nowMs();
        const given = checkedAdd(data, options);
        const job = own.newJob(data, given);
        const details = { isAwaited: true, ...job.details };
        const { revision } = await this.#add({ ...job, details }, given);
        const wait = { id: job.id, since: revision, startMs, isAlone: given.id === undefined };
        return awaitResult(waiter, wait, given).catch(afterEffect) as never;
      },
      result: async (id, options) => {
        const wait = { id: checkedJobId(id), startMs: clock.nowMs() };
        return awaitResult(waiter, wait, checked(options, WAIT_RULES)) as never;
      },
    };
  }

  #controls({
    space: queue,
  }: QueueSpace): Pick<QueueCalls, 'retry' | 'remove' | 'cancel' | 'pause' | 'resume' | 'clear'> {
    const access = this.#access;
    const limitsOf = (options: WaitOptions | undefined): WriteLimits =>
      access.fences.withLock(checked(options, WAIT_RULES));
    const change =
      (type: 'retry' | 'remove' | 'cancel') =>
      async (id: StoreKey, options?: WaitOptions): Promise<boolean> => {
        const operation = { type, queue, id: checkedJobId(id) };
        const { outcome } = await this.#send(operation, limitsOf(options));
        return access.accepted(outcome).isDone;
      };
    const pause =
      (isPaused: boolean) =>
      async (options?: WaitOptions): Promise<void> => {
        const operation = { type: 'pause', queue, isPaused } as const;
        access.accepted((await this.#send(operation, limitsOf(options))).outcome);
      };
    return {
      retry: change('retry'),
      remove: change('remove'),
      cancel: change('cancel'),
      pause: pause(true),
      resume: pause(false),
      clear: async (options) => {
        const given = checked(options ?? {}, JOB_CLEAR_RULES) as JobClearOptions;
        const limits = access.fences.withLock(given);
        return access.fences.track(limits, this.#clear(queue, given.state, limits));
      },
    };
  }

  #add(job: NewJob, given: AddOptions): Promise<Addition> {
    const access = this.#access;
    const limits = access.fences.withLock(given);
    if (!replacesFailed(given)) return this.#addOnce(job, limits);
    return access.fences.track(limits, this.#addOverFailed(job, access.deadline(limits)));
  }

  async #addOnce(job: NewJob, limits: WriteLimits): Promise<Addition> {
    const { outcome, revision } = await this.#send({ type: 'add', ...job }, limits);
    return { isDone: this.#access.accepted(outcome, job.queue).isDone, revision };
  }

  /** Begins again if the old job changes between two steps. */
  async #addOverFailed(job: NewJob, deadline: Deadline): Promise<Addition> {
    const access = this.#access;
    for (;;) {
      const added = await this.#addOnce(job, deadline.rest);
      if (added.isDone || !access.hasVersion2) return added;
      const rows = await Promise.all(
        recordKeysOf(job).map((key) => access.readRow(key, deadline.rest)),
      );
      const failed = failedRowOf(job, rows);
      if (failed !== undefined) {
        const { outcome, revision } = await access.sender.send(
          replacement(job, failed),
          deadline.rest,
        );
        if (outcome.refusal !== 'conflict') return { ...access.accepted(outcome), revision };
      }
      // A job that is gone may have been a failed one. The caller of `run` learns how it has ended.
      else if (rows.some((row) => row !== undefined) || job.details?.isAwaited) return added;
      deadline.check('the job is not added', 'the job with its id keeps changing');
    }
  }

  /** Ends at the number of jobs that it has found, since others may add jobs faster than it removes them. */
  async #clear(
    queue: string,
    state: JobClearOptions['state'],
    limits: WriteLimits,
  ): Promise<number> {
    const access = this.#access;
    const found = await access.queryJobs({ type: 'status', queue }, access.deadline(limits));
    let count = 0;
    try {
      while (count < found[state]) {
        const { outcome } = await this.#send({ type: 'clear', queue, state }, limits);
        if (outcome.refusal === 'early') continue;
        const { removedCount } = access.accepted(outcome);
        if (removedCount === 0) break;
        count += removedCount;
      }
    } catch (error) {
      if (count === 0) throw error;
      afterEffect(error);
    }
    return count;
  }

  #send<Sent extends QueueOperation>(
    operation: Sent,
    options: WriteLimits,
  ): Promise<Result<Sent['type']>> {
    const access = this.#access;
    const length = operation.type === 'add' ? operation.data.length : 0;
    const sending = access.openWrites.run(length, async () => {
      if (access.hasVersion2 || !needsVersion2(operation))
        return access.sender.send(operation, options);
      const deadline = access.deadline(options);
      await access.awaitVersion2(deadline, `a write (${callOf(operation)}) to a queue`);
      return access.sender.send(operation, deadline.rest);
    });
    return access.fences.track(options, sending);
  }

  #warnOfToJson(queue: string, kind: string): void {
    if (this.#warned.has(queue) || this.#warned.size >= WARNED_COUNT_MAX) return;
    this.#warned.add(queue);
    const message = `a job holds ${kind}, of which only the result of toJSON is stored`;
    this.#access.host.logger.warn(message, { queue });
  }
}

/** Adds a job in place of another, unless that one's row has changed. */
function replacement(job: NewJob, { key, index }: Row): Operation & { readonly type: 'commit' } {
  const reads = { keys: [{ key, revision: index }], ranges: [], untilMs: null };
  const jobs = { finishes: [], adds: [replacing(job)] };
  return {
    type: 'commit',
    ticket: 0,
    commit: { writes: [], dropped: [], reserveMs: 0, jobs, ...reads },
  };
}

/** Names the program's call in a message. */
function callOf(operation: QueueOperation): string {
  if (operation.type !== 'add') return operation.type;
  return operation.details?.isAwaited ? 'run' : 'add with these options';
}

function checkedAdd(data: unknown, options: AddOptions | undefined): AddOptions {
  const isUnknown = (name: string): boolean => !Object.hasOwn(ADD_RULES.optional, name);
  if (typeof data === 'string' && Object.keys(options ?? {}).some(isUnknown))
    refuseOption(
      'add takes the data of a job, and then options such as delayMs or id; a job has no name',
    );
  return checked(options, ADD_RULES);
}

/** Throws the error of a call whose earlier steps have had their effect. */
function afterEffect(error: unknown): never {
  if (!isClusterError(error) || error.mayHaveRun) throw error;
  throw new ClusterError(error.code, error.detail, { mayHaveRun: true, cause: error.cause });
}
