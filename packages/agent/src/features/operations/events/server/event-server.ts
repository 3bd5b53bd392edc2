import { isSerfError, type Serf } from '@konsul/serf';
import { bind, type ServerModule, type ServerParts } from '../../../../cluster/server-module.js';
import { RequestError } from '../../../../request/request-error.js';
import { eventFire } from '../endpoints.js';
import { EVENT_PREFIX, type UserEvent } from '../user-event.js';
import { encodeEvent } from './event-payload.js';

/** Sends events to all agents of the datacenter. */
export function eventServer({ lan, segments }: ServerParts): ServerModule {
  const pools = [lan, ...segments.values()];
  return { answers: [bind(eventFire, (event) => fireEvent(pools, event))] };
}

/**
 * Sends an event to all members of a datacenter's gossip pools. If the event is too large, rejects
 * with Serf's error text.
 */
export async function fireEvent(
  pools: readonly Serf[],
  event: UserEvent,
): Promise<Record<string, never>> {
  const sentName = `${EVENT_PREFIX}${event.name}`;
  const payload = encodeEvent(event);
  const sentBytes = Buffer.byteLength(sentName) + payload.length;
  for (const pool of pools) {
    const bytesMax = pool.config.userEventBytesMax;
    if (sentBytes > bytesMax) {
      const detail = `user event exceeds configured limit of ${bytesMax} bytes before encoding`;
      throw new RequestError('INTERNAL', detail);
    }
    try {
      await pool.userEvent(sentName, payload);
    } catch (cause) {
      throw failureOf(cause, bytesMax);
    }
  }
  return {};
}

function failureOf(cause: unknown, bytesMax: number): RequestError {
  if (isSerfError(cause, 'TOO_LARGE')) {
    const detail = `encoded user event exceeds configured limit of ${bytesMax} bytes after encoding`;
    return new RequestError('INTERNAL', detail, { cause });
  }
  const reason = cause instanceof Error ? cause.message : String(cause);
  const isBusy = isSerfError(cause, 'TOO_MANY_EVENTS');
  return new RequestError(isBusy ? 'RATE_LIMITED' : 'INTERNAL', reason, { cause });
}
