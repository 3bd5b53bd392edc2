import type * as api from '@konsul/client/api';
import { answerGathered, answerRead } from '../../../kit/http/answer-read.js';
import type { ApiRequest } from '../../../kit/http/api-request.js';
import { type ApiResponse, json } from '../../../kit/http/api-response.js';
import { HttpError } from '../../../kit/http/http-error.js';
import type { TypedRoute } from '../../../kit/http/typed-route.js';
import { foldCase } from '../../../store/byte-string.js';
import type { RouteContext } from '../../route-context.js';
import { dnsObstacles } from '../explain/agent/dns-obstacle.js';
import type { ExplainContext } from '../explain/agent/inquiry.js';
import { withoutDns } from '../explain/service-verdict.js';
import { type ServiceJudge, serviceJudge } from './agent/judge-services.js';
import { judgeCounted } from './counted-services.js';
import { uiInstances, uiServices } from './endpoints.js';
import { uiInstanceSearch } from './instance-search.js';
import { type FoundKey, uiKeys } from './key-search.js';
import { uiNode, uiNodes } from './nodes.js';
import { termsOf } from './search-terms.js';
import { uiService } from './service-detail.js';
import {
  countedServiceView,
  foundKeyView,
  nodeDetailView,
  serviceDetailView,
  shortInstanceView,
  shortNodeView,
} from './views.js';

/** A search answers with at most this many keys, and with the number of all that match. */
const FOUND_COUNT_MAX = 1000;
const SEARCH_LENGTH_MAX = 1000;
/** A server pauses after a number of instances, so the cost of each must be bounded. */
const TERM_COUNT_MAX = 20;

/** The routes that list services, nodes and keys with only the fields that a table shows. */
export function listRoutes(context: ExplainContext): readonly TypedRoute[] {
  return [
    {
      path: '/v1/internal/ui/short-services',
      summary: 'Every service with the number of its instances by health.',
      methods: {
        GET(request) {
          let judge: ServiceJudge = judgeCounted;
          return answerRead(context, request, {
            endpoint: uiServices,
            query: {},
            async prepare() {
              judge = await serviceJudge(context, request.options);
            },
            answer: (services) => json(services.map((one) => countedServiceView(judge(one)))),
          });
        },
      },
    },
    {
      path: '/v1/internal/ui/service/*',
      summary: 'The verdict on a service, with its tags, metadata, upstreams and maintenance.',
      methods: {
        async GET(request) {
          const name = request.requiredTail('Missing service name');
          const node = agentNodeOf(context, request);
          const detail = await context.requester.serve(uiService, { name, node }, request.options);
          const datacenter = request.datacenter || context.config.datacenter;
          const obstacle = (await dnsObstacles(context, datacenter))(name);
          const verdict = obstacle ? withoutDns(detail.verdict, obstacle) : detail.verdict;
          return json(serviceDetailView({ ...detail, verdict }, node));
        },
      },
    },
    {
      path: '/v1/internal/ui/instances/*',
      summary:
        'The instances of a service, each with its tags, its metadata and the check that decides its health.',
      methods: {
        GET: (request) =>
          answerRead(context, request, {
            endpoint: uiInstances,
            query: { name: request.requiredTail('Missing service name') },
            answer: (instances) => json(instances.map(shortInstanceView)),
          }),
      },
    },
    {
      path: '/v1/internal/ui/instance-search',
      summary:
        'Searches all instances by name, address, tag, metadata and health. Answers with the services and nodes of the matches.',
      methods: { GET: (request) => searchInstances(context, request) },
    },
    {
      path: '/v1/internal/ui/short-nodes',
      summary: 'Every node with its health, its metadata and the number of its instances.',
      methods: {
        GET: (request) =>
          answerRead(context, request, {
            endpoint: uiNodes,
            query: {},
            answer: (nodes) => json(nodes.map(shortNodeView)),
          }),
      },
    },
    {
      path: '/v1/internal/ui/short-node/*',
      summary: 'A node with its own checks and its instances; null if there is no such node.',
      methods: {
        GET: (request) =>
          answerRead(context, request, {
            endpoint: uiNode,
            query: { name: request.requiredTail('Missing node name') },
            answer: (node) =>
              json(node === undefined ? null : nodeDetailView(node, agentNodeOf(context, request))),
          }),
      },
    },
    {
      path: '/v1/internal/ui/keys',
      summary:
        'Searches all keys. Answers with the first 1000 matches and the total number of matches.',
      methods: { GET: (request) => searchKeys(context, request) },
    },
  ];
}

/** The name of this agent's node; empty if the request is for another datacenter. */
function agentNodeOf({ config }: RouteContext, { datacenter }: ApiRequest): string {
  return datacenter === '' || datacenter === config.datacenter ? config.nodeName : '';
}

function searchOf(request: ApiRequest): string {
  const text = request.text('search');
  if (text.length > SEARCH_LENGTH_MAX) {
    throw new HttpError(
      400,
      `search has ${text.length} characters; at most ${SEARCH_LENGTH_MAX} are allowed`,
    );
  }
  return text;
}

function searchInstances(
  context: RouteContext,
  request: ApiRequest,
): Promise<ApiResponse<api.UiInstanceSearch>> {
  const search = searchOf(request);
  const termCount = termsOf(search).length;
  if (termCount > TERM_COUNT_MAX) {
    throw new HttpError(
      400,
      `search has ${termCount} terms; at most ${TERM_COUNT_MAX} are allowed`,
    );
  }
  const counts = new Map<string, number>();
  const nodes = new Set<string>();
  return answerGathered(context, request, {
    endpoint: uiInstanceSearch,
    query: { name: search },
    gather(found) {
      for (const { service, node } of found) {
        const name = foldCase(service);
        counts.set(name, (counts.get(name) ?? 0) + 1);
        nodes.add(node);
      }
    },
    answer: () =>
      json({
        Services: Array.from(counts, ([Name, InstanceCount]) => ({ Name, InstanceCount })),
        Nodes: [...nodes],
      }),
  });
}

function searchKeys(
  context: RouteContext,
  request: ApiRequest,
): Promise<ApiResponse<api.UiKeySearch>> {
  const text = searchOf(request);
  const first: FoundKey[] = [];
  let count = 0;
  return answerGathered(context, request, {
    endpoint: uiKeys,
    query: { text, isInValues: request.isOn('values') },
    gather(found) {
      first.push(...found.slice(0, FOUND_COUNT_MAX - first.length));
      count += found.length;
    },
    answer: () => json({ Count: count, Keys: first.map(foundKeyView) }),
  });
}
