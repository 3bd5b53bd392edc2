import { getEventListeners } from 'node:events';
import { createOccasionalLog, type OccasionalLog } from '@konsul/runtime';
import type { LeaderTask } from '../../group.js';
import type { Host } from '../host.js';
import type { ReplicatedState } from '../state/replicated-state.js';
import type { Succession } from '../state/succession.js';
import { sleep, within } from '../waiting.js';
import type { GroupServer, GroupServerParts } from './group-server.js';

const RESTART_MS = 1_000;
const END_MS = 2_000;

interface Entry {
  readonly task: LeaderTask;
  /** Aborts the present run. */
  controller: AbortController | undefined;
  /** Never rejects. */
  lastRun: Promise<void>;
  /** The term of the last run. */
  term?: number;
  /** The last run has returned before its signal was aborted. */
  hasReturned?: boolean;
  /** It had returned, but still used its signal, so an abort ends work that it left running. */
  hasLostWork?: boolean;
}

/**
 * Runs the tasks of `whileLeader` for as long as this server leads a group that works.
 *
 * A task that has returned is not repeated after a doubt. If that has ended work of the task, this
 * server hands over, so that the next leader begins the work again.
 */
export class LeaderTasks {
  readonly #server: GroupServer;
  readonly #succession: Succession;
  readonly #state: ReplicatedState;
  readonly #host: Host;
  readonly #occasionalLog: OccasionalLog;
  readonly #entries = new Set<Entry>();
  /** The term in which the tasks run. */
  #term: number | undefined;
  /** The term in which this leader was in doubt since the tasks last ran. */
  #doubtedTerm: number | undefined;
  /** A term in which only a new leader can make all tasks run. */
  #spentTerm: number | undefined;
  #isHandingOver = false;
  #isClosed = false;

  constructor(server: GroupServer, succession: Succession, { host, state }: GroupServerParts) {
    this.#succession = succession;
    this.#state = state;
    this.#server = server;
    this.#host = host;
    this.#occasionalLog = createOccasionalLog(host);
    server.onChange(() => this.#follow());
  }

  add(task: LeaderTask): () => void {
    const entry: Entry = { task, controller: undefined, lastRun: Promise.resolve() };
    this.#entries.add(entry);
    this.#restart(entry);
    return () => {
      this.#entries.delete(entry);
      entry.controller?.abort();
    };
  }

  /** Aborts the tasks, and gives them a short time to end before another member begins. */
  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#follow();
    await within(
      this.#host.clock,
      END_MS,
      Promise.all([...this.#entries].map(({ lastRun }) => lastRun)),
    );
  }

  #follow(): void {
    const { isLeading, problem, view } = this.#server.status;
    const term = isLeading && problem === undefined && !this.#isClosed ? view?.log.term : undefined;
    if (view?.log.isInDoubt === true) this.#doubtedTerm = view.log.term;
    if (term === this.#term) {
      if (term !== undefined && term === this.#spentTerm) this.#handOver();
      return;
    }
    this.#term = term;
    for (const entry of this.#entries) this.#restart(entry);
    if (term !== undefined) this.#doubtedTerm = undefined;
  }

  #restart(entry: Entry): void {
    const term = this.#term;
    const { controller } = entry;
    if (controller !== undefined && entry.hasReturned === true)
      entry.hasLostWork ||= getEventListeners(controller.signal, 'abort').length > 0;
    controller?.abort();
    entry.controller = undefined;
    if (term === undefined) return;
    // After a doubt the token is the same, so it cannot keep two runs apart.
    const resumes = term === entry.term && term === this.#doubtedTerm;
    if (resumes && entry.hasReturned === true) {
      if (entry.hasLostWork === true) this.#spentTerm = term;
      return;
    }
    entry.controller = new AbortController();
    entry.term = term;
    entry.hasReturned = false;
    entry.hasLostWork = false;
    const { signal } = entry.controller;
    const run = (): Promise<void> => this.#run(entry, signal, term);
    entry.lastRun = resumes ? entry.lastRun.then(run) : run();
  }

  /** Work that outlives its task may poll the signal, and notice an abort only after the doubt. */
  #noteReturn(entry: Entry, signal: AbortSignal, term: number): void {
    entry.hasReturned = true;
    const get = (): boolean => {
      if (entry.term === term) {
        entry.hasLostWork = true;
        if (entry.controller === undefined && this.#entries.has(entry)) this.#spentTerm = term;
      }
      return Reflect.get(AbortSignal.prototype, 'aborted', signal);
    };
    Object.defineProperty(signal, 'aborted', { get, configurable: true });
  }

  /** Tries again at the next status if the leadership stays. */
  #handOver(): void {
    if (this.#isHandingOver) return;
    this.#isHandingOver = true;
    void this.#succession
      .handOver()
      .catch((error: unknown) => this.#host.logger.debug('a handover is put off', { error }))
      .finally(() => {
        this.#isHandingOver = false;
      });
  }

  async #run(entry: Entry, signal: AbortSignal, term: number): Promise<void> {
    const { task } = entry;
    while (!signal.aborted) {
      // The task finds every earlier command in the state.
      const isCurrent = await this.#server.status.raft?.readIndex({ signal }).then(
        () => !this.#state.hash.differs,
        () => false,
      );
      try {
        if (isCurrent === true && !signal.aborted) {
          await task(signal, term);
          if (!signal.aborted) this.#noteReturn(entry, signal, term);
          return;
        }
      } catch (error) {
        if (!signal.aborted)
          this.#occasionalLog.warn('task', 'a task of whileLeader threw', { error });
      }
      await sleep(this.#host.clock, RESTART_MS, signal);
    }
  }
}
