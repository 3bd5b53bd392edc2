import { seededRng } from '@konsul/runtime';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { queryExecute } from '../../src/features/data/queries/endpoints.js';
import type { ExecuteRequest } from '../../src/features/data/queries/messages.js';
import { QueryRunner } from '../../src/features/data/queries/server/query-runner.js';
import { GradualReturn } from '../../src/features/data/summary/gradual-return.js';
import { caFound } from '../../src/features/mesh/authority/endpoints.js';
import type { AgentRouteContext } from '../../src/features/operations/agent/local-agent.js';
import { explainService } from '../../src/features/operations/explain/explain-service.js';
import {
  type DetailRequest,
  serviceDetail,
  uiService,
} from '../../src/features/operations/ui/service-detail.js';
import { allRoutes } from '../../src/features/registry.js';
import { type RouteRights, routeRights } from '../reference/route-rights.js';
import { ClosedDatacenter } from '../support/closed-datacenter.js';
import { allBut, only } from '../support/spelled-rights.js';
import { defaultConfig, type HttpAnswer, HttpHarness, parse } from './http-harness.js';

const FILTERED = 'X-Consul-Results-Filtered-By-ACLs';
const UNKNOWN = '66666666-6666-4666-8666-666666666666';
const acl = { ...defaultConfig.acl, isEnabled: true };
const anonymousId = '00000000-0000-0000-0000-000000000002';

let api: HttpHarness;
let closed: ClosedDatacenter;
/** The ids of the objects that exist, by type of object. */
let ids: Readonly<Record<string, string>>;

interface Sample {
  /**
   * The concrete path to request. By default, each placeholder in the route's path is replaced by
   * `x`.
   */
  readonly path?: string;
  readonly body?: unknown;
}

const coordinate = { Vec: [0, 0, 0, 0, 0, 0, 0, 0], Error: 1, Adjustment: 0, Height: 0 };
const intention = { SourceName: 'x', DestinationName: 'x', Action: 'allow' };
const ends = '?source=x&destination=x';
const exact = `/v1/connect/intentions/exact${ends}`;
const query = { Name: 'q', Service: { Service: 'web' } };

/**
 * The path and body to use for routes that need particular ones. Every other route is requested
 * with `x` for each placeholder, and without a body.
 */
function samples(): Readonly<Record<string, Sample>> {
  const name = '?name=dc2&epoch=1';
  return {
    'PUT /v1/acl/auth-method': { body: { Name: 'new' } },
    'PUT /v1/acl/auth-method/*': { body: { Name: 'x' } },
    'PUT /v1/acl/binding-rule': { body: { AuthMethod: 'x' } },
    'PUT /v1/acl/binding-rule/*': { body: { AuthMethod: 'x' } },
    'PUT /v1/acl/import/auth-method': { body: { Name: 'new' } },
    'PUT /v1/acl/import/binding-rule': { body: { ID: UNKNOWN, AuthMethod: 'x' } },
    'PUT /v1/acl/import/policy': { body: { ID: UNKNOWN, Name: 'new' } },
    'PUT /v1/acl/import/role': { body: { ID: UNKNOWN, Name: 'new' } },
    'PUT /v1/acl/import/token': { body: { AccessorID: UNKNOWN, SecretID: 'new' } },
    'POST /v1/internal/acl/authorize': { body: [] },
    'PUT /v1/acl/policy': { body: { Name: 'new' } },
    'PUT /v1/acl/policy/*': { path: `/v1/acl/policy/${UNKNOWN}`, body: { Name: 'new' } },
    'PUT /v1/acl/role': { body: { Name: 'new' } },
    'PUT /v1/acl/role/*': { path: `/v1/acl/role/${UNKNOWN}`, body: { Name: 'new' } },
    'PUT /v1/acl/token': { body: {} },
    'PUT /v1/acl/token/*': { path: `/v1/acl/token/${UNKNOWN}`, body: {} },
    'PUT /v1/catalog/deregister': { body: { Node: 'other' } },
    'PUT /v1/catalog/register': {
      body: { Node: 'new', Address: '10.0.0.9', Service: { Service: 'web' } },
    },
    'POST /v1/agent/connect/authorize': {
      body: { Target: 'x', ClientCertURI: 'spiffe://a.consul/ns/default/dc/dc1/svc/x' },
    },
    'PUT /v1/config': { body: { Kind: 'service-defaults', Name: 'x' } },
    'GET /v1/config/:kind': { path: '/v1/config/service-defaults' },
    'GET /v1/config/:kind/:name': { path: '/v1/config/service-defaults/x' },
    'DELETE /v1/config/:kind/:name': { path: '/v1/config/service-defaults/x' },
    'GET /v1/connect/access/*': { path: '/v1/connect/access/x' },
    'PUT /v1/connect/ca/configuration': { body: {} },
    'POST /v1/connect/intentions': { body: { ...intention, SourceName: 'new' } },
    'GET /v1/connect/intentions/:id': { path: `/v1/connect/intentions/${ids['intention']}` },
    'PUT /v1/connect/intentions/:id': {
      path: `/v1/connect/intentions/${ids['intention']}`,
      body: intention,
    },
    'DELETE /v1/connect/intentions/:id': { path: `/v1/connect/intentions/${ids['intention']}` },
    'GET /v1/connect/intentions/check': { path: `/v1/connect/intentions/check${ends}` },
    'GET /v1/connect/intentions/exact': { path: exact },
    'PUT /v1/connect/intentions/exact': { path: exact, body: { Action: 'deny' } },
    'DELETE /v1/connect/intentions/exact': { path: exact },
    'GET /v1/connect/intentions/match': {
      path: '/v1/connect/intentions/match?by=destination&name=x',
    },
    'GET /v1/catalog/connect/*': { path: '/v1/catalog/connect/web' },
    'GET /v1/catalog/gateway-services/*': { path: '/v1/catalog/gateway-services/web' },
    'GET /v1/catalog/node-services/*': { path: '/v1/catalog/node-services/n1' },
    'GET /v1/catalog/node/*': { path: '/v1/catalog/node/n1' },
    'GET /v1/catalog/service/*': { path: '/v1/catalog/service/web' },
    'PUT /v1/coordinate/update': { body: { Node: 'n1', Coord: coordinate } },
    'GET /v1/global/lock/*': { path: '/v1/global/lock/global/x' },
    'PUT /v1/global/lock/*': { path: `/v1/global/lock/global/x?acquire=${UNKNOWN}` },
    'GET /v1/health/checks/*': { path: '/v1/health/checks/web' },
    'GET /v1/health/node/*': { path: '/v1/health/node/n1' },
    'GET /v1/health/service/*': { path: '/v1/health/service/web' },
    'GET /v1/health/state/*': { path: '/v1/health/state/any' },
    'GET /v1/internal/ui/instances/*': { path: '/v1/internal/ui/instances/web' },
    'GET /v1/internal/ui/node/*': { path: '/v1/internal/ui/node/n1' },
    'GET /v1/internal/ui/service/*': { path: '/v1/internal/ui/service/web' },
    'GET /v1/internal/ui/short-node/*': { path: '/v1/internal/ui/short-node/n1' },
    'PUT /v1/kv/*': { body: 1 },
    'POST /v1/mirror': { body: { From: 'dc2', Prefix: 'out/', To: 'in/' } },
    'PUT /v1/mirror/:id': { body: {} },
    'POST /v1/operator/area': { body: { PeerDatacenter: 'dc2' } },
    'PUT /v1/operator/area/:id': { path: `/v1/operator/area/${ids['area']}`, body: {} },
    'PUT /v1/operator/area/:id/join': { body: [] },
    'PUT /v1/operator/autopilot/configuration': { body: {} },
    'GET /v1/operator/federation/check': {
      path: `/v1/operator/federation/check${name}&action=join`,
    },
    'PUT /v1/operator/federation/join': { path: `/v1/operator/federation/join${name}` },
    'GET /v1/operator/federation/preview': { path: `/v1/operator/federation/preview${name}` },
    'PUT /v1/operator/federation/promote': { path: `/v1/operator/federation/promote${name}` },
    'PUT /v1/operator/federation/remove': { path: `/v1/operator/federation/remove${name}` },
    'PUT /v1/operator/federation/switch': { path: `/v1/operator/federation/switch${name}` },
    'PUT /v1/operator/federation/set-aside': { body: [] },
    'DELETE /v1/operator/federation/set-aside': {
      path: '/v1/operator/federation/set-aside?up-to=1',
    },
    'DELETE /v1/operator/raft/peer': { path: '/v1/operator/raft/peer?id=x' },
    'PUT /v1/operator/machines/secret': { body: { Secret: 'x' } },
    'POST /v1/operator/machines/check-roots': { body: { Roots: [] } },
    'POST /v1/operator/keyring': { body: { Key: 'x' } },
    'PUT /v1/operator/keyring': { body: { Key: 'x' } },
    'DELETE /v1/operator/keyring': { body: { Key: 'x' } },
    'POST /v1/query': { body: { ...query, Name: 'new' } },
    'GET /v1/query/:id': { path: `/v1/query/${ids['query']}` },
    'PUT /v1/query/:id': { path: `/v1/query/${ids['query']}`, body: query },
    'DELETE /v1/query/:id': { path: `/v1/query/${ids['query']}` },
    'GET /v1/query/:id/execute': { path: '/v1/query/q/execute' },
    'GET /v1/query/:id/explain': { path: '/v1/query/q/explain' },
    'PUT /v1/rollout': { body: { Changes: [{ Key: 'global/x' }] } },
    'PUT /v1/rollout-prefix/*': { body: {} },
    'PUT /v1/session/create': { body: { Node: 'n1', NodeChecks: [] } },
    'PUT /v1/session/destroy/*': { path: `/v1/session/destroy/${ids['session']}` },
    'GET /v1/session/info/*': { path: `/v1/session/info/${ids['session']}` },
    'GET /v1/session/node/*': { path: '/v1/session/node/n1' },
    'PUT /v1/session/renew/*': { path: `/v1/session/renew/${ids['session']}` },
    'PUT /v1/txn': { body: [{ KV: { Verb: 'set', Key: 'x', Value: '' } }] },
    'PUT /v1/acl/token/:accessor/clone': { path: `/v1/acl/token/${anonymousId}/clone` },
  };
}

beforeEach(async () => {
  closed = new ClosedDatacenter(() => api.clock);
  api = await new HttpHarness({ ...closed, config: { acl } }).start();
  const { clock, requester } = api;
  const logger = { debug() {}, info() {}, warn() {}, error() {} };
  const state = () => requester.holderOf('dc1').state;
  const runner = new QueryRunner({
    datacenter: 'dc1',
    state,
    datacenters: () => ['dc1'],
    mayLearn: () => true,
    returns: new GradualReturn(0),
    clock,
    rng: seededRng(1),
    logger,
  });
  runner.connect(requester);
  requester.served.set(queryExecute.name, (request: ExecuteRequest, token: string) =>
    runner.run(request, { token }),
  );
  requester.served.set('Catalog.Datacenters', () => ['dc1']);
  requester.served.set(uiService.name, (request: DetailRequest, _token, may) =>
    serviceDetail(explainService(state(), request.name, may), request, may),
  );
  requester.served.set(caFound.name, () => ({}));
  const made = async (method: string, path: string, body: unknown): Promise<string> => {
    const answer = await ask(method, path, 'root', body);
    expect(answer.status, answer.body).toBe(200);
    return String((parse(answer) as { ID?: string }).ID);
  };
  await made('PUT', '/v1/catalog/register', {
    Node: 'n1',
    Address: '10.0.0.1',
    Service: { Service: 'web', Connect: { Native: true } },
    Check: { CheckID: 'c', ServiceID: 'web', Status: 'passing' },
  });
  await made('PUT', '/v1/kv/x', 1);
  await made('PUT', '/v1/config', { Kind: 'service-defaults', Name: 'x' });
  expect(
    await ask('PUT', '/v1/coordinate/update', 'root', { Node: 'n1', Coord: coordinate }),
  ).toMatchObject({ status: 200 });
  ids = {
    area: await made('POST', '/v1/operator/area', { PeerDatacenter: 'dc2', UseTLS: false }),
    intention: await made('POST', '/v1/connect/intentions', intention),
    query: await made('POST', '/v1/query', query),
    session: await made('PUT', '/v1/session/create', { Node: 'n1', NodeChecks: [] }),
  };
});

afterEach(() => api.stop());

function ask(method: string, path: string, token: string, body?: unknown): Promise<HttpAnswer> {
  const text = body === undefined ? '' : JSON.stringify(body);
  const sent = body instanceof Uint8Array ? body : text;
  const headers = {
    'Content-Length': String(sent.length),
    ...(token === '' ? {} : { 'X-Consul-Token': token }),
  };
  return api.send(method, path, sent.length === 0 ? { headers } : { headers, body: sent });
}

/** Whether the caller was refused, got a filtered answer, or got the full answer. */
function fateOf({ status, headers, body }: HttpAnswer): string {
  if (body === 'ACL not found') return 'unknown';
  const isRefused = status === 403 || status === 409;
  if (isRefused && body.includes('lacks permission')) return 'refused';
  return headers[FILTERED] === 'true' ? 'shown less' : 'nothing';
}

async function checkRoute(route: string, { needs, without }: RouteRights): Promise<void> {
  const [method = '', pattern = ''] = route.split(' ');
  const { path = pattern.replace(/:\w+|\*/g, 'x'), body } = samples()[route] ?? {};
  const fate = async (token: string): Promise<string> =>
    fateOf(await ask(method, path, token, body));
  for (const right of needs) {
    expect([right, await fate(closed.tokenWith(allBut(right)))]).toEqual([right, without]);
  }
  const nobody = without === 'shown less' ? 'nothing' : without;
  expect(['no token', await fate('')]).toEqual(['no token', nobody]);
  const isOpen = without === 'nothing';
  if (!isOpen) expect(await fate(UNKNOWN)).toBe('unknown');
  expect(['these rights alone', await fate(closed.tokenWith(only(needs)))]).toEqual([
    'these rights alone',
    'nothing',
  ]);
}

/**
 * Lists, as `METHOD path`, the routes whose rights the servers check. It leaves out the routes that
 * declare `rights`, which the agent checks itself.
 */
function judgedRoutes(): readonly string[] {
  const config = { ...defaultConfig, acl };
  const context = { config, local: { services: {}, control: {} } } as unknown as AgentRouteContext;
  return allRoutes(context).flatMap(({ path, methods, rights = {} }) =>
    Object.keys(methods)
      .filter((method) => !Object.hasOwn(rights, method))
      .map((method) => `${method} ${path}`),
  );
}

test('every route that a server answers names the rights that it needs', () => {
  expect(Object.keys(routeRights).sort()).toEqual([...judgedRoutes()].sort());
});

test.each(Object.entries(routeRights))('%s needs these rights and no others', checkRoute);
