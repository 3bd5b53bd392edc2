import { entryNamed } from './config-lookup.js';
import { placesOf } from './listed-places.js';
import type {
  PlanProblem,
  SharePlan,
  TargetPlan,
  UpstreamPlan,
  UpstreamRequest,
} from './mesh-plan.js';
import {
  connectTimeoutOf,
  planRouting,
  planUpstreamSettings,
  type RoutedShare,
  type Routing,
  shareWithout,
  type UpstreamSettings,
} from './plan-routing.js';
import type { PlanAnswers, PlanSource, QueryResult, Reading } from './plan-source.js';
import { emptyTarget, isFarFrom, planTarget, problemOf } from './plan-target.js';
import { routeSettingsOf } from './request-routes.js';

/**
 * Plans the calls to one service. After a change of config entries, the old routes stay until each
 * list of the new ones was read or has failed once. Their addresses stay current meanwhile.
 */
export function planUpstream(
  source: PlanSource,
  request: UpstreamRequest,
): UpstreamPlan | undefined {
  if (request.wanted.isQuery) return planQuery(source, request);
  const routing = source.part(planReadyRouting, request);
  if (routing === undefined) return undefined;
  const filled = (share: RoutedShare): SharePlan => {
    const targets = share.targets.flatMap((one) => source.part(planTarget, one) ?? []);
    const hasAddress = targets.some(({ addresses }) => addresses.length > 0);
    return { ...share, targets, problem: hasAddress ? undefined : reasonFor(share, targets) };
  };
  const routes = routing.routes.map((route) => ({ ...route, shares: route.shares.map(filled) }));
  return { ...routing, routes };
}

function planReadyRouting(source: PlanSource, request: UpstreamRequest): Routing | undefined {
  const routing = source.part(planRouting, request);
  const targets = (routing?.routes ?? [])
    .flatMap(({ shares }) => shares.flatMap((share) => share.targets))
    .map((target) => source.part(planTarget, target));
  return targets.includes(undefined) ? undefined : routing;
}

function reasonFor(share: RoutedShare, targets: readonly TargetPlan[]): PlanProblem {
  const known = share.problem ?? targets.find(({ problem }) => problem)?.problem;
  if (known !== undefined) return known;
  const places = targets.map(({ service, subset, datacenter }) => {
    if (subset !== '') return `${datacenter} for the subset "${subset}" of "${service}"`;
    return service === share.service ? datacenter : `${datacenter} for "${service}"`;
  });
  const mode = share.targets
    .map(({ gatewayMode }) => gatewayMode)
    .find((one) => one === 'local' || one === 'remote');
  const kind = share.targets[0]?.calling.proxy === 'none' ? '' : ' with a proxy or serveAs';
  const gateway = mode ? `, or no healthy gateway for the mode "${mode}"` : '';
  return { message: `no healthy instance${kind} is known in ${places.join(', ')}${gateway}` };
}

function planQuery(source: PlanSource, request: UpstreamRequest): UpstreamPlan | undefined {
  const { service, datacenters } = request.wanted;
  const query = { connect: request.calling.proxy !== 'none', dc: datacenters[0] };
  const result = source.read('GET /v1/query/:id/execute', { id: service }, query);
  const resolvers = source.read('GET /v1/config/:kind', { kind: 'service-resolver' });
  const settings = source.part(planUpstreamSettings, request);
  if (result === undefined || resolvers === undefined || settings === undefined) return undefined;
  const shares = [queryShare(result, { ...request, ...settings, resolvers: resolvers.value })];
  const routes = [{ ...routeSettingsOf({}), shares }];
  return { service, protocol: settings.protocol, routes, refusal: result.refusal };
}

/** The instances that a prepared query has found. As in Consul, no gateway leads to them. */
export function queryShare(
  { value, error }: Reading<QueryResult>,
  context: Pick<UpstreamRequest, 'calling' | 'wanted'> &
    Omit<UpstreamSettings, 'protocol'> & {
      readonly resolvers: PlanAnswers['GET /v1/config/:kind'] | undefined;
    },
): SharePlan {
  const { calling, wanted, trustDomain, resolvers } = context;
  const share = shareWithout(wanted, undefined);
  if (value === undefined) {
    const problem = problemOf(error) ?? { message: 'no prepared query has this name' };
    return { ...share, targets: [], problem };
  }
  const { Service: service, Datacenter: datacenter, Nodes } = value;
  const target = { service, datacenter, subset: '', filter: '' };
  const connectTimeoutMs = connectTimeoutOf(context, entryNamed(resolvers, service));
  const addresses = placesOf(Nodes, { isFar: isFarFrom(calling, target) });
  const empty = emptyTarget({
    calling,
    target,
    gatewayMode: 'none',
    trustDomain,
    connectTimeoutMs,
  });
  const message = `the query finds no healthy instance of "${service}" with a proxy`;
  const problem = addresses.length > 0 ? undefined : { message };
  return { ...share, targets: [{ ...empty, addresses }], problem };
}
