/** Batches are recorded in groups of at least this size, so the record stays small. */
const groupBytesMin = 16 * 1024;

/**
 * The sizes of the entries that were given to the state machine since the start, coarsely. The core
 * holds only the newest entries, and needs these sizes to bound the log on disk.
 */
export class AppliedSizes {
  /** Consecutive groups of entries, oldest first. */
  #groups: { lastIndex: number; bytes: number }[] = [];
  /** The sizes of the entries up to this one are unknown, since they were applied before the start. */
  readonly startIndex: number;

  constructor(startIndex: number) {
    this.startIndex = startIndex;
  }

  add(lastIndex: number, bytes: number): void {
    const group = this.#groups.at(-1);
    if (group === undefined || group.bytes >= groupBytesMin) {
      this.#groups.push({ lastIndex, bytes });
      return;
    }
    group.lastIndex = lastIndex;
    group.bytes += bytes;
  }

  /** An index after which the recorded entries take at most `bytesMax`; 0 if all of them do. */
  indexWithin(bytesMax: number): number {
    let bytes = 0;
    for (const group of [...this.#groups].reverse()) {
      bytes += group.bytes;
      if (bytes > bytesMax) return group.lastIndex;
    }
    return 0;
  }

  compactThrough(index: number): void {
    this.#groups = this.#groups.filter(({ lastIndex }) => lastIndex > index);
  }
}
