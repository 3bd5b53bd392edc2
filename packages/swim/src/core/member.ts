import { utf8Length } from '@konsul/runtime/core/internal';
import type { AddressBytes, VersionVector, WireMemberState } from './messages.js';

/** Our belief about the state of a member. */
export type MemberState = WireMemberState;

/**
 * An immutable view of a member at one instant; a change makes a new object. The table shares this
 * object, so do not write to it or its byte arrays.
 */
export interface Member {
  readonly name: string;
  /** The address as announced: 4 or 16 bytes. */
  readonly address: AddressBytes;
  /** `address` in text form. */
  readonly host: string;
  /** The port for datagrams and for streams. */
  readonly port: number;
  /**
   * Metadata set by the host or by the protocol on top of SWIM, at most 512
   * bytes.
   */
  readonly meta: Uint8Array;
  readonly state: MemberState;
  /**
   * The member's own counter. An announcement with a higher one replaces all earlier messages about the
   * member; only the member itself raises it.
   */
  readonly incarnation: number;
  /** Six version bytes. */
  readonly versions: VersionVector;
  /** When the member entered `state`, on the core's clock. */
  readonly stateChangedAtMs: number;
}

/** Whether a member in this state counts as present. */
export function isLive(state: MemberState): boolean {
  return state === 'alive' || state === 'suspect';
}

/** Longest name of a member in bytes of UTF-8, so that every message about a member fits into a packet. */
export const NAME_BYTES_MAX = 255;

/** Whether a member may have this name: 1 to {@link NAME_BYTES_MAX} bytes of UTF-8. */
export function isMemberName(name: string): boolean {
  return name !== '' && name.length <= NAME_BYTES_MAX && utf8Length(name) <= NAME_BYTES_MAX;
}
