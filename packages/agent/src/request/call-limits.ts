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
