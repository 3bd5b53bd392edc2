import type { ServerParts } from '../../../../cluster/server-module.js';
import type { Cause } from '../../../../request/causes.js';
import type { RequestCaller } from '../../../../request/server-role.js';
import { reachServer } from '../../../links/reach/server/reach-server.js';
import type { Diagnosis } from '../explain-datacenter.js';
import type { ServiceDiagnosis } from '../explain-service.js';
import { placesOf } from './service-elsewhere.js';

/**
 * Adds the effect of a service's `failover` block to the diagnosis of its local instances: the
 * datacenter that has taken over, and those that could not.
 */
export async function withFailover(
  server: ServerParts,
  name: string,
  asker: RequestCaller,
  { failover, isAllCritical, ...diagnosis }: ServiceDiagnosis,
): Promise<Diagnosis> {
  const { mayLearn } = server.use(reachServer);
  const targets = failover
    .map(({ datacenter }) => datacenter.toLowerCase())
    .filter(
      (target) => target !== server.context.config.datacenter && mayLearn(asker.neighbour, target),
    );
  if (targets.length === 0) return diagnosis;
  const places = await placesOf(server, name, asker);
  const usable = places.filter(
    ({ linkType, passing, warning }) => linkType !== 'lost' && passing + warning > 0,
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
    ...diagnosis,
    isWorking: diagnosis.isWorking || taker !== undefined,
    causes: [...diagnosis.causes, ...causes],
  };
}
