import type { EventSource, Logger } from '@konsul/runtime';
import type { RingKey } from './core/key-hash.js';
import type { SerfMember } from './core/member.js';
import type { Tags } from './core/messages.js';
import type { Placement } from './core/placement.js';

/** The options of a hash ring. All members must use the same ones, or they name different owners. */
export interface HashRingOptions {
  /** Only members that have all these tags, with exactly these values, own keys. Default: all members. */
  readonly tags?: Tags;
  /**
   * The tag with a member's weight, a decimal number below 10^9. A member with `2` owns twice as many
   * keys as one with `1`, and one with `0` owns none. A missing or unreadable weight counts as 1.
   * Default `weight`.
   */
  readonly weightTag?: string;
  /** The number of distinct owners of each key, 1 to 1,024. Default 1. */
  readonly replicas?: number;
  /** Gets unreadable weights, and the errors of listeners. Default: the standard error. */
  readonly logger?: Logger;
}

/** A move of ownership. It describes one instant, and stays valid while the ring changes further. */
export interface OwnersChange {
  readonly before: Placement<SerfMember>;
  readonly after: Placement<SerfMember>;
  /** The members that entered or left the ring, or changed their weight. */
  readonly changed: readonly SerfMember[];
  /** Those of the keys that this member owned before the change, and does not own after it. */
  lost<Key extends RingKey>(keys: Iterable<Key>): Key[];
  /** Those of the keys that this member owns after the change, and did not own before it. */
  gained<Key extends RingKey>(keys: Iterable<Key>): Key[];
}

/** The events of a {@link HashRing}. */
export type HashRingEvents = {
  /** Keys have other owners. The ring already answers with the new ones. */
  'owners-changed': [change: OwnersChange];
};

/**
 * Names the owners of keys among the living members of a pool. Members that see the same members name
 * the same owners. During a partition each side names owners of its own, so an owner holds no lock.
 *
 * @remarks The methods throw SerfError INVALID_ARGUMENT for a key that is neither a text nor bytes.
 */
export interface HashRing extends EventSource<HashRingEvents>, AsyncDisposable {
  /** The first owner of a key; undefined if no member is selected, as before the member has started. */
  owner(key: RingKey): SerfMember | undefined;
  /** The distinct owners of a key, the first one first. `count` is `replicas` by default. */
  owners(key: RingKey, count?: number): readonly SerfMember[];
  /** Whether this member is among the `replicas` owners of a key. */
  isOwner(key: RingKey): boolean;
  /** The members that own keys, ordered by name. */
  members(): readonly SerfMember[];
  /** Stops following the pool. The ring keeps its last members. */
  close(): void;
}
