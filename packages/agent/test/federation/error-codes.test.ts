import { beforeAll, expect, test } from 'vitest';
import { type SimulatedFederation, simulateFederation } from '../../src/testing/index.js';

const UNKNOWN_SECRET = '11111111-2222-3333-4444-555555555555';
const AGENTS = ['dc1-server1', 'dc1-client1', 'dc2-client1'];

let federation: SimulatedFederation;

beforeAll(async () => {
  federation = await simulateFederation({
    seed: 1,
    datacenters: ['dc1', 'dc2'],
    serverCount: 1,
    clientCount: 1,
    acl: true,
    config: () => 'connect { enabled = false }\nhttp_config { block_endpoints = ["/v1/event"] }',
  });
});

/** Sends a request such as `GET kv/a`. @returns the status and the code of the answer. */
async function failureOf(agent: string, line: string, token = federation.token): Promise<string> {
  const [method = '', path = ''] = line.split(' ');
  const { status, headers } = await federation.run(() =>
    federation.agent(agent).request(method, `/v1/${path}`, { token }),
  );
  return `${status} ${headers['x-konsul-error']}`;
}

const cases: readonly (readonly [line: string, failure: string, token?: string])[] = [
  ['GET catalog/nodes?dc=dc1', '200 undefined'],
  ['GET kv/missing?dc=dc1', '404 NOT_FOUND'],
  ['GET no/such/route', '404 NOT_FOUND'],
  ['GET kv/a?index=x', '400 INVALID'],
  ['DELETE catalog/nodes', '405 INVALID'],
  ['GET event/list', '403 BLOCKED'],
  ['PUT kv/a?dc=dc1', '403 DENIED', ''],
  ['PUT kv/ACL%20not%20found?dc=dc1', '403 DENIED', ''],
  ['PUT kv/global/a', '403 DENIED', ''],
  ['GET agent/self', '403 DENIED', ''],
  ['GET kv/a?dc=dc1', '403 UNKNOWN_TOKEN', UNKNOWN_SECRET],
  ['GET agent/self', '403 UNKNOWN_TOKEN', UNKNOWN_SECRET],
  ['POST acl/logout', '401 UNKNOWN_TOKEN', ''],
  ['GET connect/ca/roots?dc=dc1', '500 DISABLED'],
  ['GET kv/a?dc=nowhere', '500 NO_PATH_TO_DATACENTER'],
];

test.each(AGENTS)('%s names the reason of each failure, also of a cached one', async (agent) => {
  for (const [line, failure, token] of cases) {
    // An answer comes from the cache from its third time on.
    for (let count = 0; count < 3; count += 1) {
      expect(await failureOf(agent, line, token), line).toBe(failure);
    }
  }
});

test('the health of a service is no rate limit and no outage of the agent', async () => {
  const body = { Name: 'web', Check: { TTL: '1h' } };
  const agent = federation.agent('dc1-client1');
  const options = { token: federation.token, body };
  await federation.run(() => agent.request('PUT', '/v1/agent/service/register', options));
  const health = (id: string): Promise<string> =>
    failureOf('dc1-client1', `GET agent/health/service/id/${id}`);
  expect(await health('web')).toBe('503 UNHEALTHY');
  expect(await health('other')).toBe('404 NOT_FOUND');
});

test('a client agent without servers says that it does not know the rights', async () => {
  const heal = federation.world.block(['dc2-client1'], ['dc2-server1']);
  const secret = UNKNOWN_SECRET.replace('1', '9');
  expect(await failureOf('dc2-client1', 'GET agent/self', secret)).toBe('403 RIGHTS_UNKNOWN');
  heal();
});
