import type * as api from '@konsul/client/api';
import { answerRead } from '../../../kit/http/answer-read.js';
import type { ApiRequest } from '../../../kit/http/api-request.js';
import { type ApiResponse, json } from '../../../kit/http/api-response.js';
import { HttpError } from '../../../kit/http/http-error.js';
import type { AnswerTo, TypedRoute } from '../../../kit/http/typed-route.js';
import type { RouteContext } from '../../route-context.js';
import { checkSchema, serviceHealthSchema } from '../catalog/filter-schemas.js';
import { listInstances } from '../catalog/instance-routes.js';
import { filterOf, nodesRequestOf } from '../catalog/list-query.js';
import { healthConnectNodes } from '../catalog/mesh-endpoints.js';
import { checkView, serviceHealthView } from '../catalog/node-views.js';
import {
  healthChecksInState,
  healthNodeChecks,
  healthServiceChecks,
  healthServiceNodes,
} from './endpoints.js';

const instances = { schema: serviceHealthSchema, viewOf: serviceHealthView, isPassingOnly };

/** The routes for the health of nodes and services. */
export function healthRoutes(context: RouteContext): readonly TypedRoute[] {
  return [
    {
      path: '/v1/health/service/*',
      summary: 'The instances of a service with their node and checks.',
      methods: {
        GET: (request) =>
          listInstances(context, request, {
            endpoint: healthServiceNodes,
            globalViewOf: serviceHealthView,
            ...instances,
          }),
      },
    },
    {
      path: '/v1/health/connect/*',
      summary: 'The proxies of a service, and its instances that need no proxy.',
      methods: {
        GET: (request) =>
          listInstances(context, request, {
            endpoint: healthConnectNodes,
            ...instances,
          }),
      },
    },
    {
      path: '/v1/health/ingress/*',
      summary:
        'Always empty: Konsul has no ingress gateways, and their config entries have no effect.',
      methods: { GET: (request) => listIngressGateways(context, request) },
    },
    {
      path: '/v1/health/node/*',
      summary: 'The checks of a node.',
      methods: { GET: (request) => listNodeChecks(context, request) },
    },
    {
      path: '/v1/health/checks/*',
      summary: 'The checks of a service.',
      methods: {
        GET: (request) => {
          const name = request.requiredTail('Missing service name');
          return listChecks(context, request, { endpoint: healthServiceChecks, name });
        },
      },
    },
    {
      path: '/v1/health/state/*',
      summary: 'The checks in one state: `passing`, `warning`, `critical` or `any`.',
      methods: {
        GET: (request) => {
          const name = request.requiredTail('Missing check state');
          return listChecks(context, request, { endpoint: healthChecksInState, name });
        },
      },
    },
  ];
}

/**
 * Always answers with an empty list. Consul finds gateways through their config entries, which
 * Konsul stores but does not use.
 */
function listIngressGateways(
  context: RouteContext,
  request: ApiRequest,
): Promise<AnswerTo<'GET /v1/health/ingress/*name'>> {
  const service = request.requiredTail('Missing service name');
  filterOf(request, serviceHealthSchema);
  return answerRead(context, request, {
    endpoint: healthConnectNodes,
    query: { nodeMeta: {}, near: '', service, tags: [], passingOnly: false },
    answer: () => json([]),
    ofPeer: [],
    isDiscovery: true,
  });
}

/** Go's spellings of true and false. The empty text, as in a bare `?passing`, also means true. */
const booleans: Readonly<Record<string, boolean>> = {
  '': true,
  '1': true,
  t: true,
  T: true,
  true: true,
  TRUE: true,
  True: true,
  '0': false,
  f: false,
  F: false,
  false: false,
  FALSE: false,
  False: false,
};

function isPassingOnly(request: ApiRequest): boolean {
  if (!request.query.has('passing')) return false;
  const word = request.text('passing');
  const isPassing = Object.hasOwn(booleans, word) ? booleans[word] : undefined;
  if (isPassing === undefined) throw new HttpError(400, 'Invalid value for ?passing');
  return isPassing;
}

function listNodeChecks(
  context: RouteContext,
  request: ApiRequest,
): Promise<AnswerTo<'GET /v1/health/node/*name'>> {
  const name = request.requiredTail('Missing node name');
  const filter = filterOf(request, checkSchema);
  return answerRead(context, request, {
    endpoint: healthNodeChecks,
    query: { name },
    filterCost: filter.cost,
    answer: (checks) => json(filter.list(checks.map(checkView))),
    ofPeer: [],
    isDiscovery: true,
  });
}

function listChecks(
  context: RouteContext,
  request: ApiRequest,
  { endpoint, name }: { readonly endpoint: typeof healthServiceChecks; readonly name: string },
): Promise<ApiResponse<readonly api.HealthCheck[]>> {
  const filter = filterOf(request, checkSchema);
  return answerRead(context, request, {
    endpoint,
    query: { ...nodesRequestOf(request, context.config), name },
    filterCost: filter.cost,
    answer: (checks) => json(filter.list(checks.map(checkView))),
    ofPeer: [],
    isDiscovery: true,
  });
}
