import type { ServerParts } from '../../../../cluster/server-half.js';
import type { Cause } from '../../../../request/causes.js';
import type { Asker } from '../../../../request/server-role.js';
import { reachServer } from '../../../links/reach/server/reach-server.js';
import type { Verdict } from '../explain-datacenter.js';
import type { ServiceVerdict } from '../explain-service.js';
import { placesOf } from './service-elsewhere.js';

/**
 * Adds the effect of a service's `failover` block to the verdict on its local instances: the
 * datacenter that has taken over, and those that could not.
 */
export async function withFailover(
  server: ServerParts,
  name: string,
  asker: Asker,
  { failover, isAllCritical, ...verdict }: ServiceVerdict,
): Promise<Verdict> {
  const { mayLearn } = server.use(reachServer);
  const targets = failover
    .map(({ datacenter }) => datacenter.toLowerCase())
    .filter(
      (target) => target !== server.context.config.datacenter && mayLearn(asker.neighbour, target),
    );
  if (targets.length === 0) return verdict;
  const places = await placesOf(server, name, asker);
  const usable = places.filter(
    ({ way, passing, warning }) => way !== 'lost' && passing + warning > 0,
  );
  const isUsable = (target: string): boolean =>
    usable.some(({ datacenter }) => datacenter === target);
  const causes = targets
    .filter((target) => !isUsable(target))
    .map((target): Cause => {
      const evidence = [`${target} reports no healthy instance that this token may read`];
      return { cause: 'failover-unusable', subject: name, evidence };
    });
  const taker = isAllCritical ? targets.find(isUsable) : undefined;
  if (taker !== undefined) {
    causes.push({ cause: 'failed-over', subject: name, evidence: [`${taker} has taken over`] });
  }
  return {
    isWorking: verdict.isWorking || taker !== undefined,
    causes: [...verdict.causes, ...causes],
  };
}
