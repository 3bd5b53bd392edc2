import type { Endpoint } from '@konsul/runtime/core';
import type { SwimFailureReason } from './effect.js';
import type { Steps } from './long-work.js';
import type { StreamMessage } from './messages.js';

/** The reason why a stream failed. */
export interface StreamFailure {
  readonly reason: SwimFailureReason;
  readonly detail: string;
  /** See `JoinFailure`. */
  readonly codes?: readonly string[];
}

/** A stream that we open: one message, and one answer if one is expected. */
export interface StreamRequest {
  readonly to: Endpoint;
  /** Time limit for opening the stream. Its messages are limited by `streamTimeoutMs` instead. */
  readonly timeoutMs: number;
  /**
   * Builds the message to send. It is called only once the stream is open, so that the message is
   * up to date.
   */
  message(): StreamMessage;
  /** Whether building and encoding the message is long work. Default false. */
  readonly isLarge?: boolean;
  /** Called with the answer, at most once. Undefined when no answer is expected. */
  onAnswer?(message: StreamMessage): void;
  /** Called when the peer has closed the stream cleanly, if no answer is expected. */
  onDone?(): void;
  /** Called before `onFailure` if the peer has ended the stream in order, but without an answer. */
  onUnanswered?(): void;
  /** Called at most once, and never together with `onAnswer` or `onDone`. */
  onFailure(failure: StreamFailure): void;
}

/** The first message on a stream that a peer opened. */
export interface InboundRequest {
  readonly from: Endpoint;
  readonly message: StreamMessage;
  /** Sends the answer. Without a call of `reply`, the stream ends without an answer. */
  reply(message: StreamMessage): void;
  /**
   * Keeps the stream open, and returns the steps that build and send the answer. They tell whether
   * it was sent: nothing is built for a stream that has closed meanwhile.
   */
  replyInSteps(build: () => StreamMessage): Steps<boolean>;
  readonly isOpen: () => boolean;
}
