import type { ReadOptions, Requester } from '../../../../request/requester.js';
import { tokenRights } from '../token-rights.js';

/** Asks for the `expirationTimeMs` of the caller's token. Undefined if the server lacks the token. */
export async function readExpiry(
  requester: Requester,
  caller: Pick<ReadOptions, 'token' | 'datacenter' | 'namedDatacenter'>,
): Promise<number | undefined> {
  const request = { secretId: caller.token ?? '', datacenter: caller.datacenter ?? '' };
  const { value } = await requester.read(tokenRights, request, { ...caller, consistency: 'stale' });
  return value[0]?.expirationTimeMs;
}
