import { isIP } from 'node:net';
import { parseEndpoint } from '@konsul/runtime/internal';
import { isSerfError, type Serf, SerfError } from '@konsul/serf';

const ADDRESS_COUNT_MAX = 256;

/**
 * Makes a dry run of a join fail like the last real join of its address, if the peer answered that one
 * and was refused. A dry run compares no members, so it cannot find such a refusal itself.
 */
export function withRefusals(join: Serf['join']): Serf['join'] {
  const refusals = new Map<string, SerfError>();
  const note = (address: string, error: unknown): void => {
    refusals.delete(address);
    if (!isSerfError(error) || refusals.size >= ADDRESS_COUNT_MAX) return;
    const { host = '' } = parseEndpoint(address, 0) ?? {};
    const joinFailures = error.joinFailures.filter(
      ({ peer, reason }) => reason === 'rejected' && (peer.host === host || isIP(host) === 0),
    );
    if (joinFailures.length > 0)
      refusals.set(address, new SerfError(error.code, error.detail, { joinFailures }));
  };
  return async (addresses, options) => {
    if (options?.isDryRun === true) {
      const count = await join(addresses, options);
      const refused = addresses.flatMap((address) => refusals.get(address) ?? []);
      if (refused.length === addresses.length && refused[0] !== undefined) throw refused[0];
      return count;
    }
    try {
      const count = await join(addresses, options);
      for (const address of addresses) refusals.delete(address);
      return count;
    } catch (error) {
      for (const address of addresses) note(address, error);
      throw error;
    }
  };
}
