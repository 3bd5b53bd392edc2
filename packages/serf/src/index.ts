export { type GossipKey, Keyring, type KeyringSource } from '@konsul/swim';
export type { Veto } from '@konsul/swim/core';
export type { SerfConfigInput } from './config.js';
export { resolveConfig } from './config.js';
export type { SerfCodec } from './core/codec.js';
export type { SerfConfig } from './core/config.js';
export type { Coordinate } from './core/coordinate.js';
export type { KeyTally, QueryReply } from './core/effect.js';
export type { MemberEvent, UserEvent } from './core/event.js';
export type { RingKey } from './core/key-hash.js';
export type { SerfMember } from './core/member.js';
export type { Tags } from './core/messages.js';
export type { SerfStats } from './core/stats.js';
export type { SerfErrorCode, SerfErrorOptions } from './errors.js';
export { isSerfError, SerfError } from './errors.js';
export type { SerfEvents } from './events.js';
export type { HashRing, HashRingEvents, HashRingOptions, OwnersChange } from './hash-ring.js';
export type { IncomingQuery } from './incoming-query.js';
export { createHashRing, type RingPool } from './node/follow-members.js';
export { createSerf } from './node/serf-node.js';
export type {
  ForceLeaveOptions,
  JoinOptions,
  KeyManager,
  KeyOptions,
  KeyResult,
  OutgoingQuery,
  QueryOptions,
  QueryResult,
  Serf,
  SerfOptions,
  SerfState,
  UserEventOptions,
} from './serf.js';
export { createSerfCodec } from './wire/serf-codec.js';
