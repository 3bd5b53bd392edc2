import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { createSystemRng, silentLogger, systemClock } from '@konsul/runtime';
import { expect, onTestFinished, test } from 'vitest';
import { type AgentApi, discover } from '../src/index.js';
import { createAgentApi } from '../src/node/agent-client.js';
import { FollowedValue } from '../src/node/followed-value.js';

async function apiOf(listener: RequestListener): Promise<AgentApi> {
  const server = createServer(listener).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => void server.close().closeAllConnections());
  return createAgentApi({ agent: `127.0.0.1:${(server.address() as AddressInfo).port}` }, {});
}

test('reads that hang, as for a datacenter that is down, delay no other call', async () => {
  const api = await apiOf(({ url }, response) => url === '/v1/near' && response.end('near'));
  const send = (path: string) => api.send({ path, signal: new AbortController().signal });
  for (let count = 0; count < 40; count += 1) send('/v1/far').catch(() => undefined);
  expect((await send('/v1/near')).text).toBe('near');
});

test('a start that is repeated reads at once, since a pause would let the process end', async () => {
  const statuses = [500, 200];
  const api = await apiOf((_, response) => response.writeHead(statuses.shift() ?? 200).end('1'));
  const clock = { ...systemClock, schedule: () => () => undefined };
  const values: unknown[] = [];
  const followed = new FollowedValue(
    { api, clock, rng: createSystemRng(), logger: silentLogger },
    { path: 'a', onValue: (text) => values.push(text) },
  );
  await expect(followed.start()).rejects.toThrow('answers 500');
  await followed.start();
  followed.stop();
  expect(values).toEqual(['1']);
});

test('the 404 of a load balancer without a route leaves the instances in place', async () => {
  const entry = {
    Node: { Node: 'node', Datacenter: 'dc1', Address: '127.0.0.1' },
    Service: { ID: 'web-80', Service: 'web', Address: '', Port: 80, Tags: [], Meta: {} },
  };
  const lists = [JSON.stringify([entry])];
  const { address } = await apiOf((_, response) => {
    if (lists.length > 0) response.writeHead(200, { 'X-Consul-Index': 1 }).end(lists.pop());
    else response.writeHead(404).end('404 page not found');
  });
  const web = await discover('web', { agent: address });
  onTestFinished(() => web.stop());
  await expect.poll(() => web.error?.message).toContain('load balancer answers 404');
  expect(web.instances).toMatchObject([{ id: 'web-80' }]);
});
