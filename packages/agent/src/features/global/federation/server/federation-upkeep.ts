import { drawId, type Replicator } from '@konsul/replicator/internal';
import {
  type Cancel,
  createOccasionalLog,
  type OccasionalLog,
  type Pace,
  paceOf,
} from '@konsul/runtime/internal';
import type { AgentContext } from '../../../../cluster/agent-context.js';
import type { Consensus } from '../../../../cluster/consensus.js';
import { createRepeater, type Repeater } from '../../../../cluster/repeater.js';
import { TombstoneClock } from '../../../../cluster/tombstone-clock.js';
import { entryOf } from '../../../../store/command-set.js';
import { writtenFormat } from '../../../../store/log-format.js';
import { type State, treeOf } from '../../../../store/state.js';
import type { StateHolder } from '../../../../store/state-holder.js';
import type { GlobalKind } from '../../../global-kind.js';
import { federationCommand } from '../commands.js';
import { globalKindsOf } from '../kinds.js';
import { NAMED_MAX } from '../reduce.js';
import { kindOf, problemOf } from '../replace-items.js';
import { knownWriteTable, type UnreadItem, unreadTable } from '../table.js';

/** Maximum size of the keys and values in one log entry. */
const BATCH_BYTES = 262_144;
/** Time between two scans for undecoded items that have become decodable. */
const READ_INTERVAL_MS = 5000;

export interface FederationUpkeepOptions {
  readonly context: AgentContext;
  readonly consensus: Consensus;
  readonly holder: StateHolder;
  /** The replicator of global data; undefined if this server is not the leader. */
  readonly replicator: () => Replicator | undefined;
}

/**
 * Does periodic cleanup: deletes old write ids, and decodes items that an
 * earlier release could not read.
 */
export class FederationUpkeep {
  readonly #options: FederationUpkeepOptions;
  readonly #log: OccasionalLog;
  readonly #writeClock: TombstoneClock;
  readonly #reader: Repeater;
  readonly #repeaters: readonly Repeater[];
  readonly #stopWatching: Cancel;

  constructor(options: FederationUpkeepOptions) {
    this.#options = options;
    const { context } = options;
    this.#log = createOccasionalLog(context);
    this.#writeClock = new TombstoneClock(writeIdTtlMs(context.config));
    this.#reader = createRepeater({
      ...context,
      intervalMs: READ_INTERVAL_MS,
      task: () => this.#readPersisted(),
      onError: (error) =>
        this.#log.warn('read', 'global items of a later release are not read yet', { error }),
    });
    // The first item of a new kind is stored as raw bytes. Decode it at once instead of at the next
    // periodic scan, because a rollout may be waiting for it.
    this.#stopWatching = options.holder.onChanged((touched = []) => {
      const keys = touched.find(({ table }) => table === unreadTable.name)?.keys ?? [];
      if (keys.some((key) => isWaiting(options.holder.state, key))) {
        context.clock.defer(() => this.#reader.trigger());
      }
    });
    this.#repeaters = [
      this.#reader,
      createRepeater({
        ...context,
        intervalMs: this.#writeClock.granularityMs,
        task: () => this.#forgetWrites(),
        onError: (error) => this.#log.warn('write', 'failed to forget ids of writes', { error }),
      }),
    ];
  }

  /**
   * Call this when a replicator has started. Decoding stops with the former one, and until the
   * primary's mark is decoded, an old index can fit a key that was created again.
   */
  begin(): void {
    this.#reader.trigger();
  }

  stop(): void {
    this.#stopWatching();
    for (const repeater of this.#repeaters) repeater.stop();
  }

  async #forgetWrites(): Promise<void> {
    const { holder, context, replicator } = this.#options;
    const nowMs = context.clock.nowMs();
    const upToIndex = this.#writeClock.expire(nowMs);
    this.#writeClock.mark(holder.appliedIndex, nowMs);
    if (upToIndex === undefined || replicator() === undefined) return;
    const outdated = { upToIndex, pace: paceOf(context.clock) };
    for await (const forgottenWrites of oldWriteIds(holder.state, outdated)) {
      await this.#propose({ forgottenWrites });
    }
  }

  /**
   * Decodes stored items of a kind that is new in this release, as soon as every server of the
   * datacenter knows that kind.
   */
  async #readPersisted(): Promise<void> {
    const { holder, replicator, context } = this.#options;
    if (replicator() === undefined) return;
    const pace = paceOf(context.clock);
    // Decode older formats first, and apart: the log may still refuse a newer one.
    for (const kinds of byFormat(globalKindsOf(holder.state))) {
      for await (const readKeys of readableKeys(holder.state, kinds, pace)) {
        if (replicator() === undefined) return;
        await this.#propose({ readKeys });
      }
    }
  }

  async #propose(parts: {
    readonly forgottenWrites?: readonly string[];
    readonly readKeys?: readonly string[];
  }): Promise<void> {
    const { consensus, context, holder } = this.#options;
    const { datacenter } = context.config;
    const action = { type: 'reap', keys: [] } as const;
    const command = { action, random: drawId(context.rng), pool: [] };
    const result = await consensus.propose(
      entryOf(federationCommand(globalKindsOf(holder.state)), { datacenter, command, ...parts }),
    );
    if (result.type === 'failure') throw new Error(result.message);
  }
}

/** Groups kinds by their log formats, the oldest first. */
function byFormat(kinds: readonly GlobalKind[]): readonly (readonly GlobalKind[])[] {
  const formats = [...new Set(kinds.map(({ format }) => format))].sort((one, other) => one - other);
  return formats.map((format) => kinds.filter((kind) => kind.format === format));
}

/**
 * Whether an item is still stored as raw bytes because its kind needs a newer log format than this
 * datacenter has written so far.
 */
function isWaiting(state: State, key: string): boolean {
  const format = kindOf(globalKindsOf(state), key)?.format ?? 0;
  return format > writtenFormat(state) && treeOf(state, unreadTable).get(key) !== undefined;
}

/**
 * Keys of items that were stored as raw bytes and that this release can decode. They come in parts
 * that fit into one log entry each.
 */
export function readableKeys(
  state: State,
  kinds: readonly GlobalKind[],
  pace: Pace,
): AsyncIterable<readonly string[]> {
  const isReadable = ({ key, value }: UnreadItem): boolean =>
    problemOf(kinds, key, value) === undefined;
  const bytesOf = ({ value }: UnreadItem): number => value.length;
  return inBatches(treeOf(state, unreadTable).entries(), { isWanted: isReadable, bytesOf, pace });
}

/** Selects the rows that are old enough to be deleted. */
export interface Outdated {
  /** The row was written at this log index or before. */
  readonly upToIndex: number;
  readonly pace: Pace;
}

/**
 * Yields the ids of the writes that were applied at or before `upToIndex`, in batches that fit into
 * one log entry each.
 */
export function oldWriteIds(
  state: State,
  { upToIndex, pace }: Outdated,
): AsyncIterable<readonly string[]> {
  const rows = treeOf(state, knownWriteTable).entries();
  return inBatches(rows, { isWanted: ({ atIndex }) => atIndex <= upToIndex, pace });
}

/** The settings that limit how long a write can be repeated. */
export interface RepetitionLimits {
  readonly limits: { readonly rpcClientTimeoutMs: number };
  readonly performance: { readonly rpcHoldTimeoutMs: number };
}

/**
 * How long the primary keeps the id of a write in order to detect retries. A writer starts retries
 * only within the hold timeout, and the last retry lasts at most one call timeout. The sum of the
 * two is doubled, since other datacenters may have other limits. At 500 writes a second, some
 * 80,000 ids are kept.
 */
export function writeIdTtlMs({ limits, performance }: RepetitionLimits): number {
  return 2 * (limits.rpcClientTimeoutMs + performance.rpcHoldTimeoutMs);
}

interface Batches<Row> {
  readonly isWanted: (row: Row) => boolean;
  /** Size of the value that the log entry contains beside the key. Default: 0. */
  readonly bytesOf?: (row: Row) => number;
  readonly pace: Pace;
}

async function* inBatches<Row>(
  rows: Iterable<{ readonly key: string; readonly value: Row }>,
  { isWanted, bytesOf = () => 0, pace }: Batches<Row>,
): AsyncGenerator<readonly string[]> {
  let batch: string[] = [];
  let batchBytes = 0;
  for (const { key, value } of rows) {
    const bytes = key.length + bytesOf(value);
    // An `await` for each row would cost more than the scan itself.
    const pause = pace.spend(bytes);
    if (pause !== undefined) await pause;
    if (!isWanted(value)) continue;
    if (batch.length >= NAMED_MAX || (batchBytes > 0 && batchBytes + bytes > BATCH_BYTES)) {
      yield batch;
      batch = [];
      batchBytes = 0;
    }
    batch.push(key);
    batchBytes += bytes;
  }
  if (batch.length > 0) yield batch;
}
