import type { CallMetadata } from './metadata.js';

/** The error that a call was answered with. */
export interface CallError {
  readonly code: string;
  /** Refines `code`, for callers that know it. */
  readonly reason?: string;
  readonly message: string;
  /** True when the call was certainly not run. */
  readonly isNotRun: boolean;
  /**
   * True when the protocol itself raised the error, and not the
   * method.
   */
  readonly isByProtocol: boolean;
}

/** Asks the peer to run a method. */
export interface RequestFrame {
  readonly type: 'request';
  /** Greater than all earlier ids of the connection. */
  readonly id: number;
  readonly method: string;
  /** Time left when the request was sent, in milliseconds; 0 for no limit. */
  readonly deadlineMs: number;
  /**
   * Bytes of answers that may be sent before more credit arrives, at most 1 MiB;
   * 0 asks for a single answer.
   */
  readonly windowBytes: number;
  readonly body: Uint8Array;
  readonly metadata?: CallMetadata | undefined;
  /** The caller wants to hear of the progress that the handler reports. */
  readonly takesProgress?: boolean | undefined;
  /** A small answer may overtake those of other calls, and be overtaken. */
  readonly isUnordered?: boolean | undefined;
}

/** Answers a call, completely or in part. */
export interface ResponseFrame {
  readonly type: 'response';
  readonly id: number;
  /** True when another answer follows. */
  readonly more: boolean;
  readonly error?: CallError;
  readonly body: Uint8Array;
}

/** Tells the peer that the caller no longer waits. */
export interface CancelFrame {
  readonly type: 'cancel';
  readonly id: number;
}

/** Allows the peer to send this many more bytes of answers. */
export interface CreditFrame {
  readonly type: 'credit';
  readonly id: number;
  readonly bytes: number;
}

export interface PingFrame {
  readonly type: 'ping';
  readonly nonce: number;
}

export interface PongFrame {
  readonly type: 'pong';
  readonly nonce: number;
}

/**
 * Tells the peer that requests with an id above `lastId` are not run, and that no more are
 * accepted.
 */
export interface GoAwayFrame {
  readonly type: 'go-away';
  readonly lastId: number;
  readonly reason: string;
}

/** A frame of protocol `rpc` after the hello. */
export type Frame =
  RequestFrame | ResponseFrame | CancelFrame | CreditFrame | PingFrame | PongFrame | GoAwayFrame;

/** The cost of an answer in addition to its bytes, so that empty answers are limited too. */
export const ANSWER_OVERHEAD_BYTES = 64;

/** The largest window that a caller may ask for: a peer may have to keep this much for one call. */
export const WINDOW_BYTES_MAX: number = 1024 * 1024;

/** The number of bytes that an answer uses of its call's flow control window. */
export function answerCostBytes(body: Uint8Array): number {
  return body.length + ANSWER_OVERHEAD_BYTES;
}

/** Codes of errors that the protocol itself raises; other codes belong to methods. */
export type ProtocolErrorCode =
  'UNKNOWN_METHOD' | 'TOO_MANY_CALLS' | 'FRAME_TOO_LARGE' | 'INTERNAL';
