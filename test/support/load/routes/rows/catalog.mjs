import { addressOf, BODIES, COORDINATE, meshServiceOf } from '../state.mjs';
import { itemRows, named } from './item-rows.mjs';

const state = ['services'];
const ofService = named('services');
const ofMeshService = {
  state: ['services', 'meshInstances'],
  path: (c) => meshServiceOf(c, c.pick('meshInstances').number),
};
const ofNode = named('nodes', { state });
const instance = (c) => ({
  Node: c.name,
  Address: addressOf(c.number),
  Service: { Service: c.pick('services').name, Port: 80, Tags: c.tags },
  Check: { CheckID: 'answers', Name: 'it answers', Status: 'passing' },
});
const createSession = (c) => ['PUT /v1/session/create', BODIES.session(c)];
const ofSession = { state: ['sessions'], path: (c) => c.pick('sessions').ID };
const ofQuery = { state: ['queries'], path: (c) => c.pick('queries').ID };
const EMPTY = { like: 'GET /v1/catalog/datacenters' };
const NODES = { state, like: 'GET /v1/internal/ui/nodes' };
const SERVICES = { state, like: 'GET /v1/internal/ui/services' };
const SERVICE = { ...ofService, like: 'GET /v1/health/service/{name}' };
/** A summary of the datacenter needs the failing checks, as that route does. */
const SUMMARY = { state, like: 'GET /v1/health/state/{state}, critical' };
const SERVERS = { state, like: 'GET /v1/operator/autopilot/health' };

export const CATALOG_ROWS = {
  'PUT /v1/catalog/register': {
    state,
    body: instance,
    after: (c) => ['PUT /v1/catalog/deregister', { Node: c.name }],
  },
  'PUT /v1/catalog/deregister': {
    state,
    before: (c) => ['PUT /v1/catalog/register', instance(c)],
    body: (c) => ({ Node: c.name }),
  },
  'GET /v1/catalog/datacenters': {},
  'GET /v1/catalog/nodes': { state },
  'GET /v1/catalog/nodes, filtered': {
    state,
    query: (c) => `filter=${encodeURIComponent(`Node == "${c.pick('nodes').name}"`)}`,
  },
  'GET /v1/catalog/services': { state },
  'GET /v1/catalog/service/{name}': ofService,
  'GET /v1/catalog/connect/{name}': ofMeshService,
  'GET /v1/catalog/node/{name}': ofNode,
  'GET /v1/catalog/node-services/{name}': ofNode,
  'GET /v1/catalog/gateway-services/{name}': { ...ofService, ...EMPTY },
  'GET /v1/health/checks/{name}': ofService,
  'GET /v1/health/connect/{name}': ofMeshService,
  'GET /v1/health/ingress/{name}': { ...ofService, ...EMPTY },
  'GET /v1/health/node/{name}': ofNode,
  'GET /v1/health/service/{name}': ofService,
  'GET /v1/health/state/{state}': { state, path: () => 'any' },
  'GET /v1/health/state/{state}, critical': { state, path: () => 'critical' },
  'GET /v1/exported-services': EMPTY,
  'GET /v1/peerings': EMPTY,
  'GET /v1/coordinate/datacenters': {},
  'GET /v1/coordinate/nodes': { state: ['coordinates'] },
  'GET /v1/coordinate/node/{name}': {
    state: ['coordinates'],
    path: (c) => c.at('nodes', c.pick('coordinates').number).name,
  },
  'PUT /v1/coordinate/update': {
    state: ['coordinates'],
    body: (c) => ({ Node: c.pick('nodes').name, Coord: COORDINATE }),
  },
  'PUT /v1/session/create': {
    state: ['sessions'],
    body: BODIES.session,
    after: (c) => [`PUT /v1/session/destroy/${c.answer.ID}`],
  },
  'PUT /v1/session/destroy/{id}': {
    state: ['sessions'],
    before: createSession,
    path: (c) => c.made.ID,
  },
  'GET /v1/session/info/{id}': ofSession,
  'PUT /v1/session/renew/{id}': ofSession,
  'GET /v1/session/list': { state: ['sessions'] },
  'GET /v1/session/node/{name}': named('nodes', { state: ['sessions'] }),
  ...itemRows({
    kind: 'queries',
    create: 'POST /v1/query',
    item: '/v1/query/{id}',
    list: 'GET /v1/query',
    body: BODIES.query,
  }),
  'GET /v1/query/{id}/execute': ofQuery,
  'GET /v1/query/{id}/explain': ofQuery,
  'PUT /v1/query/{id}/import': {
    state: ['queries'],
    path: (c) => c.id,
    body: BODIES.query,
    after: (c) => [`DELETE /v1/query/${c.id}`],
    like: 'POST /v1/query',
  },
  'GET /v1/internal/ui/nodes': { state },
  'GET /v1/internal/ui/node/{node}': ofNode,
  'GET /v1/internal/ui/services': { state },
  'GET /v1/internal/ui/short-nodes': NODES,
  'GET /v1/internal/ui/short-node/{node}': { ...ofNode, like: 'GET /v1/internal/ui/node/{node}' },
  'GET /v1/internal/ui/short-services': SERVICES,
  'GET /v1/internal/ui/all-services': SERVICES,
  'GET /v1/internal/ui/instance-search': {
    ...SERVICES,
    query: (c) => `search=${c.pick('services').name}`,
  },
  'GET /v1/internal/ui/instances/{service}': SERVICE,
  'GET /v1/internal/ui/service/{service}': SERVICE,
  'GET /v1/internal/sidecars/{service}': SERVICE,
  'GET /v1/internal/explain/{name}': SERVICE,
  'GET /v1/internal/ui/changes': SUMMARY,
  'GET /v1/internal/ui/now': SUMMARY,
  'GET /v1/internal/ui/datacenters': SUMMARY,
  'GET /v1/internal/ui/map': SERVERS,
  'GET /v1/internal/ui/servers': SERVERS,
  'GET /v1/operator/usage': { state, like: 'GET /v1/catalog/services' },
};
