import type { Endpoint } from '@konsul/runtime/core';
import type { RejectReason } from './codec.js';
import type { SwimEvent } from './event.js';
import type { CommandId, StreamId } from './input.js';

/** The reason to reject input from a peer. Rejects are counted by reason and never stop the member. */
export type SwimRejectReason =
  | RejectReason
  | 'wrong-node'
  | 'not-allowed'
  | 'vetoed'
  | 'bad-versions'
  | 'bad-address'
  | 'bad-name'
  | 'meta-too-large'
  | 'member-limit'
  | 'name-conflict'
  | 'hand-off-full'
  | 'stream-limit'
  | 'stream-bytes-limit'
  | 'relay-limit'
  | 'incompatible'
  | 'remote-error'
  | 'stream-timeout'
  | 'name-required';

/** The reason why a command failed. */
export type SwimFailureReason =
  'not-started' | 'left' | 'timeout' | 'refused' | 'unreachable' | 'rejected' | 'too-large';

/** A peer that could not be joined, with the reason. */
export interface JoinFailure {
  readonly peer: Endpoint;
  readonly reason: SwimFailureReason;
  readonly detail: string;
  /**
   * The finer reasons, if any are known: the codes of the transport's error, a
   * {@link SwimRejectReason}, the code of a veto, or `unanswered` for a stream that ended early.
   */
  readonly codes?: readonly string[];
}

/** A lasting fault that the core has noticed. */
export type PeerFaultKind =
  /** A program listens at the member's address, but does not answer to the member's name. */
  | 'address-reused'
  /** The member answers probes over streams only. */
  | 'datagrams-lost'
  /** Several members in a row answer probes over streams only. The peer is this member. */
  | 'all-datagrams-lost'
  /** This member reaches others, but none has ever pinged it. The peer is this member. */
  | 'never-probed';

/** The outcome of a command. */
export type SwimOutcome =
  | { readonly type: 'done' }
  /** At least one peer accepted the join. */
  | {
      readonly type: 'joined';
      readonly contactedCount: number;
      readonly failures: readonly JoinFailure[];
      /**
       * The address of another member with our name, as peers report it. The peers accept us only
       * once they consider that member dead.
       */
      readonly nameHeldBy?: Endpoint;
      /**
       * The number of live members that the peers reported but that did not fit into our member
       * table; see `memberCountMax`. Undefined for none.
       */
      readonly turnedAwayCount?: number;
    }
  /** No peer accepted the join. */
  | { readonly type: 'join-failed'; readonly failures: readonly JoinFailure[] }
  | {
      readonly type: 'pong';
      readonly rttMs: number;
      readonly payload: Uint8Array;
      /**
       * True if the pinged address is one of our own. It need not be the address that we announce.
       */
      readonly isOwn: boolean;
    }
  | { readonly type: 'failed'; readonly reason: SwimFailureReason; readonly detail: string };

/** Says that a cluster nears a size at which nobody can join it. */
export interface SizeWarning {
  /** `members`: `memberCountMax`. `bytes`: the largest push-pull message that a member accepts. */
  readonly limit: 'members' | 'bytes';
  readonly size: number;
  readonly sizeMax: number;
}

/** One measurement. Names are those of memberlist without its prefix. */
export interface SwimMeasurement {
  readonly kind: 'counter' | 'gauge' | 'sample';
  readonly name: string;
  readonly value: number;
  readonly labels?: Readonly<Record<string, string>>;
}

/** Everything that a {@link SwimCore} can ask its driver to do. */
export type SwimEffect =
  /** One datagram. */
  | { readonly type: 'send'; readonly to: Endpoint; readonly bytes: Uint8Array }
  | {
      readonly type: 'open-stream';
      readonly streamId: StreamId;
      readonly to: Endpoint;
      readonly timeoutMs: number;
    }
  | { readonly type: 'write-stream'; readonly streamId: StreamId; readonly bytes: Uint8Array }
  /** End our side of the stream after the written bytes. */
  | { readonly type: 'end-stream'; readonly streamId: StreamId }
  /** Close both directions at once. The core has forgotten the stream. */
  | { readonly type: 'close-stream'; readonly streamId: StreamId }
  | { readonly type: 'notify'; readonly event: SwimEvent }
  | { readonly type: 'reject'; readonly peer: Endpoint; readonly reason: SwimRejectReason }
  /** A lasting fault has occurred once more, or is over. For the log. */
  | {
      readonly type: 'peer-fault';
      readonly kind: PeerFaultKind;
      readonly peer: Endpoint;
      readonly isOver: boolean;
    }
  /** The cluster nears a limit of its size, or has shrunk again. For the log. */
  | { readonly type: 'size-warning'; readonly warning: SizeWarning; readonly isOver: boolean }
  /** Two members use the same name. For the log. */
  | { readonly type: 'name-conflict'; readonly existing: Endpoint; readonly other: Endpoint }
  | { readonly type: 'complete'; readonly commandId: CommandId; readonly outcome: SwimOutcome }
  | { readonly type: 'measure'; readonly measurement: SwimMeasurement };
