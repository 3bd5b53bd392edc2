import type { Cancel, Clock, Logger, Rng } from '@konsul/runtime';
import type { Serf, SerfMember } from '@konsul/serf';
import type { PartCondition } from '../telemetry/conditions.js';
import { decodeServerTags } from './gossip/member-tags.js';
import { createRepeater } from './repeater.js';

export interface KeepServersOptions {
  /** Its `members` need only list the servers. */
  readonly pool: Pick<Serf, 'members' | 'join'>;
  /** The key of the configuration that lists the addresses. */
  readonly setting: 'retry_join' | 'retry_join_wan';
  /** The present value of the setting. */
  readonly addresses: () => readonly string[];
  /** Whether a server is one of those that the setting is meant to find. */
  readonly isOther: (server: SerfMember) => boolean;
  /** The longest time between two checks. */
  readonly intervalMs: number;
  readonly clock: Clock;
  readonly rng: Rng;
  readonly logger: Logger;
}

/**
 * Joins the configured addresses again when a reload has changed them, and repeatedly while no
 * other server is alive. This is needed because gossip only retries failed members at their old
 * address. Gossip alone would not find a server that left and came back, a server that has moved,
 * or any server if only the agent's own address answered at the start.
 *
 * @returns a function that stops the checks.
 */
export function keepServers(options: KeepServersOptions): Cancel {
  const { pool, setting, addresses, isOther, logger, ...timing } = options;
  const isAlone = (): boolean =>
    !pool.members().some((member) => isLivingServer(member) && isOther(member));
  let joined = addresses().join();
  const { stop } = createRepeater({
    ...timing,
    task: async () => {
      const wanted = addresses();
      const wasAlone = isAlone();
      if (wanted.length === 0 || (!wasAlone && wanted.join() === joined)) return;
      const joinedCount = await pool.join(wanted, { ignoreOldEvents: true });
      joined = wanted.join();
      if (isAlone()) return;
      const reason = wasAlone ? 'no other server was known' : `${setting} has changed`;
      logger.info(`joined again, as ${reason}`, { joinedCount });
    },
    onError: (error) => logger.warn(`no server that ${setting} names answers`, { error }),
  });
  return stop;
}

/**
 * Wraps the joins of a pool. The condition is raised if one fails while no other server is alive,
 * and cleared once such a server is there, whichever side has joined.
 */
export function reportingJoins(
  joins: Pick<Serf, 'join'>,
  {
    pool,
    servers,
    isOther,
    condition,
  }: {
    readonly pool: Serf;
    readonly servers: () => readonly SerfMember[];
    readonly isOther: KeepServersOptions['isOther'];
    readonly condition: PartCondition;
  },
): Pick<Serf, 'join' | 'members'> {
  const isWanted = (member: SerfMember): boolean => isLivingServer(member) && isOther(member);
  pool.on('member-join', (members) => {
    if (members.some(isWanted)) condition.clear();
  });
  return {
    members: servers,
    async join(addresses, options) {
      try {
        const joinedCount = await joins.join(addresses, options);
        condition.clear();
        return joinedCount;
      } catch (error) {
        if (!servers().some(isWanted)) condition.raise(error);
        throw error;
      }
    },
  };
}

function isLivingServer({ status, tags }: SerfMember): boolean {
  return status === 'alive' && decodeServerTags(tags) !== undefined;
}
