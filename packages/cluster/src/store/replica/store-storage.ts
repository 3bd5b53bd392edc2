import type { StateMachineSnapshot } from '@konsul/raft';
import type { Clock } from '@konsul/runtime';
import { AnswerTable } from '../../core/answer-table.js';
import { digestOf, mix } from '../../core/digest.js';
import type { OutcomeHash } from '../../core/outcome-hash.js';
import type { AuditPart, CommandContext } from '../../group.js';
import type { Storage } from '../../node/state/storage.js';
import { hostPace, inTurns, pacedChunks } from '../../node/turns.js';
import { applyCommand } from '../core/commands.js';
import { decodeCommand, encodeAnswer } from '../core/log-format.js';
import { boundedBytes } from '../core/room.js';
import { countersOf, Draft, EMPTY_STATE, type StoreState } from '../core/rows.js';
import { PeakSize } from './peak-size.js';
import { RecentResults } from './recent-results.js';
import { decodeImage, encodeImage } from './snapshot-format.js';
import { SnapshotRatio } from './snapshot-ratio.js';
import { StoreClock } from './store-clock.js';

/** An audit hashes about this much in one turn. Each row counts with a fixed part, too. */
const PART_LENGTH = 400_000;
const ROW_LENGTH = 100;

/** The keys from the first on, up to but without the second. */
type Part = readonly [from: string, to: string | null];

/** Gets the keys that have changed; undefined if the whole replica was replaced. */
export type ChangeListener = (keys: readonly string[] | undefined) => void;

/** Holds the store's state, and applies commands. A state is immutable, so snapshots and reads share it. */
export class StoreStorage implements Storage {
  readonly isOnDisk = false;
  readonly entryClock: StoreClock;
  appliedIndex = 0;
  table: AnswerTable = new AnswerTable();
  state: StoreState = EMPTY_STATE;
  recentResults: RecentResults = new RecentResults();
  readonly peak: PeakSize = new PeakSize();
  /** Gets the bytes of a snapshot's state before that is loaded, and may throw. */
  checkSize: ((bytes: number) => void) | undefined;
  readonly #hash: OutcomeHash;
  readonly #clock: Clock;
  readonly #listeners: ChangeListener[] = [];
  readonly #ratio = new SnapshotRatio();
  #draft: Draft | undefined;

  constructor(hash: OutcomeHash, clock: Clock) {
    this.#hash = hash;
    this.#clock = clock;
    this.entryClock = new StoreClock(clock, () => this.state);
  }

  get size(): NonNullable<Storage['size']> {
    return { bytes: boundedBytes(this.state), snapshotRatio: this.#ratio.value };
  }

  /** The listener runs inside the change, so it must call no code of the program. */
  onChange(listener: ChangeListener): void {
    this.#listeners.push(listener);
  }

  transaction(work: () => void): void {
    try {
      work();
    } finally {
      this.#commit();
    }
  }

  advance(index: number): void {
    this.appliedIndex = index;
  }

  async reload(): Promise<void> {
    // Nothing is rolled back in memory.
  }

  apply(parsed: unknown, { nowMs }: CommandContext, term: number): unknown {
    const command = decodeCommand(parsed);
    // A frozen member may pass on an attempt of a command that has long run through another.
    if (command.sinceIndex !== undefined && !this.table.knowsIdsAfter(command.sinceIndex))
      return null;
    this.#draft ??= new Draft(this.state);
    this.entryClock.noteCommand(term);
    return encodeAnswer(command, applyCommand(this.#draft, command, { timeMs: nowMs, term }));
  }

  isFault(): boolean {
    return false;
  }

  outcomeOf(answer: unknown): number {
    return digestOf(answer);
  }

  nextPart(previous: unknown): AuditPart {
    const from = (previous as Part | undefined)?.[1] ?? '';
    let length = 0;
    for (const { key, value: row } of this.state.rows.entriesFrom(from)) {
      if (length >= PART_LENGTH) return { part: [from, key], isLast: false };
      length += ROW_LENGTH + key.length + row.value.length;
    }
    return { part: [from, null], isLast: true };
  }

  digest(part: unknown): number {
    this.#commit();
    const [from, to] = part as Part;
    const { rows, ends, version } = this.state;
    let hash = digestOf([countersOf(this.state), rows.size, ends.size]);
    if (version > 1) hash = mix(hash, version);
    for (const { key, value: row } of rows.entriesFrom(from)) {
      if (to !== null && key >= to) break;
      hash = mix(hash, digestOf([key, row.value, row.index, row.endsAt]));
    }
    return hash;
  }

  snapshot(): StateMachineSnapshot {
    const image = { state: this.state, hash: this.#hash.saved, records: this.table.records() };
    const { backupDateMs } = this.entryClock;
    const chunks = pacedChunks(this.#clock, encodeImage({ backupDateMs, ...image }));
    return { data: this.#ratio.counted(chunks, image.state) };
  }

  async restore(index: number, data: AsyncIterable<Uint8Array>): Promise<void> {
    const { state, hash, records, backupDateMs } = await this.#ratio.read(data, (chunks) =>
      decodeImage(chunks, hostPace(this.#clock), this.checkSize),
    );
    this.table = await inTurns(this.#clock, AnswerTable.load(records));
    this.state = state;
    this.peak.note(state.bytes);
    this.appliedIndex = index;
    this.#hash.load(index, hash);
    this.entryClock.note(state.timeMs);
    this.entryClock.backupDateMs = backupDateMs;
    this.recentResults = new RecentResults();
    for (const listener of this.#listeners) listener(undefined);
  }

  clear(): void {
    [this.state, this.table, this.appliedIndex] = [EMPTY_STATE, new AnswerTable(), 0];
    this.#hash.load(0);
    this.entryClock.clear();
    this.recentResults = new RecentResults();
    for (const listener of this.#listeners) listener(undefined);
  }

  close(): void {
    // `peek` goes on reading the last version.
  }

  #commit(): void {
    if (this.#draft === undefined) return;
    const { state, keys } = this.#draft.commit();
    for (const [job, result] of this.#draft.erasedJobs)
      this.recentResults.note(job, result, state.timeMs);
    this.#draft = undefined;
    this.state = state;
    this.peak.note(state.bytes);
    for (const listener of this.#listeners) listener(keys);
  }
}
