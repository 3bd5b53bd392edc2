import {
  type Codec,
  codecOf,
  many,
  messageCodec,
  passingBytes,
} from '@konsul/rpc/protobuf/internal';
import { SECRETS_MAX } from '../core/record.js';
import { atMost, boundedCodec, reject } from './limits.js';

/** The size of an HMAC-SHA256. */
const SEAL_BYTES = 32;

/** The content of a message, with the proof that its sender is a member of the federation. */
export interface Sealed {
  readonly content: Uint8Array;
  /** One seal for each secret that the sender knows, newest first. */
  readonly seals: readonly Uint8Array[];
}

const seals = codecOf<Uint8Array>({
  encode: (seal) => seal,
  decode: (seal) => (seal.length === SEAL_BYTES ? seal : reject(`a seal of ${seal.length} bytes`)),
});

/** Encodes sealed messages. */
export const sealedCodec: Codec<Sealed> = boundedCodec(
  messageCodec<Sealed>({ content: passingBytes(1), seals: atMost(SECRETS_MAX, many(2, seals)) }),
);
