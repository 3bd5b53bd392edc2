import type { SavedHash } from '../core/outcome-hash.js';

// A snapshot of a state in memory is a line with the JSON of its head, and then the state. The head's
// last field lists the records, which can be 100,000, so that list is written and read in pieces.

const FORMAT = 1;
const PIECE_LENGTH = 64 * 1024;
const LIST_START = '"records":[';
const LIST_END = ']}';
/**
 * Lies between two records. A quote inside a text follows a backslash, and no key or value ends with
 * an opening bracket, so the text is found nowhere else.
 */
const BETWEEN = '"],["';

type StoredRecord = readonly [key: string, value: string];

/** Snapshots of release 0.4 have no `hash`. */
export interface SnapshotHead {
  readonly mark: string | undefined;
  readonly hash: SavedHash | undefined;
  readonly hasDroppedMost?: true | undefined;
  /** Can be read once. */
  readonly records: Iterable<StoredRecord>;
}

export function* encodeHead({
  mark,
  hash,
  hasDroppedMost,
  records,
}: SnapshotHead): Generator<string> {
  const fields = { format: FORMAT, mark, hash, hasDroppedMost, records: [] };
  let text = JSON.stringify(fields).slice(0, -LIST_END.length);
  let comma = '';
  for (const record of records) {
    text += comma + JSON.stringify(record);
    comma = ',';
    if (text.length < PIECE_LENGTH) continue;
    yield text;
    text = '';
  }
  yield `${text}${LIST_END}\n`;
}

/** @throws Error for the head of a newer release. */
export function decodeHead(line: Buffer): SnapshotHead {
  const listAt = line.indexOf(LIST_START);
  const start = listAt < 0 ? line.length : listAt + LIST_START.length;
  const fields = line.toString('utf8', 0, start) + (listAt < 0 ? '' : LIST_END);
  const { format, mark, hash, hasDroppedMost } = JSON.parse(fields) as SnapshotHead & {
    readonly format: number;
  };
  if (format !== FORMAT) throw new Error('a newer release wrote the snapshot');
  return { mark, hash, hasDroppedMost, records: recordsOf(line.subarray(start, -LIST_END.length)) };
}

function* recordsOf(list: Buffer): Generator<StoredRecord> {
  for (let start = 0; start < list.length;) {
    const found = list.indexOf(BETWEEN, start + PIECE_LENGTH);
    const end = found < 0 ? list.length : found + BETWEEN.indexOf(',');
    yield* JSON.parse(`[${list.toString('utf8', start, end)}]`) as StoredRecord[];
    start = end + 1;
  }
}
