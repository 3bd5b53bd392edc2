import type { CopyState } from '@konsul/client/api';
import { type ByteString, tableKey } from '../../../store/byte-string.js';
import type { Codec } from '../../../store/codec.js';
import type { Indexed } from '../../../store/indexed.js';
import {
  byteString,
  bytes,
  count,
  type Field,
  type Fields,
  flag,
  maybeNested,
  messageCodec,
  text,
  wide,
} from '../../../store/message.js';
import { defineTable, type Table } from '../../../store/table.js';
import type { KvWrite } from '../kv/pairs.js';

/** The log format of the commands of mirrors. Sources write none. */
export const MIRROR_FORMAT = 9;
/** The log format of a mirror that adopts folders. */
export const ADOPTION_FORMAT = 10;

/** An order to copy a folder of keys from other datacenters. */
export interface MirrorDefinition {
  readonly id: string;
  /** A datacenter, or a pattern in which `*` stands for any characters. */
  readonly from: string;
  /** The folder at the sources. It ends in `/`. */
  readonly prefix: ByteString;
  /** The folder here, which may contain `{datacenter}`. It ends in `/`. */
  readonly to: ByteString;
  /** The secret with which the sources are read. No answer shows it. */
  readonly token: string;
  /** The quota of each copy. */
  readonly bytesMax: number;
}

export type Mirror = MirrorDefinition & Indexed;

/** A moment in the history of a source. */
export interface Position {
  readonly clusterId: string;
  /** The index of its last applied log entry. */
  readonly index: number;
}

export type Content = Pick<KvWrite, 'value' | 'flags'>;

/** The part of a copy that changes. */
export interface CopyProgress {
  /** The log index of the last commit. A commit that expects another one changes nothing. */
  readonly revision: number;
  readonly state: Exclude<CopyState, 'blocked'>;
  /** Whether only some pieces of an answer are committed, so that the source may never have had these keys. */
  readonly isPartial: boolean;
  /**
   * Whether this datacenter was restored since the source has last confirmed the copy. Snapshots of 0.9
   * lack this field, so no reducer may decide by it.
   */
  readonly isFromBackup: boolean;
  /** The source's index up to which the copy has all changes; 0 asks for all keys. */
  readonly since: number;
  /** The source as the copy has last followed it. */
  readonly source: Position | undefined;
  /** A cluster that has answered in the source's place. While it is set, no key is deleted. */
  readonly successor: Position | undefined;
  /** The source's key that is named like the prefix. The status key has its place here. */
  readonly folder: Content | undefined;
}

/** The keys that one mirror holds of one source. */
export interface Copy extends CopyProgress {
  /** The folder of the keys, and the name of the status key. Invariant: no two overlap. */
  readonly key: ByteString;
  readonly id: string;
  readonly mirrorId: string;
  readonly datacenter: string;
  readonly prefix: ByteString;
  readonly createdAtWallMs: number;
  /** The source has had exactly these keys at this time or later; 0 before the first answer. */
  readonly confirmedAtWallMs: number;
}

export const definitionFields: Fields<MirrorDefinition> = {
  id: text(1),
  from: text(2),
  prefix: byteString(3),
  to: byteString(4),
  token: text(5),
  bytesMax: count(6),
};

const positionCodec = messageCodec<Position>({ clusterId: text(1), index: count(2) });

export const copyCodec: Codec<Copy> = messageCodec<Copy>({
  key: byteString(1),
  id: text(2),
  mirrorId: text(3),
  datacenter: text(4),
  prefix: byteString(5),
  createdAtWallMs: count(6),
  confirmedAtWallMs: count(7),
  revision: count(8),
  state: text(9) as Field<Copy['state']>,
  isPartial: flag(10),
  since: count(11),
  source: maybeNested(12, positionCodec),
  successor: maybeNested(13, positionCodec),
  folder: maybeNested(14, messageCodec<Content>({ value: bytes(1), flags: wide(2, 3) })),
  isFromBackup: flag(15),
});

/** Mirrors by their ids. */
export const mirrorTable: Table<Mirror> = defineTable({
  name: 'mirrors',
  number: 150,
  isIndexed: false,
  record: messageCodec({ ...definitionFields, createIndex: count(14), modifyIndex: count(15) }),
  key: ({ id }) => tableKey(id),
  keys: {},
});

/** The mirrors that adopt folders. */
export const adoptingTable: Table<Pick<Mirror, 'id'>> = defineTable({
  name: 'adoptingMirrors',
  number: 152,
  isIndexed: false,
  record: messageCodec({ id: text(1) }),
  key: ({ id }) => tableKey(id),
  keys: {},
});

/** Copies by their folders, and by mirror and source. */
export const copyTable: Table<Copy, 'mirror'> = defineTable({
  name: 'mirrorCopies',
  number: 151,
  isIndexed: false,
  indexFields: ['revision'],
  record: copyCodec,
  key: 'key',
  keys: { mirror: ({ mirrorId, datacenter }) => tableKey(mirrorId, datacenter) },
});
