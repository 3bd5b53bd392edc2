import type { Endpoint, EventNames } from '@konsul/runtime/internal';
import type { MemberEvent } from './core/event.js';
import type { Member } from './core/member.js';

/** The events of a {@link Swim}, with the arguments of their listeners. */
export type SwimEvents = {
  /** A member is new, or came back after it was dead or had left. */
  'member-joined': [member: Member];
  /** A member announced that it leaves. */
  'member-left': [member: Member];
  /** A member did not answer, and did not refute the suspicion in time. */
  'member-failed': [member: Member];
  /** A member's meta changed. */
  'member-updated': [member: Member];
  /** A member does not answer, and can still refute the suspicion. `from` is the name of the accuser. */
  'member-suspected': [member: Member, from: string];
  /** A suspected member refuted the suspicion in time. */
  'member-recovered': [member: Member];
  /** Two members use the same name. `existing` stays a member, `other` is rejected. */
  'member-conflict': [existing: Member, other: Member];
  /** All member changes of one turn of the event loop, in order, for listeners that rebuild a view. */
  'members-changed': [changes: readonly MemberEvent[]];
  /**
   * Another member sent or broadcast a message; a broadcast may arrive several times. `from` is the
   * sender's address. For a message sent with `sendReliable`, `from` has an ephemeral port and does
   * not identify the sender; put the sender's name into the payload if you need it.
   */
  'user-message': [payload: Uint8Array, from: Endpoint];
  /** Our own health score changed; 0 is healthy. */
  'health-changed': [score: number];
  /** The member has stopped because of a defect of this package. */
  fault: [error: unknown];
};

export const SWIM_EVENT_NAMES: EventNames<SwimEvents> = {
  'member-joined': true,
  'member-left': true,
  'member-failed': true,
  'member-updated': true,
  'member-suspected': true,
  'member-recovered': true,
  'member-conflict': true,
  'members-changed': true,
  'user-message': true,
  'health-changed': true,
  fault: true,
};
