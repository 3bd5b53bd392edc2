import { createHash } from 'node:crypto';
import type { HiddenParts } from '../../../hidden-parts.js';
import type { ApiKvPair } from '../pair.js';

/** Keys without the copied prefix, with their values. */
export type KeyTree = ReadonlyMap<string, Pick<ApiKvPair, 'value' | 'flags' | 'modifyIndex'>>;

/** For each key that the mirror has written, a hash of the value that it wrote. */
export type WrittenMarks = ReadonlyMap<string, string>;

/**
 * Begins the mark of a key that the source has lost. Such a mark equals no hash, so no release
 * deletes the copy.
 */
const LOST = 'lost:';

/** An answer from the source. */
export interface SourceAnswer {
  readonly index: number;
  readonly isLeaderKnown: boolean;
  readonly hidden: HiddenParts;
  readonly tree: KeyTree;
}

/** The part of earlier answers that the mirror remembers. */
export interface MirrorMemory {
  /** Index of the last accepted answer; 0 before the first. */
  readonly index: number;
  readonly written: WrittenMarks;
}

/**
 * Returns the reason why an answer may not reflect the source's real content, or undefined if it
 * can be trusted.
 */
export function doubtOf(answer: SourceAnswer, memory: MirrorMemory): string | undefined {
  const { index, isLeaderKnown, hidden, tree } = answer;
  if (index === 0)
    return 'the source gives no X-Consul-Index, so it is not a Consul-compatible API';
  if (!isLeaderKnown) return 'the source knows no leader';
  if (hidden === 'some') {
    return 'access control of the source hides some of the keys from the token: give it permission to read all keys below the prefix';
  }
  if (hidden === 'region') {
    return 'a region of the source hides some of the keys from callers outside: mirror only prefixes without its keys';
  }
  if (tree.size > 0 || memory.written.size === 0 || index > memory.index) return undefined;
  if (hidden === 'unknown') return doubtOfDeletions(answer);
  return `the source is empty, and its index went from ${memory.index} to ${index}: it is starting, or another one (-allow-empty takes it as it is)`;
}

/**
 * Returns the reason why keys that are missing from an answer must not be deleted at the target, or
 * undefined if they may be deleted.
 */
export function doubtOfDeletions({ hidden }: SourceAnswer): string | undefined {
  if (hidden === 'none') return undefined;
  return 'keys are missing at the source, which was asked without a token and denies by default: they may be there and hidden; give -from-token, or -token where the source is a datacenter';
}

/**
 * Whether the keys that an answer lacks were lost with the source's data, and not deleted. A deletion
 * raises the index of the list. That index falls again when the deletion's tombstone expires, but the
 * index of the whole store stays, and the other keys are then as the mirror has seen them.
 *
 * @param storeIndex - the index of the newest change of any key at the source.
 */
export function hasLostData(
  { index, tree }: SourceAnswer,
  { puts, storeIndex }: { readonly puts: readonly string[]; readonly storeIndex: number },
  memory: MirrorMemory,
): boolean {
  if (index > memory.index) return false;
  const isUnseen = (key: string): boolean => {
    const pair = tree.get(key);
    return pair !== undefined && markOf(pair) !== memory.written.get(key);
  };
  return storeIndex <= memory.index || puts.some(isUnseen);
}

/** The marks that keep the copies of `keys` until the source has these keys again. */
export function marksOfLost(keys: readonly string[], written: WrittenMarks): WrittenMarks {
  return new Map(keys.map((key) => [key, LOST + written.get(key)]));
}

/** The former marks of the lost keys that `isFound` accepts. */
export function marksOfFound(
  isFound: (key: string) => boolean,
  written: WrittenMarks,
): WrittenMarks {
  const found = [...written].filter(([key, mark]) => mark.startsWith(LOST) && isFound(key));
  return new Map(found.map(([key, mark]) => [key, mark.slice(LOST.length)]));
}

/**
 * Returns the index for the next blocking query: normally the one that the source answered with. If
 * that index has decreased, the source's data was replaced; the result is then 0, so that the
 * mirror starts over.
 */
export function nextIndex(answered: number, waitedOn: number): number {
  return answered < waitedOn ? 0 : answered;
}

/** The changes that make the target's keys the same as the source's. */
export interface MirrorPlan {
  readonly puts: readonly string[];
  readonly deletes: readonly string[];
  /**
   * Keys that were deleted at the source but are kept at the target, because somebody changed them
   * there after the mirror wrote them.
   */
  readonly kept: readonly string[];
  /** Keys that are kept at the target, because the source has lost them. */
  readonly lost: readonly string[];
}

/**
 * Compares source and target. A key is deleted only if the mirror wrote it and nobody has changed
 * its value since.
 */
export function planMirror(source: KeyTree, target: KeyTree, written: WrittenMarks): MirrorPlan {
  const puts = [...source].flatMap(([key, pair]) => {
    const held = target.get(key);
    return held !== undefined && markOf(held) === markOf(pair) ? [] : [key];
  });
  const gone = [...written.keys()].filter((key) => !source.has(key) && target.has(key));
  const isOurs = (key: string): boolean => {
    const held = target.get(key);
    return held !== undefined && markOf(held) === written.get(key);
  };
  const isLost = (key: string): boolean => written.get(key)?.startsWith(LOST) === true;
  return {
    puts,
    deletes: gone.filter(isOurs),
    kept: gone.filter((key) => !isOurs(key) && !isLost(key)),
    lost: gone.filter(isLost),
  };
}

/** A hash of a value and its flags. */
export function markOf({ value, flags }: Pick<ApiKvPair, 'value' | 'flags'>): string {
  return createHash('sha256').update(`${flags}\n`).update(value).digest('base64').slice(0, 16);
}
