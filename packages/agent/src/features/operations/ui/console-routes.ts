import type * as api from '@konsul/client/api';
import { answerGathered, answerRead, failedRead } from '../../../kit/http/answer-read.js';
import type { ApiRequest } from '../../../kit/http/api-request.js';
import { json, jsonList, text } from '../../../kit/http/api-response.js';
import { consistencyOf } from '../../../kit/http/read-options.js';
import { inTurns, slicesOf } from '../../../kit/http/sliced-list.js';
import type { AnswerTo, TypedRoute } from '../../../kit/http/typed-route.js';
import type { ReadEndpoint } from '../../../request/endpoint.js';
import { foldCase } from '../../../store/byte-string.js';
import { catalogNodeServices, internalNodeDump } from '../../data/catalog/endpoints.js';
import { nodeInfoSchema, serviceHealthSchema } from '../../data/catalog/filter-schemas.js';
import { filterOf, type ListFilter } from '../../data/catalog/list-query.js';
import type { CatalogNode, HealthCheck, NodeService } from '../../data/catalog/model.js';
import { checkView, nodeView, serviceHealthView } from '../../data/catalog/node-views.js';
import type { NodeDump } from '../../data/catalog/nodes.js';
import { nodeServiceView } from '../../data/catalog/service-view.js';
import { isUnsupported } from '../../data/catalog/services-routes.js';
import { healthNodeChecks } from '../../data/health/endpoints.js';
import type { RouteContext } from '../../route-context.js';
import type { ExplainContext } from '../explain/agent/inquiry.js';
import { type ServiceJudge, serviceJudge } from './agent/judge-services.js';
import { judgeCounted } from './counted-services.js';
import { uiServices } from './endpoints.js';
import { uiNode } from './nodes.js';
import {
  addDumps,
  instancesOn,
  ServiceSummaries,
  type SummedService,
  summaryView,
  type WholeNode,
} from './service-summaries.js';
import { uiSummedServices } from './summed-services.js';
import { countedServiceView } from './views.js';

const ALL_NODES = { nodeMeta: {}, near: '' };
const AS_REGISTERED = { isTranslated: false };

/**
 * The routes of Consul's web interface that other consoles read, too. The two lists grow with the
 * catalog, so our own pages use the short lists instead.
 */
export function consoleRoutes(context: ExplainContext): readonly TypedRoute[] {
  return [
    {
      path: '/v1/internal/ui/services',
      summary: 'Every service with its tags and nodes, and its instances and checks by health.',
      methods: { GET: (request) => listServices(context, request) },
    },
    {
      path: '/v1/internal/ui/nodes',
      summary: 'Every node with its instances and checks.',
      methods: { GET: (request) => listNodes(context, request) },
    },
    {
      path: '/v1/internal/ui/node/*',
      summary: 'A node with its instances and checks.',
      methods: { GET: (request) => readNode(context, request) },
    },
  ];
}

function listServices(
  context: ExplainContext,
  request: ApiRequest,
): Promise<AnswerTo<'GET /v1/internal/ui/services'>> {
  const filter = filterOf(request, serviceHealthSchema);
  const datacenter = request.datacenter || context.config.datacenter;
  const summaries = new ServiceSummaries();
  const summed = new Map<string, SummedService>();
  let judge: ServiceJudge = judgeCounted;
  const viewsOf = (counted: api.UiService): readonly api.UiSummarizedService[] => {
    const view = Object.assign(
      counted,
      summaryView(summed.get(foldCase(counted.Name)), datacenter),
    );
    if (!filter.isActive) return [view];
    const matches = summaries.instanceCountsOf(counted.Name);
    return matches.InstanceCount === 0 ? [] : [Object.assign(view, matches)];
  };
  return answerRead(context, request, {
    endpoint: uiServices,
    query: {},
    async prepare() {
      const ofServer = filter.isActive ? [] : await sumsOfServer(context, request);
      if (ofServer.length === 0) await addInstances(context, request, filter, summaries);
      for (const one of [...ofServer, ...summaries.services()]) summed.set(one.key, one);
      judge = await serviceJudge(context, request.options);
    },
    answer: (services) => json(services.flatMap((one) => viewsOf(countedServiceView(judge(one))))),
  });
}

/** Empty if the caller may see only a part of the catalog. */
async function sumsOfServer(
  context: RouteContext,
  request: ApiRequest,
): Promise<readonly SummedService[]> {
  const found: SummedService[] = [];
  try {
    for await (const some of partsOf(context, request, uiSummedServices, {})) found.push(...some);
  } catch (error) {
    if (isUnsupported(error)) return [];
    throw error;
  }
  return found;
}

/** Fetches the whole catalog, and adds the instances that pass the filter. */
async function addInstances(
  context: RouteContext,
  request: ApiRequest,
  filter: ListFilter,
  summaries: ServiceSummaries,
): Promise<void> {
  const nodes: WholeNode[] = [];
  for await (const dumps of partsOf(context, request, internalNodeDump, ALL_NODES)) {
    addDumps(nodes, dumps);
  }
  const instances = matching(context, request, instancesOn(nodes), filter, (instance) =>
    serviceHealthView(instance, AS_REGISTERED),
  );
  for await (const some of instances) for (const instance of some) summaries.add(instance);
}

function listNodes(
  context: RouteContext,
  request: ApiRequest,
): Promise<AnswerTo<'GET /v1/internal/ui/nodes'>> {
  const filter = filterOf(request, nodeInfoSchema);
  const nodes: WholeNode[] = [];
  return answerGathered(context, request, {
    endpoint: internalNodeDump,
    query: ALL_NODES,
    gather: (dumps) => addDumps(nodes, dumps),
    async answer() {
      const wanted: NodeDump[] = [];
      for await (const some of matching(context, request, nodes, filter, nodeInfoView)) {
        wanted.push(...some);
      }
      return jsonList(wanted, nodeInfoView);
    },
  });
}

function readNode(
  context: RouteContext,
  request: ApiRequest,
): Promise<AnswerTo<'GET /v1/internal/ui/node/*node'>> {
  const query = { name: request.requiredTail('Missing node name') };
  let node: CatalogNode | undefined;
  const services: NodeService[] = [];
  const checks: HealthCheck[] = [];
  return answerRead(context, request, {
    // This read waits for a change of the node, its instances or its checks.
    endpoint: uiNode,
    query,
    async prepare() {
      for await (const parts of partsOf(context, request, catalogNodeServices, query)) {
        for (const part of parts) {
          if (part.type === 'node') node = part.node;
          else services.push(part.service);
        }
      }
      for await (const some of partsOf(context, request, healthNodeChecks, query)) {
        checks.push(...some);
      }
    },
    answer: (found) =>
      found === undefined || node === undefined
        ? text(404, '')
        : json(nodeInfoView({ node, services, checks })),
  });
}

function nodeInfoView({ node, services, checks }: NodeDump): api.UiNodeInfo {
  const { ID, Node, Address, TaggedAddresses, Meta } = nodeView(node, AS_REGISTERED);
  return {
    ID,
    Node,
    Address,
    TaggedAddresses,
    Meta,
    Services: services.map((service) => nodeServiceView(service, AS_REGISTERED)),
    Checks: checks.map(checkView),
  };
}

/** Reads a list in parts, with the consistency of the request but without its wait. */
async function* partsOf<Query, Item>(
  { requester }: RouteContext,
  request: ApiRequest,
  endpoint: ReadEndpoint<Query, readonly Item[], unknown>,
  query: Query,
): AsyncGenerator<readonly Item[]> {
  const options = { inParts: true, ...consistencyOf(request), ...request.options };
  const { value, rest } = await requester.read(endpoint, query, options).catch((error: unknown) => {
    throw failedRead(error);
  });
  yield value;
  yield* rest ?? [];
}

/** Yields the items whose JSON passes the filter, some in each turn of the event loop. */
async function* matching<Item>(
  { turns }: RouteContext,
  { signal }: ApiRequest,
  items: Iterable<Item>,
  filter: ListFilter,
  viewOf: (item: Item) => unknown,
): AsyncGenerator<readonly Item[]> {
  for await (const some of inTurns<Item>(slicesOf(items, filter.cost), turns, signal)) {
    yield filter.isActive ? some.filter((item) => filter.matches(viewOf(item))) : some;
  }
}
