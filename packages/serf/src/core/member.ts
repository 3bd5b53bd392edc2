import type { Endpoint } from '@konsul/runtime/core';
import type { AddressBytes, VersionRange } from '@konsul/swim/core';
import type { Tags } from './messages.js';

/**
 * The status of a member. `leaving`: it has announced its leave. `left`: it is gone after
 * announcing its leave. `failed`: it is gone without an announcement.
 */
export type SerfMemberStatus = 'alive' | 'leaving' | 'left' | 'failed';

/** An immutable view of a member at one instant. Do not write to its byte arrays. */
export interface SerfMember {
  readonly name: string;
  /** The member's address for gossip. It has the name too, for transports that find peers by name. */
  readonly endpoint: Endpoint;
  /** The host of `endpoint` as announced: 4 or 16 bytes. */
  readonly addressBytes: AddressBytes;
  readonly tags: Tags;
  readonly status: SerfMemberStatus;
  /** Lamport time of the latest join or leave intent about the member; 0 before the first. */
  readonly statusTime: number;
  /** Versions of memberlist's protocol. */
  readonly gossipVersions: VersionRange;
  /** Versions of Serf's protocol. */
  readonly serfVersions: VersionRange;
}
