import { AGENT_SERVICES } from '../../../config/agent-services.js';
import type { AclPermissions } from '../../../request/access-rule.js';
import { foldCase } from '../../../store/byte-string.js';
import { allOf } from '../../../store/filtered.js';
import type { State } from '../../../store/state.js';
import { ignoredWatches } from '../../../store/watch-set.js';
import { isAgentlessNode } from '../../data/catalog/agentless-nodes.js';
import { isVisibleInstance } from '../../data/catalog/instance-query.js';
import { CONNECT_PROXY } from '../../data/catalog/mesh.js';
import { meshInstancesOf } from '../../data/catalog/mesh-instances.js';
import type { CatalogNode, FailoverTarget, NodeService } from '../../data/catalog/model.js';
import { SERF_CHECK_ID } from '../../data/catalog/reserved-names.js';
import { type ServiceHealth, worstOf } from '../../data/catalog/service-health.js';
import { instancesOfService, withChecks } from '../../data/catalog/services.js';
import type { Cause } from './causes.js';
import { checkAgeTexts } from './check-age.js';
import { checkCauses } from './check-causes.js';
import { compareRegistrations } from './compare-registrations.js';
import { deadRoutes } from './dead-routes.js';
import { agentlessCauses, hiddenCauses, hiddenCountOf } from './explain-agentless.js';
import type { Diagnosis } from './explain-datacenter.js';
import { inWords } from './explanation.js';
import { hasSeveralMachines, loopbackInstances } from './loopback-instances.js';
import { upstreamReferences } from './references.js';
import { placeText, type Resolution, resolutionOf, withRefusing } from './resolution.js';
import {
  type HealthCounts,
  serviceVerdict,
  withDeadRoutes,
  withHidden,
  withUnreachable,
} from './service-verdict.js';
import { sharedPortNotes } from './shared-ports.js';
import { unprobedText } from './unprobed.js';
import { countOf, type Verdict } from './verdict.js';

/** The most instances that are described. */
const SHOWN_COUNT_MAX = 20;
const UPSTREAM_CALLS =
  'calls to its upstreams; each destination must be healthy, be in the service mesh, and admit this service';

/** The diagnosis of the local instances of a service. */
export interface ServiceDiagnosis extends Diagnosis {
  readonly verdict: Verdict;
  /** The instances that the caller may read. */
  readonly instances: readonly ServiceHealth[];
  /** Likewise its proxies, and its instances that need no proxy. */
  readonly inMesh: readonly ServiceHealth[];
  readonly resolution: Resolution | undefined;
  /** The datacenters of the service's `failover` block. */
  readonly failover: readonly FailoverTarget[];
  /** Whether all instances are critical, which sends callers to those datacenters. */
  readonly isAllCritical: boolean;
}

/**
 * Tells whether a service works, and why its unhealthy instances and proxies fail. Returns
 * undefined if the catalogue has neither an instance nor a proxy of the service and no resolver
 * stands in for them, or if the caller may not read the service. Instances that the caller may not
 * read do not count.
 *
 * @param refusingCount counts a service's instances whose agents report that they listen only on loopback.
 * @param isProbed whether the servers run the checks of a node.
 */
export function explainService(
  state: State,
  service: string,
  may: AclPermissions,
  refusingCount: (service: string) => number = () => 0,
  isProbed: (node: CatalogNode) => boolean = isAgentlessNode,
): ServiceDiagnosis | undefined {
  if (!may({ resource: 'service', name: service, access: 'read' })) return undefined;
  let isAnyHidden = false;
  const healthOf = (find: typeof instancesOfService): readonly ServiceHealth[] => {
    const all = allOf(withChecks(state, find(state, { service }, ignoredWatches).value));
    const visible = all.filter((instance) => isVisibleInstance(instance, may));
    isAnyHidden ||= visible.length < all.length;
    return visible;
  };
  const instances = healthOf(instancesOfService);
  const inMesh = healthOf(meshInstancesOf);
  const resolution = withRefusing(resultOf(resolutionOf(state, service)), refusingCount);
  const isRedirected =
    resolution?.datacenter === '' && foldCase(resolution.service) !== foldCase(service);
  const delisted = hiddenCauses(state, service, may);
  const foundCount = instances.length + inMesh.length + delisted.length;
  if (foundCount === 0 && !isAnyHidden && !isRedirected) return undefined;
  const onLoopback = visibleOnLoopback(state, service, may);
  const counts = withUnreachable(
    countsOf(instances),
    countsOf(inMesh),
    onLoopback.length,
    refusingCount(service),
  );
  const routes = resultOf(deadRoutes(state, service, may));
  const ofListed = serviceVerdict(counts.instances, counts.mesh, resolution);
  const judged = withHidden(ofListed, hiddenCountOf(state, service, may));
  const verdict =
    routes.causes.length > 0 && inMesh.length > 0 ? withDeadRoutes(judged, routes.isAll) : judged;
  const mismatches = compareRegistrations(instances, inMesh);
  const ill = instances.filter(isIll);
  const illProxies = inMesh.filter((one) => one.service.kind === CONNECT_PROXY && isIll(one));
  const isWorking = verdict.status !== 'critical';
  // Beside working instances, hidden ones are most likely gone on purpose.
  const ofDelisted = isWorking ? delisted.map(inWords) : [];
  return {
    verdict,
    instances,
    inMesh,
    resolution,
    failover: instances.find((one) => one.service.failover !== undefined)?.service.failover ?? [],
    isAllCritical: !isAnyHidden && instances.every(({ checks }) => worstOf(checks) === 'critical'),
    isWorking,
    checked: [
      `the catalog, which lists ${countOf(instances.length, 'instance')}${isAnyHidden ? ' that this token may read' : ''}`,
      ...checkAgeTexts([...instances, ...inMesh], isProbed),
    ],
    unchecked: [...uncheckedOf(service, instances, inMesh, isProbed), ...routes.unchecked],
    // Nobody calls the services by which servers show their own state.
    notes: AGENT_SERVICES.includes(service)
      ? []
      : [...mismatches.notes, ...sharedPortNotes(state, instances, may), ...ofDelisted],
    otherPort: inMesh.length > 0 ? undefined : unprobedText(instances.filter((one) => !isIll(one))),
    causes: [
      ...resolverCauses(service, resolution),
      ...routes.causes,
      ...mismatches.causes,
      ...onLoopback.slice(0, SHOWN_COUNT_MAX).map(loopbackCause),
      ...ill
        .slice(0, SHOWN_COUNT_MAX)
        .flatMap((one) => agentlessCauses(state, one) ?? causesOf(one)),
      ...(isWorking ? [] : delisted),
      ...illProxies.slice(0, SHOWN_COUNT_MAX).flatMap((proxy) => causesOfProxy(proxy, ill)),
      ...(isAnyHidden ? [unreadableCause(service)] : []),
    ],
  };
}

function visibleOnLoopback(
  state: State,
  service: string,
  may: AclPermissions,
): readonly NodeService[] {
  if (!resultOf(hasSeveralMachines(state))) return [];
  return allOf(loopbackInstances(state, service)).filter(
    ({ node, service: name }) =>
      may({ resource: 'node', name: node, access: 'read' }) &&
      may({ resource: 'service', name, access: 'read' }),
  );
}

function resultOf<Result>(steps: Generator<unknown, Result>): Result {
  for (;;) {
    const step = steps.next();
    if (step.done) return step.value;
  }
}

function resolverCauses(service: string, resolution: Resolution | undefined): readonly Cause[] {
  if (resolution?.lacksProxy) {
    const evidence = [`it sends callers to ${placeText(resolution)}, which has no working proxy`];
    return [{ cause: 'resolver-empty', subject: service, evidence }];
  }
  if (resolution?.outcome !== 'empty') return [];
  const evidence = [`it sends callers to ${placeText(resolution)}`];
  return [{ cause: 'resolver-empty', subject: service, evidence }];
}

function unreadableCause(subject: string): Cause {
  return { cause: 'instances-hidden', subject, evidence: ['access control hides them'] };
}

function loopbackCause({ id, node, address }: NodeService): Cause {
  const evidence = [`its address is ${address}, and the datacenter has several machines`];
  return { cause: 'address-loopback', subject: `${id} on ${node}`, evidence };
}

/** Names the instances that count as working, although nothing would notice their failure. */
function uncheckedOf(
  name: string,
  instances: readonly ServiceHealth[],
  inMesh: readonly ServiceHealth[],
  isProbed: (node: CatalogNode) => boolean,
): readonly string[] {
  const lacking = (has: (instance: ServiceHealth) => boolean, why: string): readonly string[] => {
    const found = instances.filter((one) => !has(one));
    const [first] = found;
    if (first === undefined) return [];
    const more = found.length > 1 ? ` and ${found.length - 1} more` : '';
    return [`the health of ${first.service.id} on ${first.node.node}${more}: ${why}`];
  };
  return [
    ...lacking(
      ({ checks }) => checks.some(({ serviceId }) => serviceId !== ''),
      'it has no check, so it is listed even if dead',
    ),
    ...lacking(
      ({ node, checks }) =>
        isProbed(node) || checks.some(({ checkId }) => checkId === SERF_CHECK_ID),
      'its node has no agent that runs checks',
    ),
    ...(inMesh.length > 0 ? [`intentions; konsul intention check CALLER ${name} tests one`] : []),
    ...(upstreamReferences(inMesh).length > 0 ? [UPSTREAM_CALLS] : []),
  ];
}

function countsOf(instances: readonly ServiceHealth[]): HealthCounts {
  const counts = { passing: 0, warning: 0, critical: 0 };
  for (const { checks } of instances) counts[worstOf(checks)] += 1;
  return counts;
}

function isIll({ checks }: ServiceHealth): boolean {
  return worstOf(checks) !== 'passing';
}

function causesOf({ node, service, checks }: ServiceHealth): readonly Cause[] {
  return checkCauses(`${service.id} on ${node.node}`, checks);
}

/**
 * Explains an unhealthy proxy. If the instance behind it is unhealthy, too, the proxy's alias check
 * and the checks of the node are left out, because they repeat the causes of that instance.
 */
function causesOfProxy(proxy: ServiceHealth, ill: readonly ServiceHealth[]): readonly Cause[] {
  const servedId = proxy.service.proxy?.destinationServiceId;
  const isRepeating = ill.some(
    ({ node, service }) => node.node === proxy.node.node && service.id === servedId,
  );
  const checks = proxy.checks.filter(
    ({ serviceId, type }) => !isRepeating || (serviceId !== '' && type !== 'alias'),
  );
  return causesOf({ ...proxy, checks }).map((one) =>
    one.cause === 'checks-failing' ? { ...one, cause: 'proxy-failing' } : one,
  );
}
