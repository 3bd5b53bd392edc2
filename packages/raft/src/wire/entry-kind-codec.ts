import type { EntryKind } from '../core/entry.js';

/**
 * The number of each kind of entry, in messages and on disk. A number is never reused for another
 * kind.
 */
const entryKindCodes: Readonly<Record<EntryKind, number>> = {
  command: 1,
  configuration: 2,
  'no-op': 3,
  restore: 4,
};

/**
 * Returns the numeric code of an entry kind. Nearly all entries are commands, so that kind skips
 * the table lookup.
 */
export function entryKindCode(kind: EntryKind): number {
  return kind === 'command' ? 1 : entryKindCodes[kind];
}

/** Returns the entry kind for a numeric code; undefined for an unknown code. */
export function entryKindOf(code: number): EntryKind | undefined {
  return kindsByCode[code];
}

const kindsByCode: readonly (EntryKind | undefined)[] = [
  undefined,
  'command',
  'configuration',
  'no-op',
  'restore',
];
