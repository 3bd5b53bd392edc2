import type { Endpoint } from '@konsul/runtime/core';
import type { AddressBytes } from './messages.js';

/**
 * Identifies one stream between core and driver. The core numbers the streams that it opens 1, 2, ...; the
 * driver numbers accepted streams -1, -2, .... So the numbers never collide.
 */
export type StreamId = number;

/**
 * Chosen by the caller of a command and returned with its outcome. Must differ from those
 * of all commands under way.
 */
export type CommandId = number;

/** The reason why a stream could not be opened. */
export type StreamOpenFailure = 'refused' | 'timeout' | 'unreachable';

/** Events from the outside. */
export type SwimWorldInput =
  /** The time of `nextDeadlineMs` has come. */
  | { readonly type: 'tick' }
  | {
      readonly type: 'datagram';
      readonly from: Endpoint;
      readonly bytes: Uint8Array;
      /** When the datagram arrived, if that is known more precisely than the time of the step. */
      readonly receivedAtMs?: number;
    }
  /** A peer opened a stream to us. */
  | { readonly type: 'stream-accepted'; readonly streamId: StreamId; readonly from: Endpoint }
  /** A stream that the core asked for is open. */
  | { readonly type: 'stream-opened'; readonly streamId: StreamId }
  | {
      readonly type: 'stream-failed';
      readonly streamId: StreamId;
      readonly reason: StreamOpenFailure;
      readonly detail: string;
      /** The codes of the transport's error. */
      readonly codes?: readonly string[];
    }
  | { readonly type: 'stream-data'; readonly streamId: StreamId; readonly bytes: Uint8Array }
  /** The peer has ended its side of the stream. */
  | { readonly type: 'stream-ended'; readonly streamId: StreamId }
  /** The stream is closed. `error` is set unless the end was orderly. */
  | { readonly type: 'stream-closed'; readonly streamId: StreamId; readonly error?: string }
  /**
   * Outgoing datagrams pile up in this machine's send queue. Until `datagrams-writable`:
   *
   * - There is no gossip.
   * - The current probe waits before it asks other members, and no new probe begins. So at most
   *   one ping waits in the queue.
   * - Answers to peers are still sent into the queue.
   * - Suspicions continue, and so do exchanges, which use streams and have their own time limits.
   *
   * Not in SWIM or memberlist.
   */
  | { readonly type: 'datagrams-blocked' }
  /**
   * The transport can send datagrams again. Timers that became due meanwhile fire now, each kind
   * once.
   */
  | { readonly type: 'datagrams-writable' };

/** Commands of the host. Each command with a `commandId` is answered by one `complete` effect. */
export type SwimCommand =
  /** Sets our address and meta. Must be the first command, and is given once. */
  | {
      readonly type: 'start';
      readonly address: AddressBytes;
      readonly port: number;
      readonly meta: Uint8Array;
    }
  /** Exchange state with each of these peers. Succeeds when at least one of them accepts. */
  | {
      readonly type: 'join';
      readonly commandId: CommandId;
      readonly peers: readonly Endpoint[];
      /** Join a peer that has a `name` only if it answers to that name. Default false. */
      readonly isNameChecked?: boolean;
      /** Only test that the peers answer, and exchange no state. Default false. */
      readonly isDryRun?: boolean;
    }
  /** Announce that we leave, and wait until this was sent often enough. */
  | { readonly type: 'leave'; readonly commandId: CommandId; readonly timeoutMs: number }
  /** Announce new meta, and wait until it was sent often enough. */
  | {
      readonly type: 'update-meta';
      readonly commandId: CommandId;
      readonly meta: Uint8Array;
      readonly timeoutMs: number;
    }
  /** Send one datagram to one peer. It may be lost. */
  | { readonly type: 'send-user'; readonly to: Endpoint; readonly payload: Uint8Array }
  /**
   * Send one message to one peer over a stream. Completes when the peer has closed the stream
   * cleanly.
   */
  | {
      readonly type: 'send-user-stream';
      readonly commandId: CommandId;
      readonly to: Endpoint;
      readonly payload: Uint8Array;
    }
  /** Send one direct ping. Completes with the round trip. */
  | { readonly type: 'ping'; readonly commandId: CommandId; readonly to: Endpoint }
  /**
   * Spread a user message by gossip. A newer one with the same name replaces it. At most
   * `SwimCore.broadcastBytesMax` bytes, because a longer one fits into no packet.
   */
  | { readonly type: 'broadcast'; readonly payload: Uint8Array; readonly name?: string }
  /** Declare another member dead. If it runs, it returns unless the delegate vetoes it. */
  | { readonly type: 'declare-dead'; readonly node: string }
  /** The delegate has queued a new update. */
  | { readonly type: 'broadcasts-queued' }
  /**
   * Exchange full state with one member now, without waiting for the timer. Default: a random
   * member in the state `alive`.
   */
  | { readonly type: 'push-pull'; readonly to?: Endpoint };

/** Every input of a {@link SwimCore}. */
export type SwimInput = SwimWorldInput | SwimCommand;
