// The API for all users: a Raft server, and the parts that it is built from.
export type { RaftConfig, RaftConfigOptions, ReloadableRaftConfig } from './config.js';
export type { Role } from './core/effect.js';
// For authors of transports and stores, who can test them with `@konsul/raft/testing`.
export type { Entry, HardState, SnapshotMetadata } from './core/entry.js';
export type { Configuration, ServerAddress } from './core/membership.js';
export type { MembershipChange } from './core/membership-change.js';
export type { RaftMessage, SnapshotOffer } from './core/message.js';
export type { RaftErrorCode, RaftErrorDetails, RaftErrorReason } from './errors.js';
export { isRaftError, RaftError } from './errors.js';
export type { RaftEvents } from './events.js';
// Founding a group once, and replacing servers that have lost their disks.
export type { FormGroupOptions, GroupFormation } from './founding/form-group.js';
export { formGroup } from './founding/form-group.js';
export type { ServerReport } from './founding/founding-rules.js';
export type { ServerIdOptions } from './founding/server-id.js';
export { loadServerId } from './founding/server-id.js';
export type { BackupMetadata, RaftBackup } from './node/backup.js';
export { createRaft } from './node/create-raft.js';
export type { FoundingConfiguration } from './node/membership-request.js';
// Connections between servers.
export type { MemoryRaftNetwork } from './node/memory-transport.js';
export { createMemoryRaftNetwork } from './node/memory-transport.js';
export type { ObserveOptions, RaftEvent, RaftObserver } from './node/observer.js';
export type {
  CallOptions,
  ChangeMembershipOptions,
  PeerSummary,
  Raft,
  RaftNodeStatus,
  RaftOptions,
  RaftServer,
  ReadConsistency,
  ReadOptions,
} from './node/raft.js';
export type {
  IncomingSnapshot,
  LogIdentity,
  RaftTransport,
  RaftTransportHandlers,
  SendSnapshotOptions,
} from './node/raft-transport.js';
// Recovery after the loss of a quorum.
export type { ClusterRecovery, RecoverClusterOptions } from './node/recover-cluster.js';
export { recoverCluster } from './node/recover-cluster.js';
export type { RetryOptions } from './node/retry-on-leader-change.js';
export { retryOnLeaderChange } from './node/retry-on-leader-change.js';
export type {
  CommandEntry,
  StateMachine,
  StateMachineSnapshot,
  StateMachineStart,
} from './node/state-machine.js';
export type {
  RaftTransportHost,
  StreamRaftHostOptions,
  StreamRaftTransportOptions,
} from './node/stream-transport.js';
export { createStreamRaftHost, createStreamRaftTransport } from './node/stream-transport.js';
// Exactly-once commands.
export type { SessionClient, SessionClientOptions } from './session/session-client.js';
export { createSessionClient } from './session/session-client.js';
export type { SessionCommand } from './session/session-command.js';
export { encodeSessionCommand } from './session/session-command.js';
export type { SessionChanges, SessionRecord, SessionStore } from './session/session-store.js';
export type { ResultCodec, SessionBounds } from './session/session-table.js';
export type { SessionOptions, SessionResult } from './session/with-sessions.js';
export { withSessions } from './session/with-sessions.js';
// Stores for the Raft log and for snapshots, on disk or in memory.
export type { FileSnapshotStoreOptions } from './storage/file-snapshot-store.js';
export { createFileSnapshotStore } from './storage/file-snapshot-store.js';
export { createMemoryLogStore } from './storage/memory-log-store.js';
export { createMemorySnapshotStore } from './storage/memory-snapshot-store.js';
export type {
  KnownLogs,
  LogBatch,
  LogPosition,
  LogRange,
  LogState,
  LogStore,
  RepairReport,
  SnapshotDescription,
  SnapshotReader,
  SnapshotSink,
  SnapshotStore,
  StoredSnapshot,
} from './storage/raft-storage.js';
export type { WalLogStoreOptions } from './storage/wal/wal-log-store.js';
export { createWalLogStore } from './storage/wal/wal-log-store.js';
