import type { EventNames } from '@konsul/runtime/internal';
import type { FederationRecord, SetAside } from './core/index.js';

/** The events of a replicator. */
export type ReplicatorEvents = {
  /**
   * The primary or the members have changed. The argument is undefined if this datacenter has left
   * the federation.
   */
  'record-changed': readonly [FederationRecord | undefined];
  /** The digests have shown that this datacenter has the same data as its source. */
  proven: readonly [{ readonly source: string }];
  /** The digests differ although no change is missing, so all data is being compared. */
  differs: readonly [{ readonly source: string }];
  /**
   * This datacenter has copied an item that it cannot use, because of `reason`. The item is stored
   * unchanged.
   */
  unreadable: readonly [{ readonly key: string; readonly kind: number; readonly reason: string }];
  /**
   * Replication has removed items from this datacenter, although no record shows that anybody
   * deleted them. The store lists them for operators.
   */
  'set-aside': readonly [readonly SetAside[]];
};

export const REPLICATOR_EVENT_NAMES: EventNames<ReplicatorEvents> = {
  'record-changed': true,
  proven: true,
  differs: true,
  unreadable: true,
  'set-aside': true,
};
