import { ownerOf } from './keys.js';
import { type Draft, type Row, rowBytes } from './rows.js';

/** A map that is past its bound, as after that was lowered, loses this many more rows with each write. */
const EXTRA_COUNT_MAX = 16;

/** The change that the writes of one operation make to a map with a bound. */
export interface MapGrowth {
  /** A key that they write. */
  readonly key: string;
  readonly bytesMax: number;
  /** Negative if the map shrinks. */
  readonly bytes: number;
}

/**
 * The rows that must go so that a map stays within its bound. It changes nothing.
 *
 * @param kept - the keys of the operation itself.
 * @returns undefined if the map would grow past its bound even without all other rows.
 */
export function rowsToEvict(
  draft: Draft,
  { key, bytesMax, bytes }: MapGrowth,
  kept: ReadonlySet<string>,
): Row[] | undefined {
  const excess = draft.bytesOfMap(ownerOf(key)) + bytes - bytesMax;
  const needed = Math.min(excess, bytes);
  const rows: Row[] = [];
  let freed = 0;
  let extraCount = 0;
  if (excess <= 0) return rows;
  for (const row of inOrderOfEviction(draft, key)) {
    if (kept.has(row.key)) continue;
    if (freed >= needed) extraCount += 1;
    rows.push(row);
    freed += rowBytes(row);
    if (freed >= excess || extraCount === EXTRA_COUNT_MAX) return rows;
  }
  return bytes > 0 ? undefined : rows;
}

/**
 * The rows that expire first come first. The others follow from the written key on and round the map,
 * which gives the oldest ones if keys ascend, and prefers none if they are random.
 */
function* inOrderOfEviction(draft: Draft, key: string): Generator<Row, void> {
  const map = ownerOf(key);
  for (const { value: row } of draft.expiringIn(map)) yield row;
  for (const { value: row } of draft.rowsFrom(key)) {
    if (!row.key.startsWith(map)) break;
    if (row.endsAt === undefined) yield row;
  }
  for (const { value: row } of draft.rows.scan(map)) {
    if (row.key >= key) break;
    if (row.endsAt === undefined) yield row;
  }
}
