import type { ServerParts } from '../../../../cluster/server-module.js';
import type { RequestCaller } from '../../../../request/server-role.js';
import { tableKey } from '../../../../store/byte-string.js';
import { treeOf } from '../../../../store/state.js';
import { isAgentlessNode, isMarkedExternal } from '../../../data/catalog/agentless-nodes.js';
import type { CatalogNode } from '../../../data/catalog/model.js';
import { serviceTable } from '../../../data/catalog/table.js';
import { reachServer } from '../../../links/reach/server/reach-server.js';
import { refusingCounts } from '../agent/refusing-counts.js';
import type { Cause } from '../causes.js';
import { explainService, type ServiceDiagnosis } from '../explain-service.js';
import { targetsOf } from '../resolution.js';
import { failedOver, withoutHttp } from '../service-verdict.js';
import { placesOf } from './service-elsewhere.js';

/**
 * Judges a service by the catalogue, the reports of its agents, and the summaries of the datacenters
 * to which it fails over. Returns undefined where {@link explainService} does.
 */
export async function inquireService(
  server: ServerParts,
  name: string,
  asker: RequestCaller,
): Promise<ServiceDiagnosis | undefined> {
  const { holder, context, requester } = server;
  const instances = treeOf(holder.state, serviceTable, 'service');
  const names = [name, ...targetsOf(holder.state, name).map(({ service }) => service)];
  const hasInstances = names.some((one) => instances.count(tableKey(one)) > 0);
  const parts = { requester: requester(), clock: context.clock };
  const refusing = hasInstances ? await refusingCounts(parts, { token: asker.token }) : undefined;
  const probesExternal = context.config.agentless.checkTargets.length > 0;
  const isProbed = (node: CatalogNode): boolean =>
    (probesExternal && isMarkedExternal(node)) || isAgentlessNode(node);
  const local = explainService(holder.state, name, asker.may, refusing, isProbed);
  if (local === undefined) return undefined;
  const diagnosis = await withFailover(server, name, asker, local);
  const isSentAway = local.resolution?.outcome === 'remote' && local.isAllCritical;
  return isSentAway && !diagnosis.isWorking
    ? await withRemoteTargets(server, name, asker, diagnosis)
    : diagnosis;
}

/**
 * Adds the effect of a service's `failover` block to the diagnosis of its local instances: the
 * datacenter that has taken over, and those that could not.
 */
async function withFailover(
  server: ServerParts,
  name: string,
  asker: RequestCaller,
  diagnosis: ServiceDiagnosis,
): Promise<ServiceDiagnosis> {
  const { mayLearn } = server.use(reachServer);
  const targets = diagnosis.failover
    .map(({ datacenter }) => datacenter.toLowerCase())
    .filter(
      (target) => target !== server.context.config.datacenter && mayLearn(asker.neighbour, target),
    );
  if (targets.length === 0) return diagnosis;
  const usable = await usablePlaces(server, name, asker);
  const unusable = targets
    .filter((target) => !usable.includes(target))
    .map((target): Cause => {
      const evidence = [`${target} reports no healthy instance that this token may read`];
      return { cause: 'failover-unusable', subject: name, evidence };
    });
  const causes = [...diagnosis.causes, ...unusable];
  const taker = targets.find((target) => usable.includes(target));
  if (taker === undefined || !diagnosis.isAllCritical) return { ...diagnosis, causes };
  return {
    ...diagnosis,
    isWorking: true,
    verdict: failedOver(diagnosis.verdict, taker),
    causes: [...causes, takenOver(name, taker)],
  };
}

/** Adds the first datacenter with a healthy instance to which the service's resolver leads. */
async function withRemoteTargets(
  server: ServerParts,
  name: string,
  asker: RequestCaller,
  diagnosis: ServiceDiagnosis,
): Promise<ServiceDiagnosis> {
  for (const { service, datacenter } of targetsOf(server.holder.state, name)) {
    if (!(await usablePlaces(server, service, asker)).includes(datacenter)) continue;
    const reason = `Its service-resolver sends callers to ${service} in ${datacenter}.`;
    return {
      ...diagnosis,
      isWorking: true,
      verdict: withoutHttp(diagnosis.verdict, reason),
      causes: [...diagnosis.causes, takenOver(name, datacenter)],
    };
  }
  return diagnosis;
}

/** The other datacenters that report a healthy instance of a service. */
async function usablePlaces(
  server: ServerParts,
  service: string,
  asker: RequestCaller,
): Promise<readonly string[]> {
  const places = await placesOf(server, service, asker);
  return places
    .filter(({ linkType, passing, warning }) => linkType !== 'lost' && passing + warning > 0)
    .map(({ datacenter }) => datacenter);
}

function takenOver(subject: string, datacenter: string): Cause {
  return { cause: 'failed-over', subject, evidence: [`${datacenter} has taken over`] };
}
