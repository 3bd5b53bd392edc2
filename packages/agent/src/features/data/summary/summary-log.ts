import { isSameBytes } from '../../../store/structural-equality.js';
import type { SummaryEntry, SummaryPage, SummaryPlace } from './messages.js';

/**
 * The size limit of a page, which is decoded in one turn of the event loop. A single entry may
 * exceed it.
 */
const PAGE_BYTES_MAX = 131_072;
/** Each entry takes about this many bytes besides its name and its summary. */
const ENTRY_BYTES = 16;
/**
 * The maximum number of removed services to remember. Once it is exceeded, all of them are
 * forgotten.
 */
const GONE_COUNT_MAX = 10_000;

/**
 * The summary of this datacenter in the order of its changes. Cursors are derived from the Raft log
 * and are valid on every server, so another datacenter may send its next request to any server.
 */
export class SummaryLog {
  /** The newest entry of each service. */
  readonly #entries = new Map<string, SummaryEntry>();
  /**
   * The positions of the changes, in order. At most half of them are outdated. They have no bodies,
   * or one busy service could hold as many former summaries as there are services.
   */
  #changes: Position[] = [];
  /** This log has no record of services that were removed at or before this index. */
  #floor: number;
  #goneCount = 0;
  readonly #pageBytesMax: number;

  /** @param floor the log index of the first state that was summarised. */
  constructor(floor: number, pageBytesMax: number = PAGE_BYTES_MAX) {
    this.#floor = floor;
    this.#pageBytesMax = pageBytesMax;
  }

  bodyOf(key: string): Uint8Array | undefined {
    return this.#entries.get(key)?.body;
  }

  /**
   * Stores the current summary of a service. Entries must come in the order of their indexes, and
   * those of one index in the order of their keys.
   */
  put(entry: SummaryEntry): void {
    const { key, body, index } = entry;
    const known = this.#entries.get(key);
    const isGone = body.length === 0;
    if (known === undefined ? isGone : isSameBytes(known.body, body)) return;
    if (known !== undefined && known.body.length === 0) this.#goneCount -= 1;
    if (isGone) this.#goneCount += 1;
    this.#entries.set(key, entry);
    this.#changes.push({ index, key });
    if (this.#goneCount > GONE_COUNT_MAX) this.#forgetGone(index);
    if (this.#changes.length > 2 * this.#entries.size) {
      this.#changes = this.#changes.filter((one) => this.#entryAt(one) !== undefined);
    }
  }

  /**
   * The changes after a cursor, as many as fit into a page. If the cursor is so old that it may
   * have missed removals, starts a full listing instead (`isFirst`).
   *
   * @param index the log index up to which all changes were stored.
   * @param isShown selects the services that the caller gets.
   */
  pageAfter(
    place: SummaryPlace,
    index: number,
    isShown: (service: string) => boolean = () => true,
  ): Pick<SummaryPage, 'isFirst' | 'isLast' | 'upTo' | 'entries'> {
    const isFirst = place.goneUpTo < this.#floor || place.goneUpTo === 0;
    const after = isFirst ? { index: 0, key: '' } : place;
    const end = { index, key: '', goneUpTo: index };
    const entries: SummaryEntry[] = [];
    let byteCount = 0;
    for (let at = this.#firstBehind(after); at < this.#changes.length; at += 1) {
      const entry = this.#entryAt(this.#changes[at] as Position);
      if (entry === undefined || (isFirst && entry.body.length === 0)) continue;
      if (!isShown(entry.key)) continue;
      const last = entries.at(-1);
      byteCount += entry.key.length + entry.body.length + ENTRY_BYTES;
      if (last !== undefined && byteCount > this.#pageBytesMax) {
        const goneUpTo = isFirst ? index : place.goneUpTo;
        return {
          isFirst,
          isLast: false,
          upTo: { index: last.index, key: last.key, goneUpTo },
          entries,
        };
      }
      entries.push(entry);
    }
    return { isFirst, isLast: true, upTo: end, entries };
  }

  /** Undefined if the service has changed again, or was forgotten. */
  #entryAt({ index, key }: Position): SummaryEntry | undefined {
    const entry = this.#entries.get(key);
    return entry?.index === index ? entry : undefined;
  }

  #firstBehind(place: Position): number {
    let low = 0;
    for (let high = this.#changes.length; low < high;) {
      const middle = (low + high) >> 1;
      if (isBehind(this.#changes[middle] as Position, place)) high = middle;
      else low = middle + 1;
    }
    return low;
  }

  #forgetGone(index: number): void {
    for (const [key, { body }] of this.#entries) if (body.length === 0) this.#entries.delete(key);
    this.#goneCount = 0;
    this.#floor = index;
  }
}

type Position = Pick<SummaryPlace, 'index' | 'key'>;

function isBehind(entry: Position, place: Position): boolean {
  if (entry.index !== place.index) return entry.index > place.index;
  return place.key !== '' && entry.key > place.key;
}
