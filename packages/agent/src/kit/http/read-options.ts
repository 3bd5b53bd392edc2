import { parseGoDurationMs } from '@konsul/runtime/internal';
import type { AgentConfig } from '../../config/agent-config.js';
import type { Consistency, ReadOptions } from '../../request/requester.js';
import type { ApiRequest } from './api-request.js';
import { HttpError } from './http-error.js';

/** Settings that limit how long a read waits for a change. */
export type WaitSettings = Pick<AgentConfig, 'defaultQueryTimeMs' | 'maxQueryTimeMs'>;

/**
 * Reads the options of a read: its datacenter and consistency mode, the index to wait for, and the
 * maximum waiting time.
 *
 * @param defaultMaxStaleMs - see {@link consistencyOf}.
 * @throws HttpError 400 with an error text of Consul's API.
 */
export function readOptionsOf(
  request: ApiRequest,
  settings: WaitSettings,
  defaultMaxStaleMs = 0,
): ReadOptions {
  const { consistency, maxStaleMs } = consistencyOf(request, defaultMaxStaleMs);
  const minIndex = parseIndex(request.text('index'));
  const waitMs = parseWait(request.text('wait'), settings);
  // Each use of `options` makes a new object, and extending it is cheaper than copying it.
  return Object.assign(request.options, { consistency, maxStaleMs, minIndex, waitMs });
}

/**
 * How long a read may wait for a change. An empty text, zero and negative durations select the
 * default. @throws HttpError 400 for an invalid duration
 */
export function parseWait(text: string, settings: WaitSettings): number {
  const askedMs = text === '' ? 0 : parseGoDurationMs(text);
  if (askedMs === undefined) throw new HttpError(400, 'Invalid wait time');
  return Math.min(askedMs > 0 ? askedMs : settings.defaultQueryTimeMs, settings.maxQueryTimeMs);
}

function parseIndex(text: string): number {
  if (text === '') return 0;
  if (!/^\d{1,20}$/.test(text)) throw new HttpError(400, 'Invalid index');
  // Clamp a number that is too large for JavaScript. The read waits just as long, since no log
  // index ever reaches the clamped or the original value.
  return Math.min(Number(text), Number.MAX_SAFE_INTEGER);
}

/**
 * The consistency mode that a request demands.
 *
 * @param defaultMaxStaleMs - applies to reads that name no consistency mode. Any server may answer
 * them if it has heard from the leader within this time. With 0, only the leader may.
 * @throws HttpError 400 if its parameters contradict each other
 */
export function consistencyOf(
  request: ApiRequest,
  defaultMaxStaleMs = 0,
): { readonly consistency: Consistency; readonly maxStaleMs: number } {
  const isConsistent = request.isOn('consistent');
  const maxStale = request.text('max_stale');
  const maxStaleMs = maxStale === '' ? 0 : parseGoDurationMs(maxStale);
  if (maxStaleMs === undefined || maxStaleMs < 0) {
    throw new HttpError(400, `Invalid max_stale value ${JSON.stringify(maxStale)}`);
  }
  const isStale = request.isOn('stale') || maxStale !== '';
  for (const [name, isOn] of [
    ['stale', isStale],
    ['cached', request.isOn('cached')],
  ] as const) {
    if (isConsistent && isOn) {
      throw new HttpError(400, `Cannot specify ?${name} with ?consistent, conflicting semantics.`);
    }
  }
  if (isConsistent) return { consistency: 'consistent', maxStaleMs: 0 };
  if (isStale) return { consistency: 'stale', maxStaleMs };
  if (defaultMaxStaleMs > 0 && !request.isOn('leader')) {
    return { consistency: 'stale', maxStaleMs: defaultMaxStaleMs };
  }
  return { consistency: 'default', maxStaleMs: 0 };
}
