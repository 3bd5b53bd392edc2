import type { ByteString } from '../../store/byte-string.js';
import type { TreeChange } from '../../store/change-log.js';
import { filteredOut } from '../../store/filtered.js';
import { PASSED_OVER_WEIGHT } from '../long-answer.js';
import { type ChunkedList, type ChunkOptions, finishList } from './chunked-list.js';
import { Chunker, REUSE_WORK } from './chunker.js';
import type { Part } from './part.js';
import type { Edit, Editor } from './sharing.js';

/** More edits than this take too long to sort in one turn. */
const EDIT_COUNT_MAX = 4096;
/** The work of finding the place of an edit, and its items. */
const EDIT_WORK = 4 * PASSED_OVER_WEIGHT;

/** The place of an item in a list. */
interface Place {
  readonly part: number;
  readonly item: number;
}

export interface EditOptions extends ChunkOptions {
  readonly former: ChunkedList;
  readonly positionOf: (item: unknown) => ByteString;
}

/**
 * The edits that changes cause, in order and without overlap.
 *
 * @returns undefined if the changes are not known in full, or so many that a walk is cheaper.
 */
export async function editsOf(
  changes: readonly TreeChange[],
  editors: Readonly<Record<string, Editor<unknown>>>,
  { former, pace }: Pick<EditOptions, 'former' | 'pace'>,
): Promise<readonly Edit<unknown>[] | undefined> {
  let keysLeft = Math.max(EDIT_COUNT_MAX, 4 * former.itemCount);
  const edits = new Map<ByteString, Edit<unknown>>();
  for (const { table, keys } of changes) {
    const editor = editors[table];
    if (editor === undefined) continue;
    keysLeft -= keys?.length ?? 0;
    if (keys === undefined || keysLeft < 0) return undefined;
    for (const key of keys) {
      const edit = editor(key);
      if (edit !== undefined && edit.to > (edits.get(edit.from)?.to ?? '')) {
        edits.set(edit.from, edit);
      }
      if (edits.size > EDIT_COUNT_MAX) return undefined;
      if (pace.isDue(2 * REUSE_WORK)) await pace.next();
    }
  }
  const outermost: Edit<unknown>[] = [];
  for (const from of [...edits.keys()].sort()) {
    if (from >= (outermost.at(-1)?.to ?? '')) outermost.push(edits.get(from) as Edit<unknown>);
  }
  return outermost;
}

/**
 * Applies edits to a list, and reads only the parts next to them. The result has the same parts as a
 * list that is chunked from its beginning. @returns undefined if it does not fit.
 */
export async function editList(
  edits: readonly Edit<unknown>[],
  options: EditOptions,
): Promise<ChunkedList | undefined> {
  const { former, pace, fits } = options;
  const { parts } = former;
  const chunker = new Chunker(options);
  const copy = async (from: Place, to: Place): Promise<void> => {
    for (let at = from.part; at <= to.part && at < parts.length; at += 1) {
      const part = parts[at] as Part;
      const start = at === from.part ? from.item : 0;
      const end = at === to.part ? to.item : part.items.length;
      const isWhole = end - start === part.items.length;
      const work = isWhole ? chunker.addPart(part) : chunker.addItems(part, start, end);
      if (pace.isDue(work)) await pace.next();
    }
  };
  let done: Place = { part: 0, item: 0 };
  for (const edit of edits) {
    const start = placeOf(edit.from, options);
    await copy(done, start);
    done = placeOf(edit.to, options);
    for (const part of parts.slice(start.part, done.part + 1)) chunker.offer(part);
    for (const item of edit.items()) {
      if (!pace.isDue(item === filteredOut ? PASSED_OVER_WEIGHT : chunker.add(item))) continue;
      if (fits?.(chunker) === false) return undefined;
      await pace.next();
    }
    if (pace.isDue(EDIT_WORK)) await pace.next();
  }
  await copy(done, { part: parts.length, item: 0 });
  return finishList(chunker, former);
}

/** The place of the first item at or above a position. */
function placeOf(position: ByteString, { former: { parts }, positionOf }: EditOptions): Place {
  const part = countWhile(parts, ({ items }) => positionOf(items.at(-1)) < position);
  return { part, item: countWhile(parts[part]?.items ?? [], (one) => positionOf(one) < position) };
}

/** A binary search: the test must hold for the first items, and for no others. */
function countWhile<Item>(items: readonly Item[], test: (item: Item) => boolean): number {
  let low = 0;
  for (let high = items.length; low < high;) {
    const middle = (low + high) >> 1;
    if (test(items[middle] as Item)) low = middle + 1;
    else high = middle;
  }
  return low;
}
