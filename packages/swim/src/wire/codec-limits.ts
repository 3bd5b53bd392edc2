import { unknownOption } from '@konsul/runtime/internal';
import { refuseOption, SwimError } from '../errors.js';

const MEBIBYTE = 1024 * 1024;

/**
 * Limits on the memory that a peer can make this node use. The defaults for streams are
 * memberlist's own limits. Each value is an integer from 1 to its default; only
 * `packetExpandedBytesMax` may be set higher.
 */
export interface CodecLimits {
  /** Bytes of one encrypted stream message, as received. Default 20 MiB. */
  readonly sealedStreamBytesMax: number;
  /** Bytes of one stream message after decryption and decompression. Default 40 MiB. */
  readonly streamBytesMax: number;
  /**
   * Bytes of all compressed parts of one packet together, after decompression. Default 1 MiB, because a
   * single datagram should not take more memory; at most 40 MiB, as in memberlist.
   */
  readonly packetExpandedBytesMax: number;
  /**
   * Messages in one packet, including those in nested compounds. Default 1024. Not in SWIM or
   * memberlist.
   */
  readonly packetMessageCountMax: number;
  /**
   * Depth of nested compound and compress envelopes in one packet. Default 4. Not in SWIM or
   * memberlist.
   */
  readonly packetDepthMax: number;
  /** Member records in one exchange. Default 1,048,576. */
  readonly pushPullNodeCountMax: number;
  /**
   * Bytes of user state (the data of the protocol on top of SWIM) in one push-pull exchange.
   * Default 20 MiB.
   */
  readonly userStateBytesMax: number;
  /** Bytes of one user message on a stream. Default 20 MiB. */
  readonly userMessageBytesMax: number;
}

/** The limits that apply unless others are given. */
export const DEFAULT_CODEC_LIMITS: CodecLimits = {
  sealedStreamBytesMax: 20 * MEBIBYTE,
  streamBytesMax: 40 * MEBIBYTE,
  packetExpandedBytesMax: MEBIBYTE,
  packetMessageCountMax: 1024,
  packetDepthMax: 4,
  pushPullNodeCountMax: 1_048_576,
  userStateBytesMax: 20 * MEBIBYTE,
  userMessageBytesMax: 20 * MEBIBYTE,
};

const UPPER_BOUNDS: CodecLimits = {
  ...DEFAULT_CODEC_LIMITS,
  packetExpandedBytesMax: 40 * MEBIBYTE,
};

/**
 * Fills in defaults and checks every limit. @throws SwimError INVALID_CONFIG with the
 * limit that is out of bounds.
 */
export function resolveCodecLimits(limits: Partial<CodecLimits> = {}): CodecLimits {
  const resolved = { ...DEFAULT_CODEC_LIMITS, ...limits };
  for (const name of Object.keys(resolved)) {
    if (!Object.hasOwn(UPPER_BOUNDS, name))
      refuseOption(unknownOption(`limits.${name}`, Object.keys(UPPER_BOUNDS)));
  }
  for (const name of Object.keys(UPPER_BOUNDS) as (keyof CodecLimits)[]) {
    const value = resolved[name];
    const bound = UPPER_BOUNDS[name];
    if (!Number.isInteger(value) || value < 1 || value > bound) {
      throw new SwimError(
        'INVALID_CONFIG',
        `limits.${name} must be an integer of 1 to ${bound}, not ${value}`,
      );
    }
  }
  return resolved;
}
