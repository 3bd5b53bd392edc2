// The pure part of the package: the reducer for a replicated state, and the core that runs on its
// leader.
export type { AnswerTerms, CommittedData } from './answer-pull.js';
export { answerPull } from './answer-pull.js';
export type { Claim } from './claim.js';
export { claimOf, compareClaims, isSameClaim } from './claim.js';
export type { ReplicatorConfig } from './config.js';
export { defaultReplicatorConfig } from './config.js';
export type { ReplicatorCoreOptions, ReplicatorStore } from './core-parts.js';
export { drawId, drawSecret } from './core-parts.js';
export type { Digest } from './digest.js';
export { digestOf } from './digest.js';
export type { Item, ItemHead, ItemKind, ItemReader } from './item.js';
export { isSameItem, isSameValue, itemKinds } from './item.js';
export { headIn, headOf, headsIn } from './item-head.js';
export { ItemIndex } from './item-index.js';
export type { Line, Run } from './line.js';
export { compareVersions, covers, LINE_LENGTH_MAX, levelOf, uniteLines } from './line.js';
export { hasForeignCopy, newestLostWrite } from './lost-deletions.js';
export type { PullStep } from './make-pull.js';
export { makePull } from './make-pull.js';
export type {
  Answer,
  AnswerContent,
  Ask,
  Beat,
  Join,
  Joined,
  Message,
  NodeDigests,
  Proof,
  Prove,
  Pull,
  PullWish,
  RequestMessage,
  ResponseMessage,
  Stranger,
} from './messages.js';
export type { Reading, SentPull } from './read-answer.js';
export { readAnswer } from './read-answer.js';
export type { FederationRecord } from './record.js';
export { isOneFederation, SECRETS_MAX } from './record.js';
export type { ReplicatorStatus } from './replicator-core.js';
export { ReplicatorCore } from './replicator-core.js';
export type {
  CommitResult,
  ReplicatorEffect,
  ReplicatorInput,
  ReplicatorReport,
} from './replicator-io.js';
export { beatOf } from './role/hearing.js';
export { isChange, reduceRole } from './role/reduce-role.js';
export { nextVersion, noteWrite, refuseWrite } from './role/writing.js';
export type { RoleContext, RoleOutcome, SetAside, SetAsideReason } from './role-change.js';
export type {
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
export { emptyRoleState, holdsVersion, isOpen, isPrimary, seenBy } from './role-state.js';
export type { Reader, Standing } from './secrecy.js';
export { heardAs, isByGuest, sealingSecrets, standingOf, withoutSecrets } from './secrecy.js';
export type { Position, RunId, Version } from './version.js';
export { isSameVersion } from './version.js';
