import type { Cancel } from '@konsul/runtime';
import type { Serf } from '@konsul/serf';
import type { AgentContext } from '../agent-context.js';
import { createRepeater } from '../repeater.js';

const INTERVAL_MS = 30_000;

/**
 * Raises `pool-filling` for each pool that nears a limit of its size. Only servers do this: they are
 * in every pool, and the reports of its thousands of clients would all say the same.
 */
export function watchPoolSizes(
  { conditions, clock, rng, logger }: Pick<AgentContext, 'conditions' | 'clock' | 'rng' | 'logger'>,
  { lan, segments }: { readonly lan: Serf; readonly segments: ReadonlyMap<string, Serf> },
): Cancel {
  const pools = new Map([['the LAN pool', lan]]);
  for (const [name, pool] of segments) pools.set(`the segment ${name}`, pool);
  const { stop } = createRepeater({
    intervalMs: INTERVAL_MS,
    clock,
    rng,
    async task() {
      const failures = [...pools].flatMap(([subject, pool]) => {
        const warning = pool.stats().sizeWarning;
        if (warning === undefined) return [];
        const { limit, size, sizeMax } = warning;
        const evidence =
          limit === 'members'
            ? `it has ${size} members, and gossip_lan.member_limit is ${sizeMax}`
            : `its list of members takes ${size} bytes, and a join can carry ${sizeMax}`;
        return [{ subject, evidence }];
      });
      conditions.replace('pool-filling', failures);
    },
    onError: (error) => logger.warn('the sizes of the gossip pools are not checked', { error }),
  });
  return stop;
}
