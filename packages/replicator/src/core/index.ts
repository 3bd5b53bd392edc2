// The pure part of the package: the reducer for a replicated state, and the core that runs on its
// leader.

export type { Claim } from './claim.js';
export type { ReplicatorConfig } from './config.js';
export { defaultReplicatorConfig } from './config.js';
export type { ReplicatorCoreOptions, ReplicatorStore } from './core-parts.js';
export type { Digest } from './digest.js';
export type { UnheldWrites } from './durability.js';
export type { ElectionStatus, VoterStatus } from './election/election-status.js';
export type { LinkReport, VoterPair } from './election/voter-links.js';
export type { VoterLog, VoterState } from './election/voter-state.js';
export type { Run, RunHistory } from './history.js';
export type { Home, HomeSource } from './home.js';
export type { Item, ItemHead, ItemKind, ItemReader } from './item.js';
export { ItemIndex } from './item-index.js';
export type {
  Answer,
  AnswerContent,
  Ask,
  Beat,
  ElectionOffer,
  GroupMessages,
  Join,
  Joined,
  NodeDigests,
  Proof,
  Prove,
  Pull,
  PullQuery,
  RequestMessage,
  ResponseMessage,
  Stranger,
} from './messages.js';
export type { ElectionGroup, FederationRecord } from './record.js';
export { ReplicatorCore } from './replicator-core.js';
export type {
  AnswerLimit,
  CommitResult,
  ReplicatorEffect,
  ReplicatorInput,
  ReplicatorReport,
} from './replicator-io.js';
export type { ReplicatorStatus, TransferStatus } from './replicator-status.js';
export { concernsElections } from './role/electing.js';
export { reduceRole } from './role/reduce-role.js';
export type { RoleContext, RoleOutcome, SetAside, SetAsideReason } from './role-change.js';
export type {
  ElectionAction,
  Expectation,
  GlobalWrite,
  RoleAction,
  RoleCommand,
  RoleRefusal,
  TakeOver,
  WriteOperation,
} from './role-command.js';
export type {
  CatchUp,
  Closed,
  ClosedReason,
  Freeze,
  Heard,
  Patience,
  Removal,
  RoleState,
} from './role-state.js';
export { emptyRoleState } from './role-state.js';
export type { Position, RunId, Version } from './version.js';
export type { DifferenceSize } from './whole-limit.js';
