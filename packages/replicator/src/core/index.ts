// The pure part of the package: the reducer for a replicated state, and the core that runs on its
// leader.

export type { AnswerTerms, CommittedData } from './answer-pull.js';
export { answerPull } from './answer-pull.js';
export { usuallyUnbatched } from './batching.js';
export type { Claim } from './claim.js';
export { claimOf, compareClaims, isSameClaim } from './claim.js';
export type { ReplicatorConfig } from './config.js';
export { defaultReplicatorConfig } from './config.js';
export type { ReplicatorCoreOptions, ReplicatorStore } from './core-parts.js';
export { drawId, drawSecret } from './core-parts.js';
export type { Digest } from './digest.js';
export { digestOf } from './digest.js';
export type { UnheldWrites } from './durability.js';
export type { ElectionStatus, VoterStatus } from './election/election-status.js';
export { VOTERS_MIN } from './election/plan-voters.js';
export type { LinkReport, VoterPair } from './election/voter-links.js';
export type { VoterLog, VoterState } from './election/voter-state.js';
export type {
  Run,
  RunHistory,
  /** @deprecated Use `RunHistory`. */
  RunHistory as Line,
} from './history.js';
export {
  compareVersions,
  covers,
  HISTORY_LENGTH_MAX,
  /** @deprecated Use `HISTORY_LENGTH_MAX`. */
  HISTORY_LENGTH_MAX as LINE_LENGTH_MAX,
  mergeHistories,
  /** @deprecated Use `mergeHistories`. */
  mergeHistories as uniteLines,
  syncedVersionOf,
  /** @deprecated Use `syncedVersionOf`. */
  syncedVersionOf as levelOf,
} from './history.js';
export type { Home, HomeSource } from './home.js';
export { assumedHome } from './home.js';
export type { Item, ItemHead, ItemKind, ItemReader } from './item.js';
export { isSameItem, isSameValue, itemKinds } from './item.js';
export { headIn, headOf, headsIn } from './item-head.js';
export { ItemIndex } from './item-index.js';
export { isKeptVersion } from './kept-items.js';
export { hasForeignCopy, newestLostWrite } from './lost-deletions.js';
export type { PullStep } from './make-pull.js';
export { makePull } from './make-pull.js';
export type {
  Answer,
  AnswerContent,
  Ask,
  Beat,
  ElectionOffer,
  GroupMessages,
  Join,
  Joined,
  Message,
  NodeDigests,
  Proof,
  Prove,
  Pull,
  PullQuery,
  /** @deprecated Use `PullQuery`. */
  PullQuery as PullWish,
  RequestMessage,
  ResponseMessage,
  Stranger,
} from './messages.js';
export type { Reading, SentPull } from './read-answer.js';
export { readAnswer } from './read-answer.js';
export type { ElectionGroup, FederationRecord } from './record.js';
export { hasElections, homeOf, isOneFederation, SECRETS_MAX } from './record.js';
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
export { beatOf } from './role/hearing.js';
export { isChange, reduceRole } from './role/reduce-role.js';
export { nextVersion, noteWrite, refuseWrite } from './role/writing.js';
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
export {
  emptyRoleState,
  holdsVersion,
  isOpen,
  isPrimary,
  mergeModeOf,
  seenBy,
} from './role-state.js';
export type {
  Membership,
  /** @deprecated Use `Membership`. */
  Membership as Standing,
  Reader,
} from './secrecy.js';
export {
  heardAs,
  isByGuest,
  membershipOf,
  /** @deprecated Use `membershipOf`. */
  membershipOf as standingOf,
  sealingSecrets,
  withoutGroup,
  withoutSecrets,
} from './secrecy.js';
export type { Position, RunId, Version } from './version.js';
export { isSameVersion } from './version.js';
export type { DifferenceSize } from './whole-limit.js';
export { defaultWholeMax } from './whole-limit.js';
