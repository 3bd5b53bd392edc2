import type { EventNames } from '@konsul/runtime/internal';
import type { MemberEvent, UserEvent } from './core/event.js';
import type { SerfMember } from './core/member.js';
import type { IncomingQuery } from './incoming-query.js';

/**
 * The events of a `Serf`, with the arguments of their listeners. Lists have one member,
 * unless events are coalesced.
 */
export type SerfEvents = {
  /** Members are new, or came back after they had failed or left. Includes this member. */
  'member-join': [members: readonly SerfMember[]];
  /** Members left after announcing it, or were declared gone by `forceLeave`. */
  'member-leave': [members: readonly SerfMember[]];
  /** Members stopped answering without announcing a leave. */
  'member-failed': [members: readonly SerfMember[]];
  /** Members changed their tags, address or versions. */
  'member-update': [members: readonly SerfMember[]];
  /** Members were forgotten. */
  'member-reap': [members: readonly SerfMember[]];
  /** All member events of one turn of the event loop, in order, for listeners that rebuild a view. */
  'members-changed': [changes: readonly MemberEvent[]];
  /** A member sent a user event; it may be this member. */
  'user-event': [event: UserEvent];
  /**
   * At least `count` further user events will never reach this member, because it was cut off or too
   * slow. Reload the state that the events keep up to date.
   */
  'events-missed': [count: number];
  /** A member sent a query; it may be this member. */
  query: [query: IncomingQuery];
  /** Two members use the same name. `existing` stays a member, `other` is rejected. */
  'name-conflict': [existing: SerfMember, other: SerfMember];
  /**
   * This member lost the vote on a name conflict: most voters know another member under our name.
   * This member stops, unless `onNameLost` is `report`.
   */
  'name-lost': [responseCount: number, matchCount: number];
  /** This member has left the pool. */
  left: [];
  /** The member has stopped because of a defect of this package. */
  fault: [error: unknown];
};

export const SERF_EVENT_NAMES: EventNames<SerfEvents> = {
  'member-join': true,
  'member-leave': true,
  'member-failed': true,
  'member-update': true,
  'member-reap': true,
  'members-changed': true,
  'user-event': true,
  'events-missed': true,
  query: true,
  'name-conflict': true,
  'name-lost': true,
  left: true,
  fault: true,
};
