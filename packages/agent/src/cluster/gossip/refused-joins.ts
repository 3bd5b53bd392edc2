import { isIP } from 'node:net';
import { parseEndpoint } from '@konsul/runtime/internal';
import { isSerfError, type Serf, SerfError } from '@konsul/serf';

const ADDRESS_COUNT_MAX = 256;

type Failures = SerfError['joinFailures'];

/**
 * Makes a dry run of a join fail like the last real join of its address, if the peer answered that one
 * and was refused. A dry run compares no members, so it cannot find such a refusal itself.
 */
export function withRefusals(join: Serf['join']): Serf['join'] {
  const refusals = new Map<string, Failures>();
  const note = (address: string, failures: Failures): void => {
    const { host = '', port = 0 } = parseEndpoint(address, 0) ?? {};
    // A failure names the IP address of its peer, which any of the host names may have.
    const own = failures.filter(
      ({ peer, reason }) =>
        reason === 'rejected' &&
        (isIP(host) === 0 || peer.host === host) &&
        (port === 0 || peer.port === port),
    );
    refusals.delete(address);
    if (own.length > 0 && refusals.size < ADDRESS_COUNT_MAX) refusals.set(address, own);
  };
  return async (addresses, options) => {
    if (options?.isDryRun === true) {
      const count = await join(addresses, options);
      if (!addresses.every((address) => refusals.has(address))) return count;
      const joinFailures = addresses.flatMap((address) => refusals.get(address) ?? []);
      throw new SerfError('JOIN_FAILED', 'the last join was refused', { joinFailures });
    }
    const failures: Failures[number][] = [];
    try {
      return await join(addresses, {
        ...options,
        onPeerFailed(failure) {
          failures.push(failure);
          options?.onPeerFailed?.(failure);
        },
      });
    } catch (error) {
      if (isSerfError(error)) failures.push(...error.joinFailures);
      throw error;
    } finally {
      for (const address of addresses) note(address, failures);
    }
  };
}
