import type { RejectReason } from '../core/codec.js';
import { MESSAGE_TYPE } from './message-types.js';
import { sameBytes } from './recurring-bytes.js';

/** Longest label, in bytes of UTF-8. */
export const LABEL_BYTES_MAX = 255;

/** The type byte and the length byte before the label. */
export const LABEL_HEADER_BYTES = 2;

/** The bytes before the envelopes: the label with its header, or nothing for an empty label. */
export function labelPrefix(label: Uint8Array): Uint8Array {
  return label.length === 0
    ? new Uint8Array(0)
    : Uint8Array.of(MESSAGE_TYPE.label, label.length, ...label);
}

/** The expected label at the start of a packet or stream. */
export interface LabelExpectation {
  /** The label that a peer must have; empty for none. */
  readonly label: Uint8Array;
  /**
   * True if another program has already removed the label from incoming data. Data that still have
   * a label are then rejected.
   */
  readonly isStripped: boolean;
}

/**
 * The length of an accepted label prefix, or the reason to reject it. With `truncated`, the rest of
 * the label may still arrive.
 */
export type LabelCheck =
  number | Extract<RejectReason, 'truncated' | 'malformed' | 'label-mismatch'>;

/**
 * Checks the label at the start of `bytes`, which must not be empty.
 *
 * @remarks The label prevents two clusters from being joined by mistake. It is not a secret.
 */
export function checkLabel(bytes: Uint8Array, expectation: LabelExpectation): LabelCheck {
  const { label, isStripped } = expectation;
  if (bytes[0] !== MESSAGE_TYPE.label) {
    return isStripped || label.length === 0 ? 0 : 'label-mismatch';
  }
  const length = bytes[1];
  if (length === undefined) return 'truncated';
  if (length === 0) return 'malformed';
  const end = LABEL_HEADER_BYTES + length;
  if (bytes.length < end) return 'truncated';
  if (isStripped || length !== label.length) return 'label-mismatch';
  const received = { bytes, start: LABEL_HEADER_BYTES };
  return sameBytes(received, { bytes: label, start: 0 }, length) ? end : 'label-mismatch';
}
