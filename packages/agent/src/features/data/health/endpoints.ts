import { listOf } from '../../../kit/access-rules.js';
import { type NameRequest, nameRequestCodec } from '../../../kit/plain-codecs.js';
import type { AccessRule, AclPermissions } from '../../../request/access-rule.js';
import type { ReadEndpoint } from '../../../request/endpoint.js';
import type { Filtered } from '../../../store/filtered.js';
import { type QueryAnswer, type State, tablesIndex } from '../../../store/state.js';
import type { WatchSet } from '../../../store/watch-set.js';
import { checksInStatus, checksOfNode, checksOfService } from '../catalog/checks.js';
import { isVisibleInstance, serviceQueryOf } from '../catalog/instance-query.js';
import { healthSharing } from '../catalog/instance-sharing.js';
import {
  mayHideInstances,
  mayHideInstancesOf,
  mayHideInstancesOn,
  readsWholeCatalog,
} from '../catalog/may-hide.js';
import {
  type ChecksRequest,
  checksCodec,
  checksRequestCodec,
  type ServiceRequest,
  serviceHealthCodec,
  serviceRequestCodec,
} from '../catalog/messages.js';
import type { HealthCheck } from '../catalog/model.js';
import { confineOrder, sortByDistance } from '../catalog/node-order.js';
import type { ServiceHealth } from '../catalog/service-health.js';
import { instancesOfService, nearestWithChecks } from '../catalog/services.js';
import { checkTable, nodeTable } from '../catalog/table.js';
import {
  checksInStateSharing,
  isStatus,
  nodeChecksSharing,
  onNodesWith,
  serviceChecksSharing,
} from './check-sharing.js';

function maySeeCheck(check: HealthCheck, may: AclPermissions): boolean {
  return (
    may({ resource: 'node', name: check.node, access: 'read' }) &&
    (check.serviceName === '' ||
      may({ resource: 'service', name: check.serviceName, access: 'read' }))
  );
}

const checksRule: AccessRule<unknown, readonly HealthCheck[]> = listOf(maySeeCheck);

/** The instances of a service, with the checks that decide their health. */
export const healthServiceNodes: ReadEndpoint<
  ServiceRequest,
  readonly ServiceHealth[],
  Filtered<ServiceHealth>
> = {
  name: 'Health.ServiceNodes',
  kind: 'read',
  rule: listOf<ServiceHealth>(isVisibleInstance),
  request: serviceRequestCodec,
  response: serviceHealthCodec,
  sharing: healthSharing('service'),
  confine: (request, rights) => confineOrder(healthServiceNodes, request, rights),
  mayHide: ({ service }, may) => mayHideInstancesOf(service, may),
  showsAll: readsWholeCatalog,
  read(state, request, watch) {
    const { index, value } = instancesOfService(state, serviceQueryOf(request), watch);
    return { index, value: nearestWithChecks(state, value, request) };
  },
};

/** The checks of a node. */
export const healthNodeChecks: ReadEndpoint<
  NameRequest,
  readonly HealthCheck[],
  Filtered<HealthCheck>
> = {
  name: 'Health.NodeChecks',
  kind: 'read',
  rule: checksRule,
  request: nameRequestCodec,
  response: checksCodec,
  sharing: nodeChecksSharing,
  mayHide: ({ name }, may) => mayHideInstancesOn(name, may),
  showsAll: readsWholeCatalog,
  read: (state, { name }, watch) => checksOfNode(state, name, watch),
};

/** The checks of the instances of a service. */
export const healthServiceChecks: ReadEndpoint<
  ChecksRequest,
  readonly HealthCheck[],
  Filtered<HealthCheck>
> = {
  name: 'Health.ServiceChecks',
  kind: 'read',
  rule: checksRule,
  request: checksRequestCodec,
  response: checksCodec,
  sharing: serviceChecksSharing,
  confine: (request, rights) => confineOrder(healthServiceChecks, request, rights),
  mayHide: ({ name }, may) => mayHideInstancesOf(name, may),
  showsAll: readsWholeCatalog,
  read: (state, request, watch) =>
    arrange(state, { request, watch, found: checksOfService(state, request.name, watch) }),
};

/**
 * The checks with a given status, or all for the status `any`; none for a status that does not
 * exist.
 */
export const healthChecksInState: ReadEndpoint<
  ChecksRequest,
  readonly HealthCheck[],
  Filtered<HealthCheck>
> = {
  name: 'Health.ChecksInState',
  kind: 'read',
  rule: checksRule,
  request: checksRequestCodec,
  response: checksCodec,
  sharing: checksInStateSharing,
  confine: (request, rights) => confineOrder(healthChecksInState, request, rights),
  mayHide: (_, may) => mayHideInstances(may),
  showsAll: readsWholeCatalog,
  read(state, request, watch) {
    if (!isStatus(request.name)) return { index: tablesIndex(state, checkTable), value: [] };
    const found = checksInStatus(state, request.name, watch);
    return arrange(state, { request, watch, found });
  },
};

/** Drops the checks of nodes that do not match the request, and sorts the rest by distance. */
function arrange(
  state: State,
  query: {
    readonly request: ChecksRequest;
    readonly watch: WatchSet;
    readonly found: QueryAnswer<Filtered<HealthCheck>>;
  },
): QueryAnswer<Filtered<HealthCheck>> {
  const { request, watch, found } = query;
  const order = { near: request.near, nodeOf: ({ node }: HealthCheck) => node };
  if (Object.keys(request.nodeMeta).length === 0) {
    return { index: found.index, value: sortByDistance(state, found.value, order) };
  }
  watch.addPrefix(nodeTable.name, '');
  const wanted = onNodesWith(state, request.nodeMeta, found.value);
  return {
    index: Math.max(found.index, tablesIndex(state, nodeTable)),
    value: sortByDistance(state, wanted, order),
  };
}
