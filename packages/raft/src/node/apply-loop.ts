import type { Clock, Metrics } from '@konsul/runtime';
import { nameOf, releaseChunks } from '../bytes.js';
import type { IndexedConfiguration } from '../core/configuration-stack.js';
import { type Entry, entryBytes, type SnapshotMetadata } from '../core/entry.js';
import { RaftError } from '../errors.js';
import type { LogPosition, SnapshotStore } from '../storage/raft-storage.js';
import { backupIdAt, RestoreStaging, type StagingOutcome } from './restore-staging.js';
import type { AppliedWork } from './snapshot-schedule.js';
import type { CommandEntry, StateMachine, StateMachineSnapshot } from './state-machine.js';

export interface ApplyLoopOptions<Result> {
  readonly stateMachine: StateMachine<Result>;
  readonly snapshotStore: SnapshotStore;
  readonly clock: Clock;
  readonly metrics: Metrics;
  /** The last entry that the state machine has applied already. */
  readonly applied: LogPosition;
  /**
   * Called in order for every entry but the pieces of a backup; `result` is undefined for entries
   * that the state machine does not see.
   */
  readonly onResult: (index: number, term: number, result: Result | undefined) => void;
  /** Called for every piece of a backup, in order. */
  readonly onStaged: (index: number, term: number, outcome: StagingOutcome) => void;
  /** A backup has replaced the state. */
  readonly onRestored: () => void;
  readonly configurationAt: (index: number) => IndexedConfiguration;
  readonly onApplied: (index: number, work: AppliedWork) => void;
  readonly onInstalled: (metadata: SnapshotMetadata, durationMs: number) => void;
  readonly onFault: (error: unknown) => void;
}

/** An image of the state machine, and the last entry that it includes. */
export interface TakenImage {
  readonly position: LogPosition;
  readonly image: StateMachineSnapshot;
}

type Job =
  | { readonly type: 'apply'; readonly entries: readonly Entry[] }
  | { readonly type: 'stage'; readonly entry: Entry }
  | { readonly type: 'install'; readonly metadata: SnapshotMetadata }
  | { readonly type: 'take'; readonly onTaken: (taken: TakenImage) => void };

/**
 * Owns the state machine and gives it one job at a time, in order. While the state machine answers
 * synchronously, all waiting jobs are done in one go, without a promise per batch.
 */
export class ApplyLoop<Result> {
  readonly #options: ApplyLoopOptions<Result>;
  #jobs: Job[] = [];
  readonly #staging = new RestoreStaging();
  #deferred: ((taken: TakenImage) => void)[] = [];
  #isBusy = false;
  #isStopped = false;
  /** Settles when the present job has ended, if that job is asynchronous. Never rejects. */
  #pending: Promise<void> = Promise.resolve();
  #applied: LogPosition;
  /** The state machine's `applyTimeMs` after the last batch. */
  #applyTimeMs = 0;

  constructor(options: ApplyLoopOptions<Result>) {
    this.#options = options;
    this.#applied = options.applied;
  }

  get applied(): LogPosition {
    return this.#applied;
  }

  /**
   * The pieces received so far of the backup being restored; undefined if none is in progress, as
   * after a change of leader.
   */
  get stagedChunks(): readonly Uint8Array[] | undefined {
    return this.#staging.isOpen ? this.#staging.chunks : undefined;
  }

  apply(entries: readonly Entry[]): void {
    let from = 0;
    for (const [at, entry] of entries.entries()) {
      if (entry.kind !== 'restore') continue;
      if (at > from) this.#jobs.push({ type: 'apply', entries: entries.slice(from, at) });
      this.#jobs.push({ type: 'stage', entry });
      from = at + 1;
    }
    if (from === 0) this.#jobs.push({ type: 'apply', entries });
    else if (from < entries.length)
      this.#jobs.push({ type: 'apply', entries: entries.slice(from) });
  }

  /**
   * Queues a snapshot to install. Entries that were given earlier and not applied yet are dropped.
   */
  install(metadata: SnapshotMetadata): void {
    this.#jobs = this.#jobs.filter((job) => job.type !== 'apply' && job.type !== 'stage');
    this.#jobs.push({ type: 'install', metadata });
  }

  /**
   * Takes an image of the state machine once all entries queued so far have been applied. While the
   * pieces of a backup are arriving, the image is postponed until that restore has ended.
   */
  take(onTaken: (taken: TakenImage) => void): void {
    this.#jobs.push({ type: 'take', onTaken });
    this.run();
  }

  halt(): void {
    this.#isStopped = true;
    this.#jobs = [];
  }

  /** Resolves, after `halt`, when the state machine is no longer busy. */
  stop(): Promise<void> {
    return this.#pending;
  }

  /** Does the waiting jobs. */
  run(): void {
    if (this.#isBusy) return;
    this.#isBusy = true;
    this.#continue();
  }

  #continue(): void {
    while (!this.#isStopped) {
      const job = this.#jobs.shift();
      if (job === undefined) break;
      let pending: Promise<void> | undefined;
      try {
        pending = this.#perform(job);
      } catch (error) {
        this.#fail(error);
        return;
      }
      if (pending !== undefined) {
        this.#pending = pending.then(
          () => this.#continue(),
          (error: unknown) => this.#fail(error),
        );
        return;
      }
    }
    this.#isBusy = false;
  }

  #perform(job: Job): Promise<void> | undefined {
    switch (job.type) {
      case 'apply':
        return this.#apply(job.entries);
      case 'stage':
        return this.#stage(job.entry);
      case 'install':
        return this.#install(job.metadata);
      case 'take':
        return this.#take(job.onTaken);
    }
  }

  #apply(entries: readonly Entry[]): Promise<void> | undefined {
    this.#staging.pass(entries.at(-1)?.term ?? 0);
    this.#takeDeferred();
    const commands = entries.filter(isShown);
    const startedAtMs = this.#options.clock.nowMs();
    const results = commands.length === 0 ? [] : this.#options.stateMachine.apply(commands);
    const settle = (settled: readonly Result[]): void => {
      requireResults(settled, commands.length);
      this.#onResults(entries, settled, startedAtMs);
    };
    if (results instanceof Promise) return results.then(settle);
    settle(results);
    return undefined;
  }

  #onResults(entries: readonly Entry[], results: readonly Result[], startedAtMs: number): void {
    if (this.#isStopped) return;
    let next = 0;
    let bytes = 0;
    for (const entry of entries) {
      const result = isShown(entry) ? results[next] : undefined;
      if (isShown(entry)) next += 1;
      bytes += entryBytes(entry);
      this.#options.onResult(entry.index, entry.term, result);
    }
    const last = entries[entries.length - 1];
    if (last === undefined) return;
    const { clock, metrics, stateMachine } = this.#options;
    metrics.sample('raft.commitNumLogs', entries.length);
    // Consul has a gauge of this name.
    metrics.gauge('raft.commitNumLogs', entries.length);
    const elapsedMs = clock.nowMs() - startedAtMs;
    metrics.sample('raft.fsm.apply', elapsedMs);
    const { applyTimeMs = this.#applyTimeMs + elapsedMs } = stateMachine;
    const durationMs = applyTimeMs - this.#applyTimeMs;
    this.#applyTimeMs = applyTimeMs;
    this.#applied = { index: last.index, term: last.term };
    this.#options.onApplied(last.index, { count: entries.length, bytes, durationMs });
  }

  #stage(entry: Entry): Promise<void> | undefined {
    const outcome = this.#staging.take(entry);
    const settle = (): void => {
      if (this.#isStopped) return;
      const { index, term } = entry;
      this.#applied = { index, term };
      this.#options.onStaged(index, term, outcome);
      this.#options.onApplied(index, { count: 1, bytes: entryBytes(entry), durationMs: 0 });
      if (outcome.type === 'complete') this.#options.onRestored();
      this.#takeDeferred();
    };
    if (outcome.type === 'complete') return this.#restore(entry, outcome).then(settle);
    settle();
    return undefined;
  }

  async #restore(
    { index, term }: Entry,
    { chunks, sizeBytes }: Extract<StagingOutcome, { type: 'complete' }>,
  ): Promise<void> {
    const { configuration, index: configurationIndex } = this.#options.configurationAt(index);
    const metadata = { index, term, configuration, configurationIndex, sizeBytes };
    const { stateMachine } = this.#options;
    await stateMachine.restore({ ...metadata, id: backupIdAt(index) }, streamOf(chunks));
  }

  /**
   * Takes the state machine images that were postponed while the pieces of a backup were arriving.
   */
  #takeDeferred(): void {
    if (this.#staging.isOpen || this.#deferred.length === 0) return;
    for (const onTaken of this.#deferred) this.#jobs.push({ type: 'take', onTaken });
    this.#deferred = [];
  }

  async #install(metadata: SnapshotMetadata): Promise<void> {
    this.#staging.clear();
    this.#takeDeferred();
    const { stateMachine, snapshotStore, clock, metrics } = this.#options;
    const startedAtMs = clock.nowMs();
    const { data } = await snapshotStore.open(metadata.id);
    try {
      await stateMachine.restore(metadata, data);
    } finally {
      await releaseChunks(data);
    }
    if (this.#isStopped) return;
    metrics.sample('raft.fsm.restore', clock.nowMs() - startedAtMs);
    metrics.gauge('raft.fsm.lastRestoreDuration', clock.nowMs() - startedAtMs);
    this.#applied = { index: metadata.index, term: metadata.term };
    this.#options.onInstalled(metadata, clock.nowMs() - startedAtMs);
  }

  #take(onTaken: (taken: TakenImage) => void): Promise<void> | undefined {
    // An image taken now would lack the pieces of the backup that is coming in: take it later.
    if (this.#staging.isOpen) {
      this.#deferred.push(onTaken);
      return undefined;
    }
    const position = this.#applied;
    const image = this.#options.stateMachine.snapshot();
    if (!(image instanceof Promise)) {
      onTaken({ position, image });
      return undefined;
    }
    return image.then((settled) => onTaken({ position, image: settled }));
  }

  #fail(cause: unknown): void {
    if (this.#isStopped) return;
    this.halt();
    const reason = cause instanceof Error ? cause.message : String(cause);
    const isOwn = cause instanceof RaftError;
    this.#options.onFault(isOwn ? cause : new RaftError('STATE_MACHINE_FAILED', reason, { cause }));
  }
}

/** @throws Error when the state machine did not return exactly one result per command. */
export function requireResults(results: unknown, commandCount: number): void {
  if (Array.isArray(results) && results.length === commandCount) return;
  const given = Array.isArray(results) ? `${results.length} results` : nameOf(results);
  throw new Error(
    `apply gave ${given} for ${commandCount} commands; it must give an array of one result each`,
  );
}

/**
 * True for entries that are passed to the state machine. Configurations, no-ops and barriers (empty
 * commands) are not.
 */
function isShown(entry: Entry): entry is Entry & CommandEntry {
  return entry.kind === 'command' && entry.data.length > 0;
}

async function* streamOf(chunks: readonly Uint8Array[]): AsyncGenerator<Uint8Array> {
  yield* chunks;
}
