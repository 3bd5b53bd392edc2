import { WAITING_COUNT_MAX } from './waiting-room.js';

/** The largest expected size of a blocking query's request: a token and a long name. */
const WAITING_BYTES = 1024;

/**
 * The limits of one connection between agents. They are twice what the maximum number of blocking
 * queries needs, so that blocking queries can never crowd out a registration.
 */
export const CALL_LIMITS: { readonly callCountMax: number; readonly requestBytesMax: number } = {
  callCountMax: 2 * WAITING_COUNT_MAX,
  requestBytesMax: 2 * WAITING_COUNT_MAX * WAITING_BYTES,
};

/**
 * The most bytes of `heldParts` in an agent's unanswered calls: half of the room that blocking
 * queries leave in a connection. Further calls name no parts.
 */
export const HELD_PARTS_BYTES_MAX: number = (WAITING_COUNT_MAX * WAITING_BYTES) / 2;
