import type { StateMachineSnapshot } from '@konsul/raft';
import { isRpcError } from '@konsul/rpc';
import { type Clock, turnsOf } from '@konsul/runtime/internal';
import { AnswerTable, indexOfRecord, isIdKey, type RecordSink } from '../../core/answer-table.js';
import { UNREADABLE } from '../../core/audit.js';
import type { OutcomeHash, SavedHash } from '../../core/outcome-hash.js';
import { failureOf, reasonOf } from '../../errors.js';
import type { AuditPart, CommandContext, DiskMachine } from '../../group.js';
import type { Host } from '../host.js';
import { inTurns } from '../turns.js';
import { LeaderClock } from './leader-clock.js';
import { type Samples, type Storage, WHOLE_STATE } from './storage.js';

/** The record with the index of the last entry that the state holds. */
const APPLIED = 'applied';
/** The record with the outcome hash. It may be stale in a database that release 0.4 has written to, so it begins with its `applied`. */
const HASH = 'hash';
/** The record with the index of the newest dropped id. Rows of older ids only wait for their deletion. */
const DROPPED = 'dropped';
/** A transaction deletes this many rows of dropped ids, and as many more as it writes. */
const DELETION_COUNT = 16;
/** The deletions that fit into one turn of the event loop. */
const TURN_DELETION_COUNT = 100;

export class DiskStorage implements Storage {
  readonly isOnDisk = true;
  appliedIndex = 0;
  table: AnswerTable = new AnswerTable();
  readonly entryClock: LeaderClock;
  readonly #machine: DiskMachine<unknown, unknown>;
  readonly #hash: OutcomeHash;
  readonly #clock: Clock;
  readonly #changes = new Map<string, string | undefined>();
  /** The ids that the open transaction drops. Their rows must stay if it is rolled back. */
  #droppingKeys: string[] = [];
  #droppedKeys: string[] = [];
  /** The dropped keys that have not been written again. */
  #deletable = new Set<string>();
  readonly #sink: RecordSink = {
    change: (key, value) => {
      this.#changes.set(key, value);
      this.#deletable.delete(key);
    },
    dropId: (key, index) => {
      this.#changes.set(DROPPED, String(index));
      this.#droppingKeys.push(key);
      this.#deletable.add(key);
    },
  };

  /** @param machine - is open. Call `reload` first. */
  constructor(machine: DiskMachine<unknown, unknown>, hash: OutcomeHash, host: Host) {
    this.entryClock = new LeaderClock(host);
    this.#machine = machine;
    this.#hash = hash;
    this.#clock = host.clock;
  }

  transaction(work: () => void): void {
    const machine = this.#machine;
    let deletionCount = 0;
    machine.transaction(() => {
      work();
      deletionCount = DELETION_COUNT + Math.min(this.#changes.size, TURN_DELETION_COUNT);
      this.#deleteRows(deletionCount);
      this.#changes.set(APPLIED, String(this.appliedIndex));
      this.#changes.set(HASH, `${this.appliedIndex} ${JSON.stringify(this.#hash.saved)}`);
      for (const [key, value] of this.#changes) {
        if (value === undefined) machine.records.delete(key);
        else machine.records.set(key, value);
      }
      this.#changes.clear();
    });
    this.#forget(deletionCount);
    for (const key of this.#droppingKeys.splice(0)) this.#droppedKeys.push(key);
  }

  advance(index: number): void {
    this.appliedIndex = index;
  }

  reload(): Promise<void> {
    return inTurns(this.#clock, this.#load());
  }

  apply(command: unknown, context: CommandContext): unknown {
    return this.#machine.apply(command, context);
  }

  isFault(error: unknown): boolean {
    return this.#machine.isFault(error);
  }

  /** A driver's results hold values of its connection, such as a duration, so answers are not hashed. */
  outcomeOf(): number {
    return this.#machine.changedCount ?? 0;
  }

  nextPart(previous: unknown): AuditPart {
    return this.#machine.nextPart?.(previous) ?? WHOLE_STATE;
  }

  digest(part: unknown): number | undefined {
    try {
      return this.#machine.digest?.(part);
    } catch (error) {
      return this.isFault(error) ? UNREADABLE : undefined;
    }
  }

  async snapshot(): Promise<StateMachineSnapshot> {
    await this.#deleteAllDropped();
    return this.#machine.snapshot();
  }

  async restore(index: number, data: AsyncIterable<Uint8Array>): Promise<void> {
    // These ids may be live in the image, which the machine may hold even if its restore fails.
    this.#droppedKeys = [];
    await this.#machine.restore(data);
    await this.reload();
    this.transaction(() => this.advance(index));
  }

  sample(audited: unknown): Samples {
    const parts = [this.nextPart(undefined).part, ...(audited === undefined ? [] : [audited])];
    return this.#digests(parts).flatMap((digest, at) =>
      digest === undefined || digest === UNREADABLE ? [] : [[parts[at], digest] as const],
    );
  }

  async replace(
    index: number,
    data: AsyncIterable<Uint8Array>,
    samples: Samples,
  ): Promise<string | undefined> {
    const parts = samples.map(([part]) => part);
    const before = this.#digests(parts);
    const { hash } = this.#hash.checkpoint;
    // A replica that cannot be read is not worth keeping.
    const isSound = parts.length > 0 && !before.includes(UNREADABLE);
    const own = isSound ? await this.snapshot().catch(() => undefined) : undefined;
    const holds = (digests: readonly (number | undefined)[]): boolean =>
      this.#digests(parts).every((digest, at) => digest === undefined || digest === digests[at]);
    try {
      this.#droppedKeys = [];
      try {
        await this.#machine.restore(data);
      } catch (error) {
        // The errors of the system have codes such as ENOSPC, and say nothing about the image.
        const isOfSystem = /^E[A-Z]+$/.test(failureOf(error).code);
        if (isRpcError(error) || isOfSystem || this.isFault(error) || !holds(before)) throw error;
        return `restore threw: ${reasonOf(error)}`;
      }
      if (own === undefined || holds(samples.map(([, digest]) => digest))) {
        await this.reload();
        this.transaction(() => this.advance(index));
        return undefined;
      }
      await this.#machine.restore(streamOf(own.data));
      await this.reload();
      // The rows prove nothing here, since a schema may change them at each restore, as at each start.
      if (this.#hash.checkpoint.hash !== hash)
        throw new Error('the machine has not restored its own snapshot');
      return "after restore, the database holds other rows than the leader's did";
    } finally {
      own?.release?.();
    }
  }

  async close(): Promise<void> {
    await this.#deleteAllDropped().finally(() => this.#machine.close());
  }

  #digests(parts: readonly unknown[]): readonly (number | undefined)[] {
    let digests: (number | undefined)[] = [];
    if (parts.length > 0)
      this.#machine.transaction(() => {
        digests = parts.map((part) => this.digest(part));
      });
    return digests;
  }

  /** Keeps the rows of dropped ids out of snapshots, and out of a closed database. */
  async #deleteAllDropped(): Promise<void> {
    while (this.#droppedKeys.length > 0) {
      this.#machine.transaction(() => this.#deleteRows(TURN_DELETION_COUNT));
      this.#forget(TURN_DELETION_COUNT);
      await turnsOf(this.#clock).next();
    }
  }

  #deleteRows(count: number): void {
    for (const key of this.#droppedKeys.slice(-count))
      if (this.#deletable.has(key)) this.#machine.records.delete(key);
  }

  /** Call it when the transaction of `deleteRows` is committed. */
  #forget(count: number): void {
    for (const key of this.#droppedKeys.splice(-count)) this.#deletable.delete(key);
  }

  *#load(): Generator<number, void> {
    const own = new Map([APPLIED, HASH, DROPPED].map((key) => [key, '']));
    const all: (readonly [string, string])[] = [];
    for (const record of this.#machine.records.entries()) {
      const [key, value] = record;
      if (own.has(key)) own.set(key, value);
      else all.push(record);
      yield value.length;
    }
    const droppedIndex = Number(own.get(DROPPED));
    const kept: typeof all = [];
    const droppedKeys: string[] = [];
    for (const record of all) {
      const [key, value] = record;
      if (isIdKey(key) && indexOfRecord(value) <= droppedIndex) droppedKeys.push(key);
      else kept.push(record);
      yield 0;
    }
    this.table = yield* AnswerTable.load(kept, this.#sink);
    const [hashedIndex, json = ''] = own.get(HASH)?.split(' ') ?? [];
    this.appliedIndex = Number(own.get(APPLIED));
    const isCurrent = json !== '' && Number(hashedIndex) === this.appliedIndex;
    this.#hash.load(this.appliedIndex, isCurrent ? (JSON.parse(json) as SavedHash) : undefined);
    this.#changes.clear();
    this.#droppedKeys = droppedKeys;
    this.#deletable = new Set(droppedKeys);
    this.#droppingKeys = [];
  }
}

async function* streamOf(data: StateMachineSnapshot['data']): AsyncGenerator<Uint8Array> {
  yield* data;
}
