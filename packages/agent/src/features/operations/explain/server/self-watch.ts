import { createRepeater, type Repeater } from '../../../../cluster/repeater.js';
import type { ServerParts } from '../../../../cluster/server-module.js';
import type { DataDirectory } from '../../../../config/data-directory.js';

/**
 * The free space below which a disk counts as full, because the server will soon be unable to write
 * its log.
 */
const FREE_BYTES_MIN = 32 * 1024 * 1024;

/**
 * Whether the disk of a data directory has too little space. False if there is no directory or the
 * free space cannot be read.
 */
export async function isDiskFull(
  directory: Pick<DataDirectory, 'disk' | 'path'> | undefined,
): Promise<boolean> {
  const freeBytes = await directory?.disk.freeBytes?.(directory.path).catch(() => undefined);
  return freeBytes !== undefined && freeBytes < FREE_BYTES_MIN;
}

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
