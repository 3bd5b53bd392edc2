import type { CoreParts } from './core-parts.js';
import { voterNames } from './election/voter-state.js';
import { syncedVersionOf } from './history.js';
import { headIn } from './item-head.js';
import type { Pull } from './messages.js';
import { hasElections } from './record.js';
import { isOpen } from './role-state.js';
import { isSameVersion, type Version } from './version.js';
import { type DifferenceSize, NO_DIFFERENCE } from './whole-limit.js';

/** The longest wait of a write. A write that follows a pause of this length does not wait. */
const BATCH_MS = 500;
const SECONDARIES_MIN = 10;
/** Besides the voters, this many secondaries get each write at once, so that a promotion finds it. */
const UNBATCHED_COUNT = 2;
/** An answered secondary counts among those for this long. If it has not pulled again, another does. */
const NEXT_PULL_MS = 200;
/** A larger batch saves nothing. It must also stay far below `wholeMax`, or readers see parts of it. */
const BATCH_MAX: DifferenceSize = { itemCount: 1_000, bytes: 262_144 };

/** The secondaries that get each write at once while all are in sync, and none votes. */
export function usuallyUnbatched(members: readonly string[], primary: string): readonly string[] {
  const secondaries = members.filter((name) => name !== primary);
  return secondaries.length < SECONDARIES_MIN ? secondaries : secondaries.slice(0, UNBATCHED_COUNT);
}

/**
 * Decides which pulls a primary with many secondaries holds back, so that one answer carries several
 * writes. Each answer costs the primary about the same, however little it carries.
 */
export class Batching {
  readonly #parts: CoreParts;
  /** The newest write, and when it was noticed. */
  #newest: { readonly version: Version; readonly atMs: number } | undefined;
  /** The newest write that every secondary may have, and since when. */
  #released: { readonly version: Version; readonly atMs: number } | undefined;
  /** The size of the writes after `#released`; undefined if there are none. */
  #batch: DifferenceSize | undefined;
  /** The secondaries that are in sync, and until when each counts as pulling. */
  readonly #pullingUntilMs: Map<string, number> = new Map();
  #unbatched: readonly string[] = [];
  /** For a secondary that waits for a write, the version that it gets at once. */
  readonly #awaited: Map<string, Version> = new Map();
  #isUrgent = false;
  #isChanged = false;

  constructor(parts: CoreParts) {
    this.#parts = parts;
  }

  nextDeadlineMs(): number | undefined {
    if (this.#batch === undefined || this.#released === undefined) return undefined;
    let earliestMs = this.#released.atMs + BATCH_MS;
    for (const name of this.#unbatched) {
      earliestMs = Math.min(earliestMs, this.#pullingUntilMs.get(name) ?? earliestMs);
    }
    return earliestMs;
  }

  /** Lets all writes so far go to one secondary, or to all. */
  release(datacenter: string | undefined): void {
    const version = syncedVersionOf(this.#parts.state.line);
    if (datacenter === undefined) this.#isUrgent = true;
    else if (version !== undefined && this.#isMember(datacenter)) {
      this.#awaited.set(datacenter, version);
    }
    this.#isChanged = true;
  }

  /** Without elections, a durable write needs the copies of secondaries that are batched. */
  noteDurableWait(): void {
    if (!hasElections(this.#parts.state.record)) this.release(undefined);
  }

  notePull(from: string, pull: Pull): void {
    if (this.#isInSync(pull)) this.#pullingUntilMs.set(from, Number.POSITIVE_INFINITY);
    else this.#pullingUntilMs.delete(from);
  }

  noteAnswer(to: string, nowMs: number): void {
    if (this.#pullingUntilMs.has(to)) this.#pullingUntilMs.set(to, nowMs + NEXT_PULL_MS);
  }

  /** Whether a pull must wait for the end of the batch. */
  holds(from: string, pull: Pull): boolean {
    if (this.#batch === undefined || pull.voterId !== undefined) return false;
    if (!this.#isInSync(pull) || this.#unbatched.includes(from)) return false;
    const awaited = this.#awaited.get(from);
    return awaited === undefined || isAtOrAfter(pull, awaited);
  }

  /** Call this in each turn, before pulls are answered. @returns whether a held pull may be due. */
  go(nowMs: number): boolean {
    this.#noteWrites(nowMs);
    if (this.#batch !== undefined) this.#chooseUnbatched(nowMs);
    const isChanged = this.#isChanged;
    this.#isChanged = false;
    this.#isUrgent = false;
    return isChanged;
  }

  #noteWrites(nowMs: number): void {
    const version = this.#isOn ? syncedVersionOf(this.#parts.state.line) : undefined;
    const before = this.#newest;
    if (version === undefined) this.#newest = undefined;
    else if (before === undefined || !isSameVersion(before.version, version)) {
      this.#newest = { version, atMs: nowMs };
      const isSteady = before?.version.run === version.run && nowMs < before.atMs + BATCH_MS;
      this.#batch = isSteady ? this.#batchWithWritesAfter(before.version) : undefined;
    } else if (this.#batch === undefined) return;
    const isDue = this.#isUrgent || (this.#released?.atMs ?? nowMs) + BATCH_MS <= nowMs;
    if (version !== undefined && this.#batch !== undefined && !isDue) return;
    this.#isChanged ||= this.#released !== undefined;
    this.#released = version && { version, atMs: nowMs };
    this.#batch = undefined;
    this.#awaited.clear();
  }

  /** @returns undefined if these writes cannot wait. */
  #batchWithWritesAfter(version: Version): DifferenceSize | undefined {
    const { state, index, items, mayBatch } = this.#parts;
    if (!index.isComplete) return undefined;
    let { itemCount, bytes } = this.#batch ?? NO_DIFFERENCE;
    for (const { key } of index.changesAfter(state.line, version)) {
      itemCount += 1;
      bytes += key.length + (headIn(items, key)?.bytes ?? 0);
      const isFull = itemCount >= BATCH_MAX.itemCount || bytes >= BATCH_MAX.bytes;
      if (isFull || mayBatch?.(key) !== true) return undefined;
    }
    return { itemCount, bytes };
  }

  /**
   * Takes the members in their order, until two are pulling. Slow and silent ones before them stay
   * unbatched, too, so the choice is stable, and a replacement costs two answers in `NEXT_PULL_MS`.
   */
  #chooseUnbatched(nowMs: number): void {
    const { record, voter } = this.#parts.state;
    const voters = voterNames(voter);
    const unbatched: string[] = [];
    let pullingCount = 0;
    for (const name of record?.members ?? []) {
      if (pullingCount === UNBATCHED_COUNT) break;
      unbatched.push(name);
      if ((this.#pullingUntilMs.get(name) ?? nowMs) <= nowMs) this.#pullingUntilMs.delete(name);
      else if (!voters.includes(name)) pullingCount += 1;
    }
    this.#isChanged ||= unbatched.length > this.#unbatched.length;
    this.#unbatched = unbatched;
  }

  get #isOn(): boolean {
    const { state, datacenter, mayBatch } = this.#parts;
    const secondaryCount = (state.record?.members.length ?? 0) - 1;
    return mayBatch !== undefined && secondaryCount >= SECONDARIES_MIN && isOpen(state, datacenter);
  }

  #isMember(datacenter: string): boolean {
    return this.#parts.state.record?.members.includes(datacenter) === true;
  }

  /** Whether a pull waits for changes, and its sender has all released writes. */
  #isInSync(pull: Pull): boolean {
    const { wish, by, waitMs, isRecovery, isPreview } = pull;
    if (wish.type !== 'changes' || by !== undefined || waitMs === 0) return false;
    if (isRecovery || isPreview === true) return false;
    return this.#released === undefined || isAtOrAfter(pull, this.#released.version);
  }
}

function isAtOrAfter({ position }: Pull, { run, index }: Version): boolean {
  return position?.run === run && position.key === undefined && position.index >= index;
}
