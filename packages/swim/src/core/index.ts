export type { Broadcast } from './broadcast-queue.js';
export { BroadcastQueue } from './broadcast-queue.js';
export type {
  EncodePacketOptions,
  EncodeStreamOptions,
  PacketDecoding,
  RejectReason,
  StreamDecoder,
  StreamDecoding,
  StreamSide,
  SwimCodec,
} from './codec.js';
export type { SwimConfig, VersionRange } from './config.js';
export type { SwimCoreOptions } from './context.js';
export type { MergeCheck, SwimDelegate, Veto } from './delegate.js';
export type {
  JoinFailure,
  PeerFaultKind,
  SizeWarning,
  SwimEffect,
  SwimFailureReason,
  SwimMeasurement,
  SwimOutcome,
  SwimRejectReason,
} from './effect.js';
export type { MemberEvent, SwimEvent } from './event.js';
export type {
  CommandId,
  StreamId,
  StreamOpenFailure,
  SwimCommand,
  SwimInput,
  SwimWorldInput,
} from './input.js';
export type { Member, MemberState } from './member.js';
export type * from './messages.js';
export { SwimCore } from './swim-core.js';
