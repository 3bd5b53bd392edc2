import { uuidProblem } from '../../../kit/http/uuid.js';
import { fromByteString } from '../../../store/byte-string.js';
import { GLOBAL_PREFIX } from '../kv/global-keys.js';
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
