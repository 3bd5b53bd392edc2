// Shortens the unsynced changes of a file, as a page cache does: bytes that were overwritten never reach the disk.

export interface ContentWrite {
  readonly type: 'write';
  readonly position: number;
  readonly bytes: Uint8Array;
  /** Whether the program's write went on after these bytes, so that their last sector cannot be torn. */
  readonly isPartial?: boolean;
}

/** A change of a file's content. */
export type ContentChange =
  ContentWrite | { readonly type: 'truncate'; readonly sizeBytes: number };

/** A sync may still end with an `awaited` change, so it stays, and so does the content before it. */
export type ChangeState = 'unsynced' | 'awaited' | 'durable';

type Range = readonly [start: number, end: number];

/** Disks write whole sectors, in any order. Only the last sector of a write can be torn. */
export const SECTOR_BYTES = 512;
/** Longer writes are not joined, or each merge would copy them again. */
const JOINED_BYTES_MAX = 64 * 1024;

/** Returns changes with the same effect, without overwritten sectors, and with runs of appends joined. */
export function mergeContentChanges(
  changes: readonly ContentChange[],
  stateOf: (change: ContentChange) => ChangeState,
): ContentChange[] {
  const kept: ContentChange[] = [];
  let later = new Ranges();
  let laterDurable = new Ranges();
  let laterSizeBytes = Number.POSITIVE_INFINITY;
  for (const change of [...changes].reverse()) {
    const state = stateOf(change);
    if (state === 'awaited') {
      kept.push(change);
      [later, laterDurable] = [new Ranges(), new Ranges()];
      laterSizeBytes = Number.POSITIVE_INFINITY;
    } else if (change.type === 'truncate') {
      if (change.sizeBytes >= laterSizeBytes) continue;
      kept.push(change);
      laterSizeBytes = change.sizeBytes;
      later.add([laterSizeBytes, Number.POSITIVE_INFINITY]);
    } else {
      const range: Range = [change.position, change.position + change.bytes.length];
      const gaps = later.add(range);
      if (state === 'unsynced') for (const part of partsOf(change, gaps).reverse()) kept.push(part);
      else if (laterDurable.add(range).length > 0) kept.push(change);
    }
  }
  return joinAppends(kept.reverse(), (change) => stateOf(change) === 'unsynced');
}

/** The sectors of a write that reach into these ranges. */
function partsOf(write: ContentWrite, ranges: readonly Range[]): ContentWrite[] {
  const { position, bytes, isPartial = false } = write;
  const writeEnd = position + bytes.length;
  const sectors = new Ranges();
  for (const [start, end] of ranges) {
    sectors.add([
      Math.max(position, start - (start % SECTOR_BYTES)),
      Math.min(writeEnd, Math.ceil(end / SECTOR_BYTES) * SECTOR_BYTES),
    ]);
  }
  return sectors.all.map(([start, end]) => {
    if (end - start === bytes.length) return write;
    const part = bytes.slice(start - position, end - position);
    return { type: 'write', position: start, bytes: part, isPartial: isPartial || end < writeEnd };
  });
}

function joinAppends(
  changes: readonly ContentChange[],
  isUnsynced: (change: ContentChange) => boolean,
): ContentChange[] {
  const joined: ContentChange[] = [];
  let run: ContentWrite[] = [];
  const endRun = (): void => {
    const [first] = run;
    const last = run.at(-1);
    if (first === undefined || last === undefined) return;
    if (first === last) joined.push(first);
    else {
      const bytes = new Uint8Array(last.position + last.bytes.length - first.position);
      for (const write of run) bytes.set(write.bytes, write.position - first.position);
      joined.push({ ...last, position: first.position, bytes });
    }
    run = [];
  };
  for (const change of changes) {
    if (change.type === 'truncate' || !isUnsynced(change)) {
      endRun();
      joined.push(change);
      continue;
    }
    const last = run.at(-1);
    const follows = last !== undefined && last.position + last.bytes.length === change.position;
    const runBytes = change.position + change.bytes.length - (run[0] ?? change).position;
    if (!follows || runBytes > JOINED_BYTES_MAX) endRun();
    run.push(change);
  }
  endRun();
  return joined;
}

/** Ranges of a file that do not touch each other, in ascending order. */
class Ranges {
  readonly all: Range[] = [];

  /** @returns the parts of the range that are new. An empty range is new beyond all others, where it makes a file longer. */
  add([start, end]: Range): Range[] {
    const { all } = this;
    const first = this.#firstReaching(start);
    const gaps: Range[] = start === end && first === all.length ? [[start, end]] : [];
    let [next, from] = [first, start];
    for (let range = all[next]; range !== undefined && range[0] <= end; range = all[++next]) {
      if (range[0] > from) gaps.push([from, range[0]]);
      from = range[1];
    }
    if (from < end) gaps.push([from, end]);
    all.splice(first, next - first, [
      Math.min(start, all[first]?.[0] ?? start),
      Math.max(end, from),
    ]);
    return gaps;
  }

  #firstReaching(position: number): number {
    let [low, high] = [0, this.all.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.all[middle]?.[1] ?? 0) < position) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
