import { timeoutSignal } from '@konsul/runtime';
import type { ServerParts } from '../../../../cluster/server-module.js';
import { hasReason, RequestError } from '../../../../request/request-error.js';
import { fromByteString } from '../../../../store/byte-string.js';
import { globalLockApply } from '../endpoints.js';
import { allLocks } from '../lock-items.js';

const ANSWER_MS_MAX = 5000;

/** Refuses a primary of an older release while locks are held, since it would let sessions take them. */
export async function refuseOlderSuccessor(
  { holder, context, requester }: ServerParts,
  to: string,
): Promise<void> {
  const [held] = allLocks(holder.state);
  if (held === undefined) return;
  // A release with global locks refuses the empty request, and an older one the endpoint.
  const empty = { action: '', key: '', holder: '', ttlMs: 0, flags: 0n, value: new Uint8Array(0) };
  const options = { datacenter: to, signal: timeoutSignal(context.clock, ANSWER_MS_MAX) };
  const failure: unknown = await requester()
    .serve(globalLockApply, empty, options)
    .catch((error: unknown) => error);
  if (!hasReason(failure, 'UNSUPPORTED')) return;
  const key = JSON.stringify(fromByteString(held.key));
  const text = `refused: "${to}", or a hub on the way, runs a release without global locks, and ${key} is locked; upgrade it, or stop the holders first`;
  throw new RequestError('INVALID', text);
}
