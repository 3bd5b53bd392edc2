import type { Endpoint } from '@konsul/runtime/core';
import type { Member } from './member.js';

/** A change in our belief about one member. */
export type MemberEvent =
  /** The member is new, or came back after it was dead or had left. */
  | { readonly type: 'member-joined'; readonly member: Member }
  /** The member announced that it leaves. */
  | { readonly type: 'member-left'; readonly member: Member }
  /** The member did not answer, and did not refute the suspicion in time. */
  | { readonly type: 'member-failed'; readonly member: Member }
  /** The member's meta changed. */
  | { readonly type: 'member-updated'; readonly member: Member }
  /**
   * The member does not answer, and `from` suspects it. The member can still refute that.
   * memberlist does not report suspicions.
   */
  | { readonly type: 'member-suspected'; readonly member: Member; readonly from: string }
  /** The member refuted the suspicion in time. Our addition to SWIM: memberlist does not report this. */
  | { readonly type: 'member-recovered'; readonly member: Member };

/** The events that a member reports to its host. */
export type SwimEvent =
  | MemberEvent
  /** Two members use the same name. `existing` stays in the table, `other` is rejected. */
  | { readonly type: 'member-conflict'; readonly existing: Member; readonly other: Member }
  /**
   * A user message, sent by the host or by the protocol on top of SWIM. `from` is the sender's
   * address, as the transport saw it.
   */
  | { readonly type: 'user-message'; readonly payload: Uint8Array; readonly from: Endpoint }
  /** Our own health score changed; 0 is healthy. */
  | { readonly type: 'health-changed'; readonly score: number };
