import type { SerfMember } from './member.js';

/** The kinds of member events. */
export type MemberEventType =
  /** The member is new, or came back after it had failed or left. */
  | 'member-join'
  /** The member left after announcing it, or an operator declared it gone. */
  | 'member-leave'
  /** The member stopped answering without announcing a leave. */
  | 'member-failed'
  /** The member's tags, address or versions changed. */
  | 'member-update'
  /** The member was forgotten: it was gone for long enough, or an operator pruned it. */
  | 'member-reap';

/** A change of members. It has one member, unless events are coalesced. */
export interface MemberEvent {
  readonly type: MemberEventType;
  readonly members: readonly SerfMember[];
}

/** A user event: a name and a payload, delivered to every member once. */
export interface UserEvent {
  readonly type: 'user-event';
  /** The Lamport time. */
  readonly time: number;
  readonly name: string;
  readonly payload: Uint8Array;
  /** Whether a member that coalesces events may deliver only the latest event with this name. */
  readonly canCoalesce: boolean;
}

/** A query that this member may answer once. */
export interface QueryEvent {
  readonly type: 'query';
  /** Identifies the query within this member; `respond` needs it. */
  readonly key: number;
  /** The Lamport time. */
  readonly time: number;
  readonly name: string;
  readonly payload: Uint8Array;
  /** The name of the asking member; empty if it runs an old release. */
  readonly sourceNode: string;
  /** The time after which answers are refused, on the core's clock. */
  readonly deadlineMs: number;
}

/** The events that a member reports to its host. */
export type SerfEvent =
  | MemberEvent
  | UserEvent
  | QueryEvent
  /** At least `count` further user events will never be delivered to this member. */
  | { readonly type: 'events-missed'; readonly count: number }
  /** Two members use the same name. `existing` stays in the table, `other` is rejected. */
  | { readonly type: 'name-conflict'; readonly existing: SerfMember; readonly other: SerfMember }
  /**
   * This member lost the vote on a name conflict: most voters know another member under our name.
   * The core only reports this and keeps running.
   */
  | { readonly type: 'name-lost'; readonly responseCount: number; readonly matchCount: number }
  /** This member has left the pool and can be stopped. */
  | { readonly type: 'left' };
