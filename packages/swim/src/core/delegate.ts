import type { Endpoint } from '@konsul/runtime/core';
import type { BroadcastQueue } from './broadcast-queue.js';
import type { MemberEvent } from './event.js';
import type { Member } from './member.js';

/** A reason to refuse members. A code lets the caller of the join tell reasons apart. */
export type Veto = string | { readonly code: string; readonly reason: string };

/** Judges the members of one join. Each method returns a reason to refuse it, or undefined. */
export interface MergeCheck {
  /** Called for each member that the peer lists, until one is refused. */
  add(member: Member): Veto | undefined;
  /** Called after the last member. */
  end(): Veto | undefined;
}

/**
 * The hooks of the protocol that runs on top of SWIM, for example Serf. Every method is optional
 * and synchronous. It is called from within the core, so it must not call the core. Inputs for the
 * core must wait until the core's current call has returned. `createSwim` logs the errors of hooks; a
 * delegate that is given to `SwimCore` itself must not throw.
 *
 * @remarks The core returns its event effects only after all delegate calls of the same step. A
 * delegate that needs member changes and messages in their true order must use `onMemberEvent`.
 */
export interface SwimDelegate {
  /**
   * Queues of user messages to spread, in order of priority. Gossip continues while any of them has updates.
   * After queueing a new update, send the core the input `broadcasts-queued`.
   */
  readonly broadcastQueues?: readonly BroadcastQueue[];
  /** A member joined, left, failed, was updated, suspected or recovered. */
  onMemberEvent?(event: MemberEvent): void;
  /**
   * A user message arrived. The bytes belong to the delegate. `sender` represents the member at that address,
   * if it is known; see `heardFrom` of a `Broadcast`.
   */
  onUserMessage?(payload: Uint8Array, from: Endpoint, sender?: object): void;
  /** The state to send in an exchange. */
  localState?(isJoin: boolean): Uint8Array;
  /** Merges the state that a peer sent in a push-pull exchange. `bytes` is never empty. */
  mergeRemoteState?(bytes: Uint8Array, isJoin: boolean): void;
  /** @returns a reason to refuse joining this cluster, or undefined to accept it. */
  vetoMerge?(members: readonly Member[]): Veto | undefined;
  /** Like `vetoMerge`, but member by member, so that a large cluster is judged in several steps. */
  checkMerge?(): MergeCheck;
  /**
   * Judges a peer's push-pull request by the names of its live members, before it gets our state.
   * @returns a reason, which the peer gets instead, or undefined to answer.
   */
  vetoRequest?(names: readonly string[]): Veto | undefined;
  /** @returns a reason to reject this member's announcement, or undefined to accept it. */
  vetoAlive?(member: Member): Veto | undefined;
  /** The payload of our ack to a ping that came in a datagram. */
  ackPayload?(): Uint8Array;
  /** A direct ping was answered in time. */
  onPingComplete?(member: Member, rttMs: number, payload: Uint8Array): void;
  /** Two members use the same name. */
  onConflict?(existing: Member, other: Member): void;
}
