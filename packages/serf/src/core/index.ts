export type { SerfCodec, SerfDecoding, SerfRejectReason } from './codec.js';
export type { SerfConfig } from './config.js';
export type { SerfCoreOptions, SerfCoreState } from './context.js';
export type { Coordinate } from './coordinate.js';
export type {
  KeyTally,
  QueryReply,
  SerfEffect,
  SerfFailureReason,
  SerfLogLevel,
  SerfOutcome,
  SwimPassedEffect,
} from './effect.js';
export type { MemberEvent, MemberEventType, QueryEvent, SerfEvent, UserEvent } from './event.js';
export type {
  KeyOperation,
  KeyringSavedInput,
  QueryId,
  SerfCommand,
  SerfInput,
  SnapshotFailedInput,
} from './input.js';
export type { KeyringAccess, KeyringFailure } from './keyring-access.js';
export type { SerfMember, SerfMemberStatus } from './member.js';
export type * from './messages.js';
export { type Named, Placement, type Weighted } from './placement.js';
export { SerfCore } from './serf-core.js';
export type { RecoveredState } from './snapshot-replay.js';
export { replaySnapshot } from './snapshot-replay.js';
export type { SerfStats } from './stats.js';
