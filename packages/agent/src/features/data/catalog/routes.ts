import type * as api from '@konsul/client/api';
import { answerRead } from '../../../kit/http/answer-read.js';
import type { ApiRequest } from '../../../kit/http/api-request.js';
import { type ApiResponse, asMap, inField, json } from '../../../kit/http/api-response.js';
import type { AnswerTo, TypedRoute } from '../../../kit/http/typed-route.js';
import type { RouteContext } from '../../route-context.js';
import { deregistrationBody, registrationBody } from './catalog-registration.js';
import {
  catalogDatacenters,
  catalogDeregister,
  catalogListNodes,
  catalogNodeServices,
  catalogRegister,
  catalogServiceNodes,
} from './endpoints.js';
import { nodeSchema, serviceNodeSchema, serviceSchema } from './filter-schemas.js';
import { listInstances } from './instance-routes.js';
import { filterOf, isTranslated, nodesRequestOf } from './list-query.js';
import { meantDatacenter } from './local-name.js';
import { catalogConnectNodes } from './mesh-endpoints.js';
import type { NodePart } from './messages.js';
import { nodeView } from './node-views.js';
import { nodeServiceView, serviceNodeView } from './service-view.js';
import { listServices } from './services-routes.js';
import { withMergeNotice } from './unused-input.js';

const instances = { schema: serviceNodeSchema, viewOf: serviceNodeView };

/** The routes of the catalogue. */
export function catalogRoutes(context: RouteContext): readonly TypedRoute[] {
  const { requester, config } = context;
  const meant = (name: string): Promise<string> =>
    meantDatacenter(name, config.datacenter, requester);
  return [
    {
      path: '/v1/catalog/register',
      summary: 'Writes a node, service or check into the catalog directly, without an agent.',
      methods: {
        PUT: async (request) => {
          const command = await registrationBody(request, config.datacenter);
          const datacenter = await meant(command.node.datacenter);
          const node = { ...command.node, datacenter };
          return json(
            await requester.write(catalogRegister, { ...command, node }, request.options),
          );
        },
      },
    },
    {
      path: '/v1/catalog/deregister',
      summary: 'Removes a node, service or check from the catalog directly, without an agent.',
      methods: {
        PUT: async (request) => {
          const command = await deregistrationBody(request, config.datacenter);
          const datacenter = await meant(command.datacenter);
          return json(
            await requester.write(catalogDeregister, { ...command, datacenter }, request.options),
          );
        },
      },
    },
    {
      path: '/v1/catalog/datacenters',
      summary: 'The known datacenters, the nearest first.',
      methods: {
        GET: async ({ options }) => json(await requester.serve(catalogDatacenters, {}, options)),
      },
    },
    {
      path: '/v1/catalog/nodes',
      summary: 'The nodes.',
      methods: { GET: (request) => listNodes(context, request) },
    },
    {
      path: '/v1/catalog/services',
      summary: 'The names of services with their tags.',
      methods: { GET: (request) => listServices(context, request) },
    },
    {
      path: '/v1/catalog/service/*',
      summary: 'The instances of a service, whatever their health.',
      methods: {
        GET: (request) =>
          listInstances(context, request, {
            ...instances,
            endpoint: catalogServiceNodes,
            globalViewOf: serviceNodeView,
          }),
      },
    },
    {
      path: '/v1/catalog/connect/*',
      summary: 'The proxies of a service in the mesh, and its instances that need no proxy.',
      methods: {
        GET: (request) =>
          listInstances(context, request, { ...instances, endpoint: catalogConnectNodes }),
      },
    },
    {
      path: '/v1/catalog/gateway-services/*',
      summary: 'Always empty: config entries of gateways have no effect.',
      methods: { GET: (request) => listGatewayServices(context, request) },
    },
    {
      path: '/v1/catalog/node/*',
      summary: 'A node and its services, by id.',
      methods: {
        GET: (request) => getNode(context, request, { missing: null, shape: byId }),
      },
    },
    {
      path: '/v1/catalog/node-services/*',
      summary: 'A node and its services, as a list.',
      methods: {
        GET: (request) => {
          const missing = { Node: null, Services: null };
          return withMergeNotice(request, getNode(context, request, { missing, shape: json }));
        },
      },
    },
  ];
}

function listNodes(
  context: RouteContext,
  request: ApiRequest,
): Promise<AnswerTo<'GET /v1/catalog/nodes'>> {
  const filter = filterOf(request, nodeSchema);
  const addresses = { isTranslated: isTranslated(request, context.config) };
  return answerRead(context, request, {
    endpoint: catalogListNodes,
    query: nodesRequestOf(request, context.config),
    filterCost: filter.cost,
    answer: (nodes) => json(filter.list(nodes.map((node) => nodeView(node, addresses)))),
    ofPeer: [],
    isDiscovery: true,
  });
}

/**
 * Answers with an empty list: Consul derives this list from the config entries of gateways, which
 * have no effect in Konsul.
 */
function listGatewayServices(
  context: RouteContext,
  request: ApiRequest,
): Promise<AnswerTo<'GET /v1/catalog/gateway-services/*name'>> {
  const service = request.requiredTail('Missing service name');
  filterOf(request, serviceNodeSchema);
  return answerRead(context, request, {
    endpoint: catalogServiceNodes,
    query: { nodeMeta: {}, near: '', service, tags: [], passingOnly: false },
    answer: () => json([]),
    isDiscovery: true,
  });
}

function byId(
  services: readonly api.NodeService[],
): ApiResponse<NonNullable<api.CatalogNode['Services']>> {
  return asMap(json(services.map((service) => [service.ID, service] as const)));
}

interface NodeWith<Services> {
  readonly Node: api.Node;
  readonly Services: Services;
}

/** The form of an answer with a node and its services. */
interface NodeForm<Services, Missing> {
  readonly shape: (services: readonly api.NodeService[]) => ApiResponse<Services>;
  /** The answer for a node that does not exist. */
  readonly missing: Missing;
}

function getNode<Services extends object, Missing>(
  context: RouteContext,
  request: ApiRequest,
  { shape, missing }: NodeForm<Services, Missing>,
): Promise<ApiResponse<NodeWith<Services> | Missing>> {
  const name = request.requiredTail('Missing node name');
  const filter = filterOf(request, serviceSchema);
  const addresses = { isTranslated: isTranslated(request, context.config) };
  const viewsOf = (part: NodePart): readonly api.NodeService[] =>
    part.type === 'node' ? [] : [nodeServiceView(part.service, addresses)];
  // A long answer arrives in parts, and only the first one has the node.
  let node: api.Node | undefined;
  return answerRead(context, request, {
    endpoint: catalogNodeServices,
    query: { name },
    filterCost: filter.cost,
    answer(parts): ApiResponse<NodeWith<Services> | Missing> {
      const [first] = parts;
      if (first?.type === 'node') node = nodeView(first.node, addresses);
      if (node === undefined) return json(missing);
      const services = shape(filter.list(parts.flatMap(viewsOf)));
      return inField(services, { name: 'Services', before: { Node: node } });
    },
    ofPeer: missing,
    isDiscovery: true,
  });
}
