import type { ByteString } from '../../../store/byte-string.js';
import type { Codec } from '../../../store/codec.js';
import {
  byteString,
  bytes,
  count,
  flag,
  listCodec,
  maybeNested,
  messageCodec,
  text,
  wide,
} from '../../../store/message.js';
import type { KeyChange } from './commands.js';
import type { Position } from './table.js';

/** Checksums are sums of hashes, modulo this number. Datacenters of all releases must agree on it. */
export const CHECKSUM_MODULUS: number = 2 ** 48;

/** Asks a source for the changes below a prefix. */
export interface ChangesRequest {
  readonly prefix: ByteString;
  /** The source's index up to which the caller has all changes; 0 asks for all keys. */
  readonly since: number;
  /** The number of keys at that index. A blocking query waits while it and the keys are the same. */
  readonly keyCount: number;
  /** If the keys take more, the answer has only its summary. */
  readonly bytesMax: number;
}

/** Describes all keys below the prefix, in the state from which the changes come. */
export interface PrefixSummary extends Position {
  readonly keyCount: number;
  /** Counted like a quota. */
  readonly bytes: number;
  readonly checksum: number;
  /** The index of the backup that the source was restored from; 0 if there is none. */
  readonly backupIndex: number;
}

export interface SourceChange extends KeyChange {
  /** A deletion of every key that begins with the name, except those that the answer has. */
  readonly isTree: boolean;
  /** Whether the key is a folder in a copy at the source. Only such a key can close a loop. */
  readonly isCopiedFolder: boolean;
  /** Whether the source may not have written the value since its restore. */
  readonly isFromBackup: boolean;
}

/** The first item of an answer is the summary, and each further one a change. */
export interface ChangesItem {
  readonly summary?: PrefixSummary | undefined;
  readonly change?: SourceChange | undefined;
}

export const changesRequestCodec: Codec<ChangesRequest> = messageCodec({
  prefix: byteString(1),
  since: count(2),
  keyCount: count(3),
  bytesMax: count(4),
});

const summaryCodec = messageCodec<PrefixSummary>({
  clusterId: text(1),
  index: count(2),
  keyCount: count(3),
  bytes: count(4),
  checksum: count(5),
  backupIndex: count(6),
});

const changeCodec = messageCodec<SourceChange>({
  name: byteString(1),
  value: bytes(2),
  flags: wide(3, 4),
  isDeleted: flag(5),
  isTree: flag(6),
  isCopiedFolder: flag(7),
  isFromBackup: flag(8),
});

export const changesCodec: Codec<readonly ChangesItem[]> = listCodec(
  messageCodec<ChangesItem>({
    summary: maybeNested(1, summaryCodec),
    change: maybeNested(2, changeCodec),
  }),
);
