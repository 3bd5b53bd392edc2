import { uuidProblem } from '../../../kit/http/uuid.js';
import { RequestError } from '../../../request/request-error.js';
import { fromByteString } from '../../../store/byte-string.js';
import { isSameBytes } from '../../../store/structural-equality.js';
import { GLOBAL_PREFIX } from '../kv/global-keys.js';
import type { GlobalLock } from '../kv/global-lock-table.js';
import type { KvPair } from '../kv/table.js';
import type { GlobalLockRequest } from './endpoints.js';

const TTL_MS_MIN = 1000;
const TTL_MS_MAX = 86_400_000;

/** Why a request is not valid; undefined if it is. */
export function problemOf({ action, key, holder, ttlMs }: GlobalLockRequest): string | undefined {
  if (!key.startsWith(GLOBAL_PREFIX)) {
    const name = JSON.stringify(fromByteString(key));
    return `a global lock needs a key below ${GLOBAL_PREFIX}, got ${name}; lock other keys with a session`;
  }
  if (action === 'read') return undefined;
  if (!['acquire', 'renew', 'release'].includes(action)) return `unknown action "${action}"`;
  const problem = uuidProblem(holder);
  if (problem !== undefined) return `${action} must name the holder by a UUID: ${problem}`;
  if (action !== 'acquire' || (ttlMs >= TTL_MS_MIN && ttlMs <= TTL_MS_MAX)) return undefined;
  return `ttl must be 1s to 24h, got ${ttlMs}ms`;
}

/**
 * A holder's repeated `acquire` only renews its lock.
 *
 * @throws RequestError `INVALID` if the request asks for anything else.
 */
export function refuseChange(
  { ttlMs, flags, value }: GlobalLockRequest,
  lock: GlobalLock,
  pair: KvPair | undefined,
): void {
  const refuse = (what: string): never => {
    const text = `the holder has this lock with ${what}; repeat the same request, or release the lock first`;
    throw new RequestError('INVALID', text);
  };
  if (ttlMs !== lock.ttlMs) refuse(`a ttl of ${lock.ttlMs}ms, not ${ttlMs}ms`);
  if (flags !== lock.flags) refuse(`the flags ${lock.flags}, not ${flags}`);
  if (value.length > 0 && pair && !isSameBytes(value, pair.value)) refuse('another value');
}
