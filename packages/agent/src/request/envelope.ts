import type { Consistency } from './gateway.js';

/** A request that one agent sends to another. */
export interface RequestEnvelope {
  readonly endpoint: string;
  /** Empty: the receiver's datacenter. */
  readonly datacenter: string;
  readonly token: string;
  readonly consistency: Consistency;
  readonly minIndex: number;
  /** 0: the default time. */
  readonly waitMs: number;
  /** 0: no limit. */
  readonly maxStaleMs: number;
  readonly body: Uint8Array;
  /**
   * The caller can fetch a long answer in parts, so it wants only a notice instead of the whole
   * answer.
   */
  readonly takesLong?: boolean;
  /** The other datacenters that passed the call on, the nearest one last; absent: none. */
  readonly route?: readonly string[];
  /** The W3C `traceparent` of the span that sent the request; absent: the request is not traced. */
  readonly traceparent?: string;
  /** The caller keeps the answer, and asks under this name whether it has changed. Absent: it does not. */
  readonly subscriber?: string;
  /** The subscriber's number for the answer. */
  readonly answerId?: number;
}

/**
 * Tells how fresh an answer is. The values only have a meaning for endpoints that read the
 * replicated state.
 */
export interface AnswerMetadata {
  readonly index: number;
  readonly lastContactMs: number;
  readonly isLeaderKnown: boolean;
  readonly consistency: Consistency;
  /** The global data was written, but the answering datacenter does not hold it yet. */
  readonly isPending?: boolean;
  /** The id of the rollout that a global write was turned into. */
  readonly rolloutId?: string;
  /** Items that the caller may not see were left out, and the caller may be told. */
  readonly isTrimmed?: boolean;
  /** The other datacenters that the answer came through; the last one answered. Absent: none. */
  readonly route?: readonly string[];
  /** The session in which the server tracks the answer for its subscriber. Absent: it does not. */
  readonly session?: string;
  /** For a tracked answer: the time until the caller's token expires. Absent: it never does. */
  readonly validMs?: number;
}

/** An answer that one agent sends back to another. */
export interface AnswerEnvelope extends AnswerMetadata {
  readonly body: Uint8Array;
  /**
   * The answer is too long for one message, so `body` is empty. The caller repeats its request by
   * `askForParts`.
   */
  readonly isLong?: boolean;
}
