export type {
  AbortReason,
  AnswererEffect,
  AnswererInput,
  AnswererOptions,
} from './answerer-session.js';
export { AnswererSession } from './answerer-session.js';
export type { CallerEffect, CallerInput, CallFailure } from './caller-session.js';
export { CallerSession } from './caller-session.js';
export type {
  CallError,
  CancelFrame,
  CreditFrame,
  Frame,
  GoAwayFrame,
  PingFrame,
  PongFrame,
  RequestFrame,
  ResponseFrame,
} from './frame.js';
export type { FrameDecoderOptions, FrameRejectReason } from './frame-decoder.js';
export { encodeFrame, FrameDecoder } from './frame-decoder.js';
export type { KeepAliveOptions } from './keep-alive.js';
export type { CallMetadata } from './metadata.js';
export type { SessionCloseReason, SessionOptions } from './session-options.js';
