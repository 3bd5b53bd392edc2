import type { Version } from '@konsul/replicator/core';
import type { ByteString } from '../../../store/byte-string.js';
import type { Codec } from '../../../store/codec.js';
import {
  bytes,
  many,
  maybe,
  maybeNested,
  messageCodec,
  text,
  texts,
} from '../../../store/message.js';
import { ownBytesCodec } from '../../../store/own-bytes-codec.js';
import { versionFields } from './table.js';

/** A token, policy, role or intentions entry as the reporting datacenter has it. */
export interface ReportedItem {
  readonly key: ByteString;
  /** Undefined: the datacenter has no such item. */
  readonly value: Uint8Array | undefined;
  /** The sources of an intentions entry that were written by writes which the primary lacks. */
  readonly newSources: readonly string[];
  /** The item's version, if the primary has received that write. Undefined if the write was lost. */
  readonly received?: Version | undefined;
}

/** The access rules of a datacenter that holds writes which the primary never received. */
export interface RevocationReport {
  /** For each run in the datacenter's history, the last write that it has applied. */
  readonly applied: readonly Version[];
  readonly items: readonly ReportedItem[];
}

/** Codec of a {@link RevocationReport}. */
export const reportCodec: Codec<RevocationReport> = messageCodec({
  applied: many(1, messageCodec(versionFields)),
  items: many(
    2,
    messageCodec<ReportedItem>({
      key: text(1),
      value: maybe(bytes(2)),
      newSources: texts(3),
      received: maybeNested(4, messageCodec(versionFields)),
    }),
  ),
});

/** A report on its way to the primary. */
export interface RevocationCall {
  readonly from: string;
  /** The encoded {@link RevocationReport}. */
  readonly report: Uint8Array;
  /** Prove that `from` is a member of the federation, and has sent this report. */
  readonly seals: readonly Uint8Array[];
}

/** Codec of a {@link RevocationCall}. */
export const revocationCallCodec: Codec<RevocationCall> = messageCodec({
  from: text(1),
  report: bytes(2),
  seals: many(3, ownBytesCodec),
});
