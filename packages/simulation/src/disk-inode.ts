import { type Rng, randomBelow } from '@konsul/runtime/internal';
import { DiskVolume } from './disk-volume.js';
import {
  type ChangeState,
  type ContentChange,
  type ContentWrite,
  mergeContentChanges,
  SECTOR_BYTES,
} from './disk-write-merge.js';
import { happens } from './network-link.js';
import { readOnlyCopy, SparseBytes } from './sparse-bytes.js';

/** The effect of a power failure on one file. */
export interface ContentLoss {
  /** The bytes of all writes that were not synced, and the part of them that is gone. */
  readonly unsyncedBytes: number;
  readonly lostBytes: number;
  /** Compares the content with that before the failure. Call it before the next write. */
  readonly hasChanged: () => boolean;
}

/** About the memory of a change without its bytes. */
const CHANGE_BYTES = 256;
/** Unsynced changes are merged once they take this much memory, and again whenever it or their number has doubled. */
const MERGE_BYTES_MIN = 128 * 1024;
const MERGE_COUNT_MIN = MERGE_BYTES_MIN / CHANGE_BYTES;
/** A merge leaves the latest changes as they are. */
const UNMERGED_COUNT = 4;

/** The pending changes that are durable although an earlier change of their file is not. */
const durableAhead = new WeakSet<ContentChange>();
/** The number of unfinished syncs that end with a change. */
const syncCounts = new WeakMap<ContentChange, number>();

/** The content of one file: as its readers see it, and as a crash would leave it. */
export class DiskInode {
  /** Is called after each write and truncation. */
  onChange: (() => void) | undefined;
  #seen = new SparseBytes();
  #durable = new SparseBytes();
  #pending: ContentChange[] = [];
  /** The bytes of the writes that failed syncs have dropped. */
  #droppedBytes = 0;
  #bytesUntilMerge = MERGE_BYTES_MIN;
  #mergeAtCount = MERGE_COUNT_MIN;
  readonly #volume: DiskVolume;

  constructor(volume: DiskVolume = new DiskVolume()) {
    this.#volume = volume;
  }

  /** The memory for the content and for all versions that a crash can leave. */
  get keptBytes(): number {
    return this.#seen.keptBytes + this.#durable.keptBytes + memoryOf(this.#pending);
  }

  get sizeBytes(): number {
    return this.#seen.sizeBytes;
  }

  get hasUnsyncedTruncation(): boolean {
    return this.#pending.some(({ type }) => type === 'truncate');
  }

  read(position: number, lengthBytes: number): Uint8Array {
    return this.#seen.read(position, lengthBytes);
  }

  /**
   * Writes bytes, which are not durable until they are synced.
   * @returns the change, to be passed to `beginSyncOf`.
   */
  write(position: number, bytes: Uint8Array): ContentChange {
    this.#volume.writtenBytes += bytes.length;
    return this.#change({ type: 'write', position, bytes: readOnlyCopy(bytes) });
  }

  truncate(sizeBytes: number): void {
    this.#change({ type: 'truncate', sizeBytes });
  }

  /** Starts a sync of all changes so far. @returns a function that completes it. */
  beginSync(): () => void {
    const last = this.#pending.at(-1);
    if (last !== undefined) countSync(last, 1);
    return () => {
      const count = last === undefined ? 0 : this.#pending.indexOf(last) + 1;
      for (const change of this.#pending.splice(0, count)) {
        apply(this.#durable, change);
        this.#announce(change);
      }
    };
  }

  /** Starts a sync of the latest write, without the changes before it. @returns a function that completes it. */
  beginSyncOf(change: ContentChange): () => void {
    countSync(change, 1);
    return () => {
      countSync(change, -1);
      const at = this.#pending.indexOf(change);
      if (at < 0) return;
      this.#announce(change);
      durableAhead.add(change);
      // Apply this write, then reapply the later durable writes, so that the later ones win where
      // they overlap.
      for (const one of this.#pending.slice(at)) {
        if (durableAhead.has(one)) apply(this.#durable, one);
      }
      const kept = this.#pending.findIndex((one) => !durableAhead.has(one));
      this.#pending.splice(0, kept < 0 ? this.#pending.length : kept);
    };
  }

  /** Models a failed sync: the pending changes are dropped, so no later sync makes them durable. */
  loseUnsynced(): void {
    this.#droppedBytes = this.#unsyncedBytes();
    this.#pending = [];
  }

  /** Models a power failure: of the changes that were not synced, all, none, or torn parts survive. */
  crash(rng: Rng): ContentLoss {
    const before = this.#seen;
    const unsyncedBytes = this.#unsyncedBytes();
    let lostBytes = unsyncedBytes;
    this.#droppedBytes = 0;
    const pending = this.#pending;
    this.#pending = [];
    const keepRatio = [0, 1, 0.5][randomBelow(rng, 3)] ?? 0;
    for (const change of pending) {
      if (durableAhead.has(change)) {
        apply(this.#durable, change);
      } else if (change.type === 'truncate') {
        if (happens(keepRatio, rng)) apply(this.#durable, change);
      } else if (keepRatio === 1) {
        apply(this.#durable, change);
        this.#announce(change);
        lostBytes -= change.bytes.length;
      } else if (keepRatio > 0) {
        lostBytes -= this.#keepSomeSectors(change, rng);
      }
    }
    this.#seen = this.#durable.copy();
    return { unsyncedBytes, lostBytes, hasChanged: () => !before.equals(this.#seen) };
  }

  /** A file of its own with the content that readers see, all of it durable. */
  copy(volume: DiskVolume): DiskInode {
    const copy = new DiskInode(volume);
    copy.#seen = this.#seen.copy();
    copy.#durable = this.#seen.copy();
    return copy;
  }

  /** Flips one bit, as ageing media do, without any error. @returns false when the file is empty. */
  rot(rng: Rng): boolean {
    const sizeBytes = Math.min(this.#durable.sizeBytes, this.#seen.sizeBytes);
    if (sizeBytes === 0) return false;
    const bit = randomBelow(rng, sizeBytes * 8);
    flipBit(this.#durable, bit);
    flipBit(this.#seen, bit);
    return true;
  }

  #announce(change: ContentChange): void {
    if (change.type !== 'write' || durableAhead.has(change)) return;
    for (const watcher of this.#volume.watchers) watcher(change.bytes);
  }

  #change(change: ContentChange): ContentChange {
    apply(this.#seen, change);
    this.#pending.push(change);
    this.#bytesUntilMerge -= memoryOf([change]);
    const isDue = this.#bytesUntilMerge < 0 || this.#pending.length > this.#mergeAtCount;
    if (isDue) this.#merge();
    this.onChange?.();
    return change;
  }

  #merge(): void {
    if (memoryOf(this.#pending) > MERGE_BYTES_MIN) {
      const latest = this.#pending.splice(-UNMERGED_COUNT);
      this.#pending = mergeContentChanges(this.#pending, stateOf).concat(latest);
    }
    this.#bytesUntilMerge = Math.max(MERGE_BYTES_MIN, memoryOf(this.#pending));
    this.#mergeAtCount = Math.max(MERGE_COUNT_MIN, 2 * this.#pending.length);
  }

  #unsyncedBytes(): number {
    let bytes = this.#droppedBytes;
    for (const change of this.#pending)
      if (change.type === 'write' && !durableAhead.has(change)) bytes += change.bytes.length;
    return bytes;
  }

  /** @returns the number of bytes that it has kept. */
  #keepSomeSectors({ position, bytes, isPartial }: ContentWrite, rng: Rng): number {
    let keptBytes = 0;
    let start = 0;
    while (start < bytes.length) {
      const toBoundary = SECTOR_BYTES - ((position + start) % SECTOR_BYTES);
      const end = Math.min(bytes.length, start + toBoundary);
      const isLast = end === bytes.length && !isPartial;
      if (happens(0.5, rng)) {
        const keptEnd = isLast ? start + 1 + randomBelow(rng, end - start) : end;
        const kept = bytes.subarray(start, keptEnd);
        this.#durable.write(position + start, kept);
        keptBytes += kept.length;
      }
      start = end;
    }
    return keptBytes;
  }
}

function countSync(change: ContentChange, by: number): void {
  syncCounts.set(change, (syncCounts.get(change) ?? 0) + by);
}

function stateOf(change: ContentChange): ChangeState {
  if (syncCounts.get(change)) return 'awaited';
  return durableAhead.has(change) ? 'durable' : 'unsynced';
}

function memoryOf(changes: readonly ContentChange[]): number {
  let bytes = changes.length * CHANGE_BYTES;
  for (const change of changes) if (change.type === 'write') bytes += change.bytes.length;
  return bytes;
}

function apply(content: SparseBytes, change: ContentChange): void {
  if (change.type === 'truncate') content.truncate(change.sizeBytes);
  else content.write(change.position, change.bytes);
}

function flipBit(content: SparseBytes, bit: number): void {
  const position = Math.floor(bit / 8);
  const [byte = 0] = content.read(position, 1);
  content.write(position, Uint8Array.of(byte ^ (1 << (bit % 8))));
}
