import { option } from '@konsul/runtime/internal';
import { refuseOption } from './errors.js';

/** Largest accepted frame by default: 16 MiB. */
export const DEFAULT_FRAME_BYTES_MAX: number = 16 * 1024 * 1024;

/** Default time for opening a connection: 10 s, which suffices for distant links. */
export const DEFAULT_DIAL_TIMEOUT_MS = 10_000;

/** Default time after which an unused pooled connection is closed: 2 min. */
export const DEFAULT_IDLE_TIMEOUT_MS = 120_000;

/** Default time in which a new connection must complete its hello: 5 s. */
export const DEFAULT_HANDSHAKE_TIMEOUT_MS = 5_000;

/** Default deadline of a call: 60 s. */
export const DEFAULT_CALL_DEADLINE_MS = 60_000;

/**
 * Default silence before a keep-alive ping is sent: 30 s. The next constant is the default time to
 * answer the ping: 10 s.
 */
export const DEFAULT_KEEP_ALIVE_INTERVAL_MS = 30_000;
export const DEFAULT_KEEP_ALIVE_TIMEOUT_MS = 10_000;

/** Default limit of open calls per connection, at either end. */
export const DEFAULT_CALL_COUNT_MAX = 16_384;

/** Default limit for the requests of open calls, per connection, at either end: 64 MiB. */
export const DEFAULT_REQUEST_BYTES_MAX: number = 64 * 1024 * 1024;

/**
 * Default flow control window, that is, the bytes of streamed answers that may be sent before the
 * reader consumes them: 256 KiB.
 */
export const DEFAULT_WINDOW_BYTES: number = 256 * 1024;

/** Bounds of every limit for a frame's size: 4 KiB to 256 MiB. */
export const FRAME_BYTES_BOUNDS: Bounds = { min: 4 * 1024, max: 256 * 1024 * 1024 };

/** Bounds of every timeout: 1 ms to one day. */
export const TIMEOUT_BOUNDS: Bounds = { min: 1, max: 86_400_000 };

/** Bounds of every count: 1 to a million. */
export const COUNT_BOUNDS: Bounds = { min: 1, max: 1_000_000 };

export interface Bounds {
  readonly min: number;
  readonly max: number;
}

/**
 * Checks one numeric option.
 *
 * @returns the value, or the default when there is none.
 * @throws RpcError `INVALID_CONFIG` naming the option, its value and its bounds.
 */
export function boundedOption(
  named: Readonly<Record<string, number | undefined>>,
  fallback: number,
  bounds: Bounds,
): number {
  const [name = '', value = fallback] = Object.entries(named)[0] ?? [];
  const problem = option.integer(bounds.min, bounds.max)(value, name);
  return problem === undefined ? value : refuseOption(problem);
}
