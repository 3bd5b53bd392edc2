import { type Rng, randomBelow } from '@konsul/runtime/internal';
import { mergeNameChanges, type NameChange, type NameLink } from './disk-name-merge.js';
import type { DiskVolume } from './disk-volume.js';

/** A merge follows after this many removals and renames, or after this many written bytes and one of them. */
const REPLACEMENT_COUNT_MAX = 256;
const WRITTEN_BYTES_MAX = 8 * 1024 * 1024;
/** A merge leaves the latest changes as they are, and makes a few batches of the others. */
const UNMERGED_COUNT = 8;
const BATCH_COUNT = 3;

/** The changes of names that a power failure can still undo, in their order. */
export class PendingNames<Directory, Entry> {
  #changes: NameChange<Directory, Entry>[] = [];
  readonly #volume: DiskVolume;
  readonly #makeDurable: (link: NameLink<Directory, Entry>) => void;
  #lastBatch = 0;
  #replacementCount = 0;
  #mergedAtBytes = 0;

  constructor(volume: DiskVolume, makeDurable: (link: NameLink<Directory, Entry>) => void) {
    this.#volume = volume;
    this.#makeDurable = makeDurable;
  }

  /** The entries that only a power failure may bring back are among these. */
  entries(): Entry[] {
    return this.#changes.flatMap(({ links }) => links.flatMap(({ entry }) => entry ?? []));
  }

  /** @param sharedKeys - orders the change with others than those of the same names. */
  add(links: readonly NameLink<Directory, Entry>[], sharedKeys: readonly string[] = []): void {
    this.#lastBatch += 1;
    const keys = [...links.map(({ key }) => key), ...sharedKeys];
    this.#changes.push({ links, keys, batch: this.#lastBatch });
    if (links.every(({ wasFree }) => wasFree)) return;
    this.#replacementCount += 1;
    const countMax = Math.max(REPLACEMENT_COUNT_MAX, this.#changes.length / 4);
    const writtenBytes = this.#volume.writtenBytes - this.#mergedAtBytes;
    if (this.#replacementCount > countMax || writtenBytes > WRITTEN_BYTES_MAX) this.#merge();
  }

  /** Starts a sync of a directory, or of one name in it. @returns a function that completes it. */
  beginSync(directory: Directory, name?: string): () => void {
    const lastBatch = this.#lastBatch;
    const isSynced = ({ place }: NameLink<Directory, Entry>): boolean =>
      place.directory === directory && (name === undefined || place.name === name);
    return () => this.#commit(({ batch, links }) => batch <= lastBatch && links.some(isSynced));
  }

  /**
   * Models a power failure: a prefix of random length survives, because a file system writes its journal in order.
   * @returns the lost changes.
   */
  crash(rng: Rng): NameChange<Directory, Entry>[] {
    const starts = this.#batchStarts();
    const lost = this.#changes.splice(starts[randomBelow(rng, starts.length + 1)] ?? Infinity);
    this.#commit(() => true);
    return lost;
  }

  #commit(isSynced: (change: NameChange<Directory, Entry>) => boolean): void {
    const synced = new Set<NameChange<Directory, Entry>>();
    const keys = new Set<string>();
    const isNeeded = (key: string): boolean => keys.has(key);
    for (const change of [...this.#changes].reverse()) {
      if (!isSynced(change) && !change.keys.some(isNeeded)) continue;
      synced.add(change);
      for (const key of change.keys) keys.add(key);
    }
    for (const { links } of [...synced].reverse())
      for (const link of links) this.#makeDurable(link);
    this.#changes = this.#changes.filter((change) => !synced.has(change));
  }

  #batchStarts(): number[] {
    return this.#changes.flatMap(({ batch }, at, all) => (batch === all[at - 1]?.batch ? [] : at));
  }

  #merge(): void {
    this.#replacementCount = 0;
    this.#mergedAtBytes = this.#volume.writtenBytes;
    const starts = this.#batchStarts();
    const olderCount = starts.length - UNMERGED_COUNT;
    if (olderCount <= BATCH_COUNT) return;
    const bounds = Array.from(
      { length: BATCH_COUNT + 1 },
      (_, at) => starts[Math.ceil((at * olderCount) / BATCH_COUNT)],
    );
    const merged = bounds
      .slice(1)
      .flatMap((end, at) => mergeNameChanges(this.#changes.slice(bounds[at], end)));
    this.#changes = merged.concat(this.#changes.slice(bounds.at(-1)));
  }
}
