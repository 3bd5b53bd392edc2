import { checkOptions, type OptionRules, option, withoutUndefined } from '@konsul/runtime/internal';
import type { SnapshotMetadata } from '../core/entry.js';
import { RaftError, refuseOption } from '../errors.js';
import { requireResults } from '../node/apply-loop.js';
import { stateMachine } from '../node/option-rules.js';
import { isBackupId } from '../node/restore-staging.js';
import type {
  CommandEntry,
  StateMachine,
  StateMachineSnapshot,
  StateMachineStart,
} from '../node/state-machine.js';
import { ByteReader } from '../wire/byte-reader.js';
import { ByteWriter } from '../wire/byte-writer.js';
import { durableIndex, indexWithoutStore } from './durable-index.js';
import { PrefixReader } from './prefix-reader.js';
import type { ResponseSlot } from './session.js';
import { decodeSessionCommand } from './session-command.js';
import { SessionRecords, type SessionStore } from './session-store.js';
import {
  defaultSessionBounds,
  type ResultCodec,
  type SessionBounds,
  SessionTable,
} from './session-table.js';

/** Options of {@link withSessions}. The bounds must be the same on every server, for ever. */
export interface SessionOptions<Result> extends Partial<SessionBounds> {
  /** Encodes the remembered results, which are part of every snapshot. */
  readonly results: ResultCodec<Result>;
  /** For a state machine with `lastApplied`: keeps the sessions in that machine's transactions. */
  readonly store?: SessionStore;
}

/**
 * The outcome of a command.
 *
 * - `done`: it has taken effect exactly once; `result` is the result of that execution.
 * - `answered`: it has taken effect, and the result is forgotten. Either the client had confirmed
 *   that it has the result, or a state machine on disk has restarted without a `store`.
 * - `expired`: the session is unknown or has expired. The command was not executed now; whether an
 *   earlier attempt was is forgotten.
 * - `overloaded`: the client has too many unconfirmed answers; nothing was done.
 * - `malformed`: the bytes are not a session command; nothing was done.
 */
export type SessionResult<Result> =
  | { readonly type: 'opened'; readonly sessionId: number }
  | { readonly type: 'kept' | 'closed' }
  | { readonly type: 'done'; readonly result: Result }
  | { readonly type: 'answered' | 'expired' | 'overloaded' | 'malformed' };

const count = option.integer(1, Number.MAX_SAFE_INTEGER);
const RULES: OptionRules<SessionOptions<unknown>> = {
  required: { results: option.methods<ResultCodec<unknown>>('encode', 'decode') },
  optional: {
    sessionsMax: count,
    responsesMax: count,
    timeoutMs: count,
    store: option.methods<SessionStore>('load', 'commit'),
  },
};

const HEADER_MAGIC = 0x5353454b; // "KESS" read as little-endian
const HEADER_BYTES = 12;

/**
 * The image while the inner state machine is ahead of the sessions. Reading it fails, which ends
 * only that snapshot; an error of `snapshot` itself would stop the node.
 */
const REFUSED_IMAGE: Iterable<Uint8Array> = {
  [Symbol.iterator]() {
    throw new RaftError('REFUSED', 'the sessions are still being rebuilt from the log');
  },
};

/**
 * Gives a state machine exactly-once commands: a command that a client repeats takes effect once,
 * and every attempt gets the result of that execution. `createSessionClient` sends such commands,
 * and `encodeSessionCommand` encodes them.
 *
 * The `restore` of a backup ends every session. Sessions expire by the latest timestamp that any
 * client has sent. So a client whose clock is far ahead makes other sessions expire, and commands
 * that are retried in those sessions end with OUTCOME_UNKNOWN.
 *
 * Sessions live in memory and in snapshots. A state machine with `lastApplied` keeps them in a
 * `store` as well, and then continues after a restart where it was. Without a `store` its commands
 * still take effect once, but each start restores a snapshot or reads the log again, a result may
 * be lost, and the node logs a warning.
 *
 * @throws RaftError INVALID_CONFIG naming the option, its value and its bound.
 *
 * Source: dissertation, section 6.3.
 */
export function withSessions<Result>(
  inner: StateMachine<Result>,
  options: SessionOptions<Result>,
): StateMachine<SessionResult<Result>> {
  const problem = stateMachine(inner, 'the state machine');
  if (problem !== undefined) refuseOption(problem);
  checkOptions(options, RULES, refuseOption);
  const { results, store, ...bounds } = withoutUndefined(options);
  if (store !== undefined && inner.lastApplied === undefined) {
    refuseOption('store needs a state machine with lastApplied');
  }
  return new SessionMachine(inner, { results, store }, { ...defaultSessionBounds, ...bounds });
}

/**
 * An answer, or the slot that will have it once the inner state machine has applied the command.
 */
type Pending<Result> = SessionResult<Result> | ResponseSlot<Result>;

type Answers<Result> = readonly SessionResult<Result>[];

class SessionMachine<Result> implements StateMachine<SessionResult<Result>> {
  readonly #inner: StateMachine<Result>;
  readonly #codec: ResultCodec<Result>;
  readonly #bounds: SessionBounds;
  readonly #table: SessionTable<Result>;
  readonly #disk: { store: SessionStore; records: SessionRecords<Result> } | undefined;
  /** The table reflects the log up to here. */
  #tableIndex = 0;
  /**
   * The inner state machine had the commands up to here on its disk at the start. While the table is
   * behind, those commands only rebuild the table. Undefined until the node has asked.
   */
  #innerIndex: number | undefined;

  constructor(
    inner: StateMachine<Result>,
    { results, store }: { results: ResultCodec<Result>; store: SessionStore | undefined },
    bounds: SessionBounds,
  ) {
    this.#inner = inner;
    this.#codec = results;
    this.#bounds = bounds;
    this.#table = new SessionTable(bounds);
    this.#disk = store && { store, records: new SessionRecords(this.#table, results) };
  }

  async lastApplied(start?: StateMachineStart): Promise<number> {
    if (this.#disk === undefined) {
      this.#innerIndex = await indexWithoutStore(this.#inner, start);
      return 0;
    }
    const { store, records } = this.#disk;
    this.#innerIndex = await durableIndex(this.#inner, start);
    this.#tableIndex = records.load(await store.load(), this.#innerIndex);
    return this.#tableIndex;
  }

  apply(entries: readonly CommandEntry[]): Answers<Result> | Promise<Answers<Result>> {
    if (this.#disk !== undefined && this.#innerIndex === undefined) {
      throw new Error('a wrapper around withSessions with a store must pass on lastApplied');
    }
    const commands: CommandEntry[] = [];
    const slots: ResponseSlot<Result>[] = [];
    const pending = entries.map((entry) => this.#admit(entry, { commands, slots }));
    const settle = (results: readonly Result[]): Answers<Result> | Promise<Answers<Result>> => {
      requireResults(results, commands.length);
      for (const [at, slot] of slots.entries()) slot.result = results[at];
      const answers = pending.map(settled);
      const committed = this.#commit(entries.at(-1)?.index ?? this.#tableIndex);
      return committed instanceof Promise ? committed.then(() => answers) : answers;
    };
    if (commands.length === 0) return settle([]);
    const applied = this.#inner.apply(commands);
    return applied instanceof Promise ? applied.then(settle) : settle(applied);
  }

  async snapshot(): Promise<StateMachineSnapshot> {
    if (this.#tableIndex < (this.#innerIndex ?? 0)) return { data: REFUSED_IMAGE };
    // Encode the session table before awaiting the inner state machine's image: both must reflect
    // the same log entry.
    const table = this.#table.encode(this.#codec);
    const image = await this.#inner.snapshot();
    const header = new ByteWriter(HEADER_BYTES);
    header.u32(HEADER_MAGIC);
    header.u64(table.length);
    const { release } = image;
    const data = withHeader([header.view(), table], image.data);
    return release === undefined ? { data } : { data, release: () => release() };
  }

  async restore(metadata: SnapshotMetadata, data: AsyncIterable<Uint8Array>): Promise<void> {
    const bytes = new PrefixReader(data);
    const tableBytes = await this.#readTable(bytes, this.#table);
    // Close all sessions that came with a backup. Their ids were assigned by the log of the group
    // that made the backup. A client of this group may have the same id, and would then get another
    // client's answers.
    if (isBackupId(metadata.id)) this.#table.closeAll();
    const sizeBytes = metadata.sizeBytes - HEADER_BYTES - tableBytes;
    await this.#inner.restore({ ...metadata, sizeBytes }, bytes.rest());
    this.#innerIndex = 0;
    this.#disk?.records.rewrite();
    await this.#commit(metadata.index);
  }

  async checkBackup(data: AsyncIterable<Uint8Array>): Promise<void> {
    const bytes = new PrefixReader(data);
    await this.#readTable(bytes, new SessionTable(this.#bounds));
    await this.#inner.checkBackup?.(bytes.rest());
  }

  #commit(tableIndex: number): void | Promise<void> {
    this.#tableIndex = tableIndex;
    if (this.#disk === undefined) return;
    const { replacesAll, records } = this.#disk.records.takeChanges(tableIndex);
    const index = Math.max(tableIndex, this.#innerIndex ?? 0);
    return this.#disk.store.commit({ index, replacesAll, records });
  }

  /**
   * Reads the sessions from the beginning of a snapshot into `table`.
   *
   * @returns the number of bytes that they take after the header.
   */
  async #readTable(bytes: PrefixReader, table: SessionTable<Result>): Promise<number> {
    const header = new ByteReader(await bytes.take(HEADER_BYTES));
    if (header.u32() !== HEADER_MAGIC) throw new Error('the snapshot holds no sessions');
    const tableBytes = header.u64();
    if (!table.restore(await bytes.take(tableBytes), this.#codec)) {
      throw new Error('the sessions of the snapshot are unreadable');
    }
    return tableBytes;
  }

  #admit(
    entry: CommandEntry,
    batch: { commands: CommandEntry[]; slots: ResponseSlot<Result>[] },
  ): Pending<Result> {
    const said = decodeSessionCommand(entry.data);
    if (said === undefined) return { type: 'malformed' };
    this.#table.advance(said.timeMs);
    switch (said.type) {
      case 'open':
        this.#table.open(entry.index);
        return { type: 'opened', sessionId: entry.index };
      case 'close':
        this.#table.close(said.sessionId);
        return { type: 'closed' };
      case 'keep':
        return { type: this.#table.touch(said.sessionId) ? 'kept' : 'expired' };
      case 'run': {
        const admission = this.#table.admit(said);
        if (admission.type === 'known') return admission.slot;
        if (admission.type !== 'run') return { type: admission.type };
        if (entry.index <= (this.#innerIndex ?? 0)) admission.slot.isLost = true;
        else {
          batch.commands.push({ ...entry, data: said.command });
          batch.slots.push(admission.slot);
        }
        return admission.slot;
      }
    }
  }
}

function settled<Result>(pending: Pending<Result>): SessionResult<Result> {
  if ('type' in pending) return pending;
  return pending.isLost ? { type: 'answered' } : { type: 'done', result: pending.result as Result };
}

async function* withHeader(
  header: readonly Uint8Array[],
  data: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  yield* header;
  yield* data;
}
