import type { Logger, Rng } from '@konsul/runtime';
import { shuffle } from '@konsul/runtime/core/internal';
import type { Serf } from '@konsul/serf';
import { isJoinQuery, withoutSecrets } from '../config/join-query.js';

/**
 * The maximum number of addresses to join from one query's result. The other members are then
 * discovered by gossip.
 */
const ADDRESS_COUNT_MAX = 32;

/** The error of a join that had no address to try, since its providers found none. */
export class NothingFound extends Error {
  override readonly name = 'NothingFound';
}

/**
 * Wraps a pool so that `join` also accepts queries such as `provider=aws ...`. Each join asks the
 * provider again, since machines come and go. The providers' code is loaded at the first query.
 *
 * @param signal - aborts the searches that are running.
 */
export function findingPool(
  pool: Pick<Serf, 'join'>,
  { rng, logger }: { readonly rng: Rng; readonly logger: Logger },
  signal: AbortSignal,
): Pick<Serf, 'join'> {
  const reported = new Map<string, string>();
  const find = async (text: string): Promise<readonly string[]> => {
    if (!isJoinQuery(text)) return [text];
    const { findAddresses, ownMachine } = await import('../clouds/find-addresses.js');
    const found = await findAddresses(text, ownMachine(process.env), signal);
    const addresses = [...found].sort().slice(0, ADDRESS_COUNT_MAX).join(' ');
    if (reported.get(text) !== addresses) {
      logger.info('found addresses to join', {
        by: withoutSecrets(text),
        count: found.length,
        addresses,
      });
    }
    reported.set(text, addresses);
    return shuffle(rng, found).slice(0, ADDRESS_COUNT_MAX);
  };
  return {
    async join(texts, options) {
      if (!texts.some(isJoinQuery)) return await pool.join(texts, options);
      const results = await Promise.allSettled(texts.map(find));
      const addresses = results.flatMap((one) => (one.status === 'fulfilled' ? one.value : []));
      const reasons = results.flatMap((one) =>
        one.status === 'rejected' ? one.reason.message : [],
      );
      if (addresses.length === 0) throw new NothingFound(reasons.join('; '));
      for (const reason of reasons) logger.warn('a provider finds no address to join', { reason });
      return await pool.join([...new Set(addresses)], options);
    },
  };
}
