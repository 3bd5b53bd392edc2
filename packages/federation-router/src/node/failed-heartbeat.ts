import { isRpcError } from '@konsul/rpc';
import { errorCodesOf } from '@konsul/runtime/internal';
import type { HeartbeatFailure } from '../core/neighbour.js';
import type { ReachInput } from '../core/reach-messages.js';

/** Converts the error of a failed heartbeat into an input for the core. */
export function inputOf(heartbeatId: number, error: unknown, isRefusal: boolean): ReachInput {
  // A server that does not know the method relays nothing, but it is alive.
  if (isRpcError(error, 'UNKNOWN_METHOD')) return { type: 'answered', heartbeatId, adverts: [] };
  const reason = isRpcError(error) ? error.detail : String(error);
  const codes = errorCodesOf(error);
  if (isRefusal) {
    const refusal = { type: 'refused', reason, codes } as const;
    return { type: 'answered', heartbeatId, adverts: [], refusal };
  }
  return { type: 'missed', heartbeatId, failure: { type: failureTypeOf(error), reason, codes } };
}

function failureTypeOf(error: unknown): HeartbeatFailure['type'] {
  if (!isRpcError(error)) return 'silent';
  switch (error.code) {
    case 'DIAL_FAILED':
    case 'DIAL_TIMEOUT':
      return 'not-connected';
    case 'HANDSHAKE_FAILED':
      return 'refused';
    default:
      return 'silent';
  }
}
