import type { Pace } from '@konsul/runtime/internal';
import { STORE_VERSION } from '../../core/group-kind.js';
import type { SavedHash } from '../../core/outcome-hash.js';
import { type Counters, countersOf, rowOf, StateLoader, type StoreState } from '../core/rows.js';

// A snapshot of the store is lines of JSON. The first has the format and the counters. Each further one
// is a short list: "records" and pairs of the answer table, or "rows" and four items for each row.
// The format is the store's version, so a release that cannot apply its commands refuses it.
// A restore adds a last line with the backup's date.

const LINE_LENGTH = 32 * 1024;
const NEWLINE = 10;

type StoredRecord = readonly [key: string, value: string];

export interface StoreImage {
  readonly state: StoreState;
  readonly hash: SavedHash | undefined;
  readonly records: Iterable<StoredRecord>;
  /** Only of a restored store that has taken no command since. */
  readonly backupDateMs?: number | undefined;
}

interface Head {
  readonly format: number;
  readonly counters: Counters;
  readonly hash: SavedHash | undefined;
}

export function* encodeImage(image: StoreImage): Generator<string> {
  const { state, hash, records, backupDateMs } = image;
  const { rows, version } = state;
  const head: Head = { format: version, counters: countersOf(state), hash };
  yield `${JSON.stringify(head)}\n`;
  yield* linesOf('records', records, (record) => record);
  yield* linesOf('rows', rows.entries(), ({ value: { key, value, index, endsAt = null } }) => [
    key,
    value,
    index,
    endsAt,
  ]);
  if (backupDateMs !== undefined) yield `${JSON.stringify({ backupDateMs })}\n`;
}

function* linesOf<Item>(
  kind: string,
  items: Iterable<Item>,
  fieldsOf: (item: Item) => readonly [string, string, ...unknown[]],
): Generator<string> {
  let line: unknown[] = [kind];
  let length = 0;
  for (const item of items) {
    const fields = fieldsOf(item);
    line.push(...fields);
    length += fields[0].length + fields[1].length + 32;
    if (length < LINE_LENGTH) continue;
    yield `${JSON.stringify(line)}\n`;
    [line, length] = [[kind], 0];
  }
  yield `${JSON.stringify(line)}\n`;
}

/** @throws Error for the snapshot of a newer release. */
export async function decodeImage(
  data: AsyncIterable<Uint8Array>,
  pace: Pace,
  checkSize?: (bytes: number) => void,
): Promise<StoreImage> {
  const loader = new StateLoader();
  const records: StoredRecord[] = [];
  let head: Head | undefined;
  let backupDateMs: number | undefined;
  for await (const text of splitLines(data)) {
    if (head === undefined) {
      head = JSON.parse(text) as Head;
      if (!(head.format <= STORE_VERSION)) throw new Error('a newer release wrote the snapshot');
      checkSize?.(head.counters.bytes);
      continue;
    }
    if (text.startsWith('{')) {
      ({ backupDateMs } = JSON.parse(text));
      continue;
    }
    const line = JSON.parse(text) as never[];
    const item = (at: number): never => line[at] as never;
    const isRows = item(0) === 'rows';
    for (let at = 1; at < line.length; at += isRows ? 4 : 2) {
      if (!isRows) {
        records.push([item(at), item(at + 1)]);
        continue;
      }
      loader.add(rowOf(item(at), item(at + 1), item(at + 2), item(at + 3) ?? undefined));
    }
    if (pace.isDue(text.length)) await pace.next();
  }
  if (head === undefined) throw new Error('the snapshot is empty');
  return {
    state: loader.finish(head.format, head.counters),
    hash: head.hash,
    records,
    backupDateMs,
  };
}

async function* splitLines(data: AsyncIterable<Uint8Array>): AsyncGenerator<string> {
  const pieces: Uint8Array[] = [];
  for await (const chunk of data) {
    let start = 0;
    for (let end = chunk.indexOf(NEWLINE); end >= 0; end = chunk.indexOf(NEWLINE, start)) {
      yield Buffer.concat([...pieces.splice(0), chunk.subarray(start, end)]).toString();
      start = end + 1;
    }
    pieces.push(chunk.subarray(start));
  }
}
