import {
  type Codec,
  count,
  flag,
  isMalformed,
  maybe,
  maybeNested,
  messageCodec,
  passingBytes,
  small,
} from '@konsul/rpc/protobuf/internal';
import { boundedCodec, shortText } from './limits.js';

/** Asks for bytes of an answer that its source keeps. */
export interface RangeRequest {
  readonly id: string;
  readonly offset: number;
  readonly length: number;
}

/** Some bytes of a sealed answer. */
export interface Range {
  readonly id: string;
  readonly totalBytes: number;
  readonly data: Uint8Array;
}

/** See `Trailer` in `proto/replication.proto`. */
export interface Trailer {
  readonly membersDigest?: string | undefined;
  readonly isShortened?: boolean | undefined;
  readonly burstBytes?: number | undefined;
  readonly isNear?: boolean | undefined;
  readonly wanted?: RangeRequest | undefined;
  readonly range?: Range | undefined;
  readonly laterBytes?: number | undefined;
  readonly isJoinRefused?: boolean | undefined;
}

const requests = messageCodec<RangeRequest>({
  id: shortText(1),
  offset: small(2),
  length: small(3),
});
const ranges = messageCodec<Range>({
  id: shortText(1),
  totalBytes: small(2),
  data: passingBytes(3),
});

export const trailerCodec: Codec<Trailer> = boundedCodec(
  messageCodec<Trailer>({
    membersDigest: maybe(shortText(3)),
    isShortened: maybe(flag(4)),
    burstBytes: maybe(small(5)),
    isNear: maybe(flag(6)),
    wanted: maybe(maybeNested(7, requests)),
    range: maybe(maybeNested(8, ranges)),
    laterBytes: maybe(count(9)),
    isJoinRefused: maybe(flag(10)),
  }),
);

/** Appends a trailer to a sealed message. Readers of `Sealed` skip its fields. */
export function withTrailer(sealed: Uint8Array, trailer: Trailer): Uint8Array {
  const end = trailerCodec.encode(trailer);
  if (end.length === 0) return sealed;
  const bytes = new Uint8Array(sealed.length + end.length);
  bytes.set(sealed);
  bytes.set(end, sealed.length);
  return bytes;
}

/** A trailer that cannot be read counts as none. */
export function trailerOf(bytes: Uint8Array): Trailer {
  const trailer = trailerCodec.decode(bytes);
  return isMalformed(trailer) ? {} : trailer;
}
