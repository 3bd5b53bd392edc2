import {
  type CommandEntry,
  isBackupId,
  type SnapshotMetadata,
  type StateMachine,
  type StateMachineSnapshot,
} from '@konsul/raft/internal';
import { TurnBudget, type TurnLimits, type TurnQueue } from '@konsul/runtime/internal';
import { PART_WEIGHT_MAX } from '../request/weight.js';
import { applyInSteps } from '../store/apply-entry.js';
import type { CommandResult } from '../store/command-failure.js';
import { stateIndex } from '../store/index-offset.js';
import { encodeSnapshot } from '../store/snapshot.js';
import { SnapshotReader } from '../store/snapshot-reader.js';
import type { State } from '../store/state.js';
import { StateHolder } from '../store/state-holder.js';
import type { StateSchema } from '../store/state-schema.js';
import { StateTransaction } from '../store/state-transaction.js';
import { entryCost } from './heap/heap-rule.js';

/**
 * Maximum number of steps in one turn of the event loop. A step applies a log entry, or ends one of
 * the locks or sessions that an entry affects. An ordinary batch of entries needs fewer steps, so
 * it is applied in one turn.
 */
export const STEPS_PER_TURN = 128;
/** Every write waits for the log, so the log does not queue behind answers or background work. */
const LOG_GROUP = 'log';

/** The commands and rules of the state that a Raft group keeps. */
export interface StateRules {
  readonly schema: StateSchema;
  /**
   * Called after a restored backup has replaced the state, to adjust the new state with the help of
   * the former one (`before`), for example to start lock delays for lost locks. The work is done in
   * steps, one for each yielded value.
   */
  readonly afterBackup: (transaction: StateTransaction, before: State) => Iterable<undefined>;
}

/**
 * The number of bytes that a step has read or written, or undefined if the number is negligible.
 */
type Step = number | undefined;

/**
 * The agent's state as Raft uses it: applies commands and returns their results, and writes and
 * reads snapshots. Long work, such as applying a long log or reading a snapshot, is divided into
 * turns of the event loop.
 */
export class ReplicatedState implements StateMachine<CommandResult> {
  readonly holder: StateHolder;
  applyTimeMs = 0;
  /** The sum of `entryCost` over all entries that this process has applied. */
  appliedCost = 0;
  /** The number of backups that have replaced the state in this process. */
  backupCount = 0;
  /**
   * The share of a snapshot that has been restored, from 0 to 1. Undefined while no snapshot is
   * being read.
   */
  restoredShare: number | undefined;
  readonly #nowMs: () => number;
  readonly #rules: StateRules;
  readonly #turns: Pick<TurnQueue, 'next'>;
  readonly #budget: TurnBudget;

  /**
   * @param nowMs - a clock with which each turn is also limited by time. Without it, turns are
   * limited only by steps and bytes.
   */
  constructor(
    rules: StateRules,
    turns: Pick<TurnQueue, 'next'>,
    { nowMs = () => 0, ...limits }: Partial<TurnLimits> & { readonly nowMs?: () => number } = {},
  ) {
    this.#rules = rules;
    this.holder = new StateHolder(rules.schema);
    this.#turns = turns;
    this.#nowMs = nowMs;
    this.#budget = new TurnBudget(nowMs, { itemsMax: STEPS_PER_TURN, ...limits });
  }

  get schema(): StateSchema {
    return this.#rules.schema;
  }

  apply(
    entries: readonly CommandEntry[],
  ): readonly CommandResult[] | Promise<readonly CommandResult[]> {
    const steps = this.#steps(entries);
    return this.#stepOn(steps) ?? this.#stepThrough(steps);
  }

  /**
   * Takes a snapshot without copying the state, which is immutable. The state is encoded later,
   * while the snapshot is read.
   */
  snapshot(): StateMachineSnapshot {
    return { data: this.#image(this.holder.state) };
  }

  async restore(
    { id, index, sizeBytes = 0 }: Pick<SnapshotMetadata, 'id' | 'index'> & { sizeBytes?: number },
    data: AsyncIterable<Uint8Array>,
  ): Promise<void> {
    const restored = await this.#read(data, new SnapshotReader(this.schema), (readBytes) => {
      this.restoredShare = readBytes / Math.max(sizeBytes, readBytes);
    }).finally(() => {
      this.restoredShare = undefined;
    });
    const isBackup = isBackupId(id);
    const state = isBackup ? await this.#stepThrough(this.#withDelays(restored, index)) : restored;
    if (isBackup) this.backupCount += 1;
    this.holder.abandon(state, index);
  }

  async checkBackup(data: AsyncIterable<Uint8Array>): Promise<void> {
    await this.#read(data, new SnapshotReader(this.schema, { isOnlyChecking: true }));
  }

  /** Applies entries. Yields after each step the number of bytes that it has read or written. */
  *#steps(entries: readonly CommandEntry[]): Generator<Step, readonly CommandResult[]> {
    const results: CommandResult[] = [];
    let bytes = 0;
    for (const { data, index } of entries) {
      if (results.length > 0) yield bytes;
      bytes = data.length;
      const entry = { state: this.holder.state, bytes: data, raftIndex: index };
      const applied = yield* applyInSteps(this.#rules.schema, entry);
      this.appliedCost += entryCost(bytes);
      results.push(this.holder.advance(applied, index));
    }
    return results;
  }

  /**
   * Runs `afterBackup` on a restored state. The result is the same on all servers, since they all
   * had the same state before the restore.
   */
  *#withDelays(restored: State, index: number): Generator<undefined, State> {
    const transaction = new StateTransaction(restored, stateIndex(restored, index));
    yield* this.#rules.afterBackup(transaction, this.holder.state);
    return transaction.commit().state;
  }

  /**
   * Runs as many steps as one turn of the event loop allows.
   * @returns the generator's result, or undefined if steps remain.
   */
  #stepOn<Outcome>(steps: Generator<Step, Outcome>): Outcome | undefined {
    const startedAtMs = this.#nowMs();
    this.#budget.begin();
    let step = steps.next();
    while (step.done !== true && !this.#budget.spend(step.value)) step = steps.next();
    this.applyTimeMs += this.#nowMs() - startedAtMs;
    return step.done === true ? step.value : undefined;
  }

  async #stepThrough<Outcome>(steps: Generator<Step, Outcome>): Promise<Outcome> {
    for (;;) {
      await this.#turns.next(LOG_GROUP);
      const outcome = this.#stepOn(steps);
      if (outcome !== undefined) return outcome;
    }
  }

  async *#image(state: State): AsyncGenerator<Uint8Array> {
    for (const chunk of encodeSnapshot(this.#rules.schema, state, {
      chunkBytes: PART_WEIGHT_MAX,
    })) {
      yield chunk;
      await this.#turns.next(LOG_GROUP);
    }
  }

  async #read(
    data: AsyncIterable<Uint8Array>,
    reader: SnapshotReader,
    onProgress?: (readBytes: number) => void,
  ): Promise<State> {
    let readBytes = 0;
    for await (const chunk of data) {
      for (let at = 0; at < chunk.length; at += PART_WEIGHT_MAX) {
        const failure = reader.push(chunk.subarray(at, at + PART_WEIGHT_MAX));
        if (failure !== undefined) throw new Error(failure.message);
        await this.#turns.next(LOG_GROUP);
      }
      readBytes += chunk.length;
      onProgress?.(readBytes);
    }
    const restored = await this.#stepThrough(reader.finishInSteps());
    if ('message' in restored) throw new Error(restored.message);
    return restored;
  }
}
