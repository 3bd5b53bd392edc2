import { digestOf } from '@konsul/replicator/core/internal';
import type { ByteString } from '../../../store/byte-string.js';
import { type Change, changeKey, type Stamp } from './table.js';

/** The number of changes that are kept for each entry. */
export const SLOT_COUNT = 10;

/** The size of the largest value that the history keeps or shows. */
export const VALUE_BYTES_MAX = 1_048_576;

/** One state of an entry. */
export interface Revision {
  readonly number: number;
  /**
   * Whether the entry existed in this revision. `unknown` means that the value is not available: it
   * was too large, or an unrecorded change replaced it.
   */
  readonly state: 'present' | 'absent' | 'unknown';
  /** Empty unless the state is `present`. */
  readonly value: Uint8Array;
  /**
   * The time and the author of the write that made this revision. Undefined if they were not
   * recorded.
   */
  readonly stamp: Stamp | undefined;
}

const NO_BYTES = new Uint8Array(0);

/**
 * Computes a fingerprint that distinguishes the values of an entry. For a large value, only its
 * beginning and its length are hashed.
 */
export function fingerprintOf(value: Uint8Array | undefined): string {
  if (value === undefined) return '';
  const version = { run: '', index: value.length };
  const { high, low } = digestOf({ key: '', version, value: value.subarray(0, VALUE_BYTES_MAX) });
  return `${high}/${low}`;
}

/**
 * Returns the changes of one entry, oldest first. It looks up each slot instead of scanning the
 * entry's prefix. A scan would also visit other entries whose keys are this key followed by NUL,
 * and a writer can create any number of those.
 */
export function changesOfEntry(
  rows: { get(key: ByteString): Change | undefined },
  key: ByteString,
): readonly Change[] {
  return Array.from({ length: SLOT_COUNT }, (_, slot) => rows.get(changeKey({ key, slot })) ?? [])
    .flat()
    .sort((one, other) => one.revision - other.revision);
}

/**
 * Returns the number of an entry's current revision. If the current value does not match the last
 * recorded change, it counts as one more revision. This happens if the value predates the history,
 * or was written while the history was off.
 */
export function presentNumber(changes: readonly Change[], value: Uint8Array | undefined): number {
  const { revision = 0, fingerprint = '' } = changes.at(-1) ?? {};
  return fingerprint === fingerprintOf(value) ? revision : revision + 1;
}

/** The known revisions of an entry, newest first. The first one is the present state. */
export function revisionsOf(
  changes: readonly Change[],
  value: Uint8Array | undefined,
): readonly Revision[] {
  const present = presentNumber(changes, value);
  const numbers = new Set([
    present,
    ...changes.flatMap(({ revision }) => [revision, revision - 1]),
  ]);
  const changeTo = (number: number): Change | undefined =>
    changes.find(({ revision }) => revision === number);
  return [...numbers]
    .sort((one, other) => other - one)
    .map((number) => {
      const change = changeTo(number);
      const content = number === present ? contentOf(value) : replacedBy(changeTo(number + 1));
      return {
        number,
        ...content,
        stamp: change?.isStamped === true ? stampOf(change) : undefined,
      };
    });
}

type Content = Pick<Revision, 'state' | 'value'>;

const UNKNOWN: Content = { state: 'unknown', value: NO_BYTES };

function contentOf(value: Uint8Array | undefined): Content {
  if (value === undefined) return { state: 'absent', value: NO_BYTES };
  return value.length > VALUE_BYTES_MAX ? UNKNOWN : { state: 'present', value };
}

function replacedBy(change: Change | undefined): Content {
  if (change === undefined || change.isValueLost) return UNKNOWN;
  return contentOf(change.wasAbsent ? undefined : change.replaced);
}

/** Copies only the fields of a {@link Stamp} from a larger record. */
export function stampOf({ timeMs, accessorId, datacenter, rolloutId }: Stamp): Stamp {
  return { timeMs, accessorId, datacenter, rolloutId };
}

/** The slot for an entry's next change: a free one, or else that of its oldest change. */
export function nextSlot(changes: readonly Change[]): number {
  for (let slot = 0; slot < SLOT_COUNT; slot += 1) {
    if (!changes.some((change) => change.slot === slot)) return slot;
  }
  return changes[0]?.slot ?? 0;
}
