import { type ByteString, tableKey } from '../../../store/byte-string.js';
import type { Codec } from '../../../store/codec.js';
import type { Indexed } from '../../../store/indexed.js';
import { count, type Fields, flag, messageCodec, nested, text } from '../../../store/message.js';
import { ownBytesCodec } from '../../../store/own-bytes-codec.js';
import { defineTable, type Table } from '../../../store/table.js';

/** The log format that introduced the history. */
export const HISTORY_FORMAT = 3;

/** The key prefix of recorded changes, which are global data themselves. */
export const CHANGE_PREFIX: ByteString = 'history/';

/** The key of the {@link HistoryHead}. */
export const HEAD_KEY: ByteString = 'history-head/';

/** The origin and time of a write. */
export interface Stamp {
  /** Milliseconds since 1970 by the clock of the primary's leader. */
  readonly timeMs: number;
  /** The accessor of the writer's token; empty: the write had no known token. */
  readonly accessorId: string;
  /** The datacenter that the write came from. */
  readonly datacenter: string;
  /** The rollout that made the write; empty: none. */
  readonly rolloutId: string;
}

/**
 * The time and the author of the latest write. The primary's leader adds this item to each write,
 * because the state machine knows neither the time nor the caller. The history is on as long as the
 * item exists, even after the primary changes.
 */
export interface HistoryHead extends Stamp {
  /** The size limit of all recorded changes together. */
  readonly bytesMax: number;
}

/**
 * One change of a global entry. It stores the old value rather than the new one. The current value
 * is therefore never stored twice, and the first change preserves the value from before the history
 * began.
 */
export interface Change extends Stamp {
  readonly key: ByteString;
  /**
   * The slot that stores this change. Each entry reuses a few slots for its changes, so that a
   * frequently written entry leaves no tombstones.
   */
  readonly slot: number;
  /** The number of the revision that the change made. The replaced one has the number before it. */
  readonly revision: number;
  /**
   * The name of the policy or role, so that its history can be found by name after it was deleted.
   * Empty for other entries.
   */
  readonly name: string;
  /**
   * Whether the time and the author are those of this change. False for a change made by a lock
   * operation: its record has the time and the author of an earlier write.
   */
  readonly isStamped: boolean;
  /** The fingerprint of the new value. It shows whether an unrecorded change has followed. */
  readonly fingerprint: string;
  /** Whether the entry did not exist before. */
  readonly wasAbsent: boolean;
  /**
   * Whether the replaced value was left out, because it was too large or the history had no space.
   */
  readonly isValueLost: boolean;
  readonly replaced: Uint8Array;
}

const indexes: Fields<Indexed> = { createIndex: count(14), modifyIndex: count(15) };

/** The fields of a {@link Stamp}, numbered 1 to 4. */
export const stampFields: Fields<Stamp> = {
  timeMs: count(1),
  accessorId: text(2),
  datacenter: text(3),
  rolloutId: text(4),
};

const headFields: Fields<HistoryHead> = { ...stampFields, bytesMax: count(5) };

const changeFields: Fields<Change> = {
  ...stampFields,
  key: text(5),
  slot: count(6),
  revision: count(7),
  name: text(8),
  isStamped: flag(9),
  fingerprint: text(10),
  wasAbsent: flag(11),
  isValueLost: flag(12),
  replaced: nested(13, ownBytesCodec),
};

/** Codec of a {@link HistoryHead}. */
export const headCodec: Codec<HistoryHead> = messageCodec(headFields);

/** Codec of a {@link Change}. */
export const changeCodec: Codec<Change> = messageCodec(changeFields);

/**
 * The key prefix of an entry's changes. It also matches the changes of other entries whose keys are
 * `key` followed by NUL.
 */
export function changesPrefix(key: ByteString): ByteString {
  return `${CHANGE_PREFIX}${key}\0`;
}

/** The key of a change as a global item. */
export function changeKey({ key, slot }: Pick<Change, 'key' | 'slot'>): ByteString {
  return `${changesPrefix(key)}${slot}`;
}

function ageKey(change: Change): ByteString {
  const sortable = (number: number): string => String(number).padStart(16, '0');
  return sortable(change.timeMs) + sortable(change.revision) + changeKey(change);
}

/** The table of recorded changes. It is indexed by entry, by age, and by name and then age. */
export const changeTable: Table<Change & Indexed, 'age' | 'name'> = defineTable({
  name: 'globalChanges',
  number: 70,
  record: messageCodec<Change & Indexed>({ ...changeFields, ...indexes }),
  key: (change) => changeKey(change),
  keys: {
    age: ageKey,
    name: (change) => (change.name === '' ? undefined : tableKey(change.name) + ageKey(change)),
  },
});

/** Stores the {@link HistoryHead}. It has one row while the history is on, and none otherwise. */
export const headTable: Table<HistoryHead & Indexed> = defineTable({
  name: 'globalHistoryHead',
  number: 71,
  isIndexed: false,
  record: messageCodec<HistoryHead & Indexed>({ ...headFields, ...indexes }),
  key: () => HEAD_KEY,
  keys: {},
});

/** The sum of {@link sizeOf} over all changes. Each datacenter computes the sum locally. */
export const historySizeTable: Table<{ readonly bytes: number }> = defineTable({
  name: 'globalHistorySize',
  number: 72,
  isIndexed: false,
  record: messageCodec({ bytes: count(1) }),
  key: () => '',
  keys: {},
});

/** The fixed overhead that each change counts for its stamp, its version and its index entries. */
const OVERHEAD_BYTES = 512;

/** The bytes that a change counts towards the size of the history. */
export function sizeOf({ key, replaced }: Pick<Change, 'key' | 'replaced'>): number {
  return OVERHEAD_BYTES + key.length + replaced.length;
}
