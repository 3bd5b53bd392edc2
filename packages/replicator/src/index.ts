// Exports for programs that replicate global data between datacenters.

export type { Malformed } from '@konsul/rpc/protobuf';
export type { ReplicatorConfig } from './core/config.js';
export type { Item, ItemReader } from './core/item.js';
export type { Message } from './core/messages.js';
export type { FederationRecord } from './core/record.js';
export type { CommitResult } from './core/replicator-io.js';
export type { ReplicatorStatus } from './core/replicator-status.js';
export { reduceRole } from './core/role/reduce-role.js';
export type { SetAside } from './core/role-change.js';
export type { RoleAction, RoleCommand, RoleRefusal, WriteOperation } from './core/role-command.js';
export type { RoleState } from './core/role-state.js';
export type { Reader } from './core/secrecy.js';
export type { Version } from './core/version.js';
export type { DifferenceSize } from './core/whole-limit.js';
export type { ReplicatorErrorCode } from './errors.js';
export { isReplicatorError, ReplicatorError } from './errors.js';
export type { ReplicatorEvents } from './events.js';
export type {
  GroupReplicator,
  GroupReplicatorOptions,
  ReplicatorGroup,
  ReplicatorServer,
} from './group-replicator.js';
export { createGroupReplicator } from './node/group-replicator.js';
export { readLetter, writeLetter } from './node/letters.js';
export type { StoreEntry, StoreMachine } from './node/logged-state.js';
export type { Handler } from './node/memory-peers.js';
export { MemoryPeers } from './node/memory-peers.js';
export { MemoryStore } from './node/memory-store.js';
export type { JoinPreview, KeyList } from './node/preview.js';
export { ReplicatedStore } from './node/replicated-store.js';
export { createReplicator } from './node/replicator.js';
export type { Route } from './node/seal.js';
export type { StoreView } from './node/store-view.js';
export type {
  ElectionOptions,
  PacingReplicator,
  Replicator,
  ReplicatorOptions,
} from './replicator.js';
export type {
  ElectionHost,
  ElectionPart,
  Peers,
  ReplicationSource,
  ReplicationTarget,
} from './store.js';
