import type { FilterField } from '../../../kit/filter/filter-schema.js';
import { answerRead } from '../../../kit/http/answer-read.js';
import type { ApiRequest } from '../../../kit/http/api-request.js';
import { type ApiResponse, json } from '../../../kit/http/api-response.js';
import type { ReadEndpoint } from '../../../request/endpoint.js';
import type { RouteContext } from '../../route-context.js';
import { answerGlobally, type GlobalRoute, globalScopeOf } from './global-view.js';
import { filterOf, isTranslated, nodesRequestOf } from './list-query.js';
import type { ServiceRequest } from './messages.js';
import type { AddressView } from './reachable-address.js';
import { withMergeNotice } from './unused-input.js';

/** Describes a route that lists the instances of a service. */
export interface InstanceList<Instance, View> {
  readonly endpoint: ReadEndpoint<ServiceRequest, readonly Instance[], unknown>;
  readonly schema: FilterField;
  readonly viewOf: (instance: Instance, addresses: AddressView) => View;
  /**
   * Reads from the request whether to leave out instances that have a check which is not passing.
   * Without this function, none are left out.
   */
  readonly isPassingOnly?: (request: ApiRequest) => boolean;
  /**
   * Renders an instance in a list that spans several datacenters. Without this function, the route
   * lists only one datacenter.
   */
  readonly globalViewOf?: GlobalRoute<View>['viewOf'];
}

/** Answers with the instances of the service that the path names. */
export function listInstances<Instance, View>(
  context: RouteContext,
  request: ApiRequest,
  list: InstanceList<Instance, View>,
): Promise<ApiResponse<readonly View[]>> {
  return withMergeNotice(request, readInstances(context, request, list));
}

function readInstances<Instance, View>(
  context: RouteContext,
  request: ApiRequest,
  { endpoint, schema, viewOf, isPassingOnly, globalViewOf }: InstanceList<Instance, View>,
): Promise<ApiResponse<readonly View[]>> {
  const service = request.requiredTail('Missing service name');
  const filter = filterOf(request, schema);
  const passingOnly = isPassingOnly?.(request) ?? false;
  if (globalViewOf !== undefined) {
    const scope = globalScopeOf(request);
    const shown = { service, passingOnly, filter, form: endpoint.name, viewOf: globalViewOf };
    if (scope !== undefined) return answerGlobally(context, request, { scope, ...shown });
  }
  const addresses = { isTranslated: isTranslated(request, context.config) };
  return answerRead(context, request, {
    endpoint,
    query: {
      service,
      tags: request.query.getAll('tag'),
      passingOnly,
      ...nodesRequestOf(request, context.config),
    },
    filterCost: filter.cost,
    answer: (instances) =>
      json(filter.list(instances.map((instance) => viewOf(instance, addresses)))),
    ofPeer: [],
    isDiscovery: true,
  });
}
