import type { Pace } from '@konsul/runtime/internal';
import { filteredOut } from '../../store/filtered.js';
import { PASSED_OVER_WEIGHT } from '../long-answer.js';
import { Chunker, type ChunkerOptions, REUSE_WORK } from './chunker.js';
import type { Part } from './part.js';
import { Hidden } from './sharing.js';
import { hashOf } from './wire.js';

let lastContentId = 0;

/**
 * Stays the same from one version of a list to the next while the items do. That of a short list is a
 * hash, so it also stays the same if the list is dropped and built again.
 */
export type ContentId = number | string;

/** One version of a list. */
export interface ChunkedList {
  readonly parts: readonly Part[];
  readonly weight: number;
  readonly itemCount: number;
  /** Set if the list was made for one caller's rights, and lacks something because of them. */
  readonly hidden: Hidden | undefined;
  /** Whether it weighs less than `partWeightMax`. */
  readonly isShort: boolean;
  readonly contentId: ContentId;
}

export interface ChunkOptions extends ChunkerOptions {
  /** An earlier version of the list, whose unchanged parts are reused. */
  readonly former: ChunkedList | undefined;
  readonly pace: Pace;
  /** Asked before each further turn. False ends the work. */
  readonly fits?: (size: Pick<ChunkedList, 'weight' | 'itemCount'>) => boolean;
}

/** Walks a whole list, and chunks it into parts. @returns undefined if it does not fit. */
export async function chunkList(
  items: Iterable<unknown>,
  options: ChunkOptions,
): Promise<ChunkedList | undefined> {
  const { former, pace, fits } = options;
  const chunker = await chunkerAfter(options);
  let hidden: Hidden | undefined;
  for (const item of items) {
    let work = PASSED_OVER_WEIGHT;
    if (item instanceof Hidden) hidden = item.join(hidden);
    else if (item !== filteredOut) work = Math.max(work, chunker.add(item));
    if (!pace.isDue(work)) continue;
    if (fits?.(chunker) === false) return undefined;
    await pace.next();
  }
  return finishList(chunker, former, hidden);
}

/** A chunker that may reuse every part of the former version. */
export async function chunkerAfter(options: ChunkOptions): Promise<Chunker> {
  const { former, pace } = options;
  const chunker = new Chunker(options);
  for (const part of former?.parts ?? []) {
    chunker.offer(part);
    if (pace.isDue(2 * REUSE_WORK)) await pace.next();
  }
  return chunker;
}

/** @returns `former` itself if the parts are the same, and a list with its content ID if the items are. */
export function finishList(
  chunker: Chunker,
  former: ChunkedList | undefined,
  hidden?: Hidden,
): ChunkedList {
  const parts = chunker.finish();
  const isSame =
    former?.parts.length === parts.length &&
    former.hidden === hidden &&
    parts.every((part, at) => chunker.isUnchanged(part, former.parts[at]));
  if (isSame) {
    return parts.every((part, at) => part === former.parts[at]) ? former : { ...former, parts };
  }
  const { weight, itemCount, isShort } = chunker;
  lastContentId += 1;
  const contentId = isShort ? contentHashOf(parts, hidden) : lastContentId;
  return { parts, weight, itemCount, hidden, isShort, contentId };
}

function contentHashOf(parts: readonly Part[], hidden: Hidden | undefined): string {
  const marks = [hidden === Hidden.byToken, hidden === Hidden.withheld];
  return hashOf([...marks, ...parts.map((part) => hashOf(part.passingBytes()))].join(' '));
}
