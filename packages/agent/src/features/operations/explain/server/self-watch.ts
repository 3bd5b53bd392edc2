import { createRepeater, type Repeater } from '../../../../cluster/repeater.js';
import type { ServerParts } from '../../../../cluster/server-module.js';
import { isDiskFull } from './disk-space.js';

const INTERVAL_MS = 5000;

/** The gossip tag by which a server tells the others that its disk is full. */
export const DISK_TAG = 'disk';
export const DISK_IS_FULL = 'full';

/**
 * Checks this server at short intervals. Announces by gossip when its disk is nearly full, since a
 * server that stops then cannot start again, and cannot be asked. Also measures the fraction of
 * servers that are alive in the pools shared with other datacenters.
 *
 * @returns a function that stops the checks.
 */
export function watchSelf(server: ServerParts): () => void {
  const { context, dataDirectory, lan, widePools } = server;
  const { clock, rng, logger, metrics } = context;
  let wasFull = false;
  const repeater: Repeater = createRepeater({
    intervalMs: INTERVAL_MS,
    clock,
    rng,
    async task() {
      metrics.gauge('federation.wan_gossip_health', aliveShareOf(server));
      const isFull = await isDiskFull(dataDirectory);
      if (!isFull && !wasFull) return;
      for (const pool of [lan, ...widePools()]) {
        const { [DISK_TAG]: reported, ...tags } = pool.localMember().tags;
        const wanted = isFull ? DISK_IS_FULL : undefined;
        if (reported !== wanted)
          await pool.setTags(isFull ? { ...tags, [DISK_TAG]: DISK_IS_FULL } : tags);
      }
      if (isFull !== wasFull && isFull) logger.error('the disk of the data directory is full');
      wasFull = isFull;
    },
    onError: (error) => logger.warn('the state of the disk is not announced', { error }),
  });
  repeater.trigger();
  return () => repeater.stop();
}

/**
 * The fraction of servers that are alive in the pools shared with other datacenters; 1 if these
 * pools have no members.
 */
function aliveShareOf({ widePools }: ServerParts): number {
  const members = widePools().flatMap((pool) => pool.members());
  const present = members.filter(({ status }) => status !== 'left');
  const alive = present.filter(({ status }) => status === 'alive');
  return present.length === 0 ? 1 : alive.length / present.length;
}
