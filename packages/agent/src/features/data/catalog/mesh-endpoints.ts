import { demandAll, listOf } from '../../../kit/access-rules.js';
import type { ReadEndpoint } from '../../../request/endpoint.js';
import type { Filtered } from '../../../store/filtered.js';
import { isVisibleInstance, serviceQueryOf } from './instance-query.js';
import { healthSharing, instanceSharing } from './instance-sharing.js';
import { readsWholeCatalog } from './may-hide.js';
import { meshInstancesOf } from './mesh-instances.js';
import {
  type ServiceRequest,
  serviceHealthCodec,
  serviceInstancesCodec,
  serviceRequestCodec,
} from './messages.js';
import { sortByDistance } from './node-order.js';
import type { ServiceHealth } from './service-health.js';
import { nearestWithChecks, type ServiceInstance } from './services.js';

/** The instances through which the mesh reaches a service, whatever their health. */
export const catalogConnectNodes: ReadEndpoint<
  ServiceRequest,
  readonly ServiceInstance[],
  Filtered<ServiceInstance>
> = {
  name: 'Catalog.ConnectNodes',
  kind: 'read',
  rule: listOf(isVisibleInstance),
  request: serviceRequestCodec,
  response: serviceInstancesCodec,
  sharing: instanceSharing('connect'),
  showsAll: readsWholeCatalog,
  read(state, request, watch) {
    const { index, value } = meshInstancesOf(state, serviceQueryOf(request), watch);
    const order = { near: request.near, nodeOf: ({ node }: ServiceInstance) => node.node };
    return { index, value: sortByDistance(state, value, order) };
  },
};

/** The instances through which the mesh reaches a service, with the checks that decide their health. */
export const healthConnectNodes: ReadEndpoint<
  ServiceRequest,
  readonly ServiceHealth[],
  Filtered<ServiceHealth>
> = {
  name: 'Health.ConnectNodes',
  kind: 'read',
  rule: {
    ...listOf<ServiceHealth>(isVisibleInstance),
    authorise: demandAll<ServiceRequest>(({ service }) => [
      { resource: 'service', name: service, access: 'read' },
    ]).authorise,
  },
  request: serviceRequestCodec,
  response: serviceHealthCodec,
  sharing: healthSharing('connect'),
  showsAll: readsWholeCatalog,
  read(state, request, watch) {
    const { index, value } = meshInstancesOf(state, serviceQueryOf(request), watch);
    return { index, value: nearestWithChecks(state, value, request) };
  },
};
