import { AgentError } from '../../../errors.js';
import type { ApiKvPair } from '../kv/pair.js';

/**
 * The values of a key's `Flags` field that mark the key as a lock. Source: the conventions of
 * Consul's clients.
 */
export const SINGLE_FLAGS = 0x2ddccbc058a50c18n;
export const SHARED_FLAGS = 0xe0f69a2baa414de0n;

/**
 * Refuses a key that is already used for something other than the requested kind of lock.
 *
 * @param limit - the number of simultaneous holders of the requested lock.
 */
export function refuseOtherUse({ key, flags }: ApiKvPair, limit: number): void {
  const isShared = limit > 1;
  if (flags === (isShared ? SHARED_FLAGS : SINGLE_FLAGS)) return;
  const name = JSON.stringify(key);
  const reason =
    flags === SINGLE_FLAGS
      ? `${name} is a lock for one, and -n=${limit} asks for one that several share; leave out -n`
      : flags === SHARED_FLAGS
        ? `${name} is a lock that several share, and this asks for one alone; give the -n of the others`
        : `${name} was written by something else`;
  const text = `Existing key does not match lock use: ${reason}, or take another prefix`;
  throw new AgentError('UNEXPECTED_RESPONSE', text);
}
