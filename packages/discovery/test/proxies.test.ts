import { once } from 'node:events';
import { createServer, get } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import axios from 'axios';
import { expect, onTestFinished, test, vi } from 'vitest';
import { createServiceAgents } from '../src/http/index.js';
import { FakeAgent, startInstance } from './fake-agent.js';
import { forbidLookups } from './forbid-lookups.js';

forbidLookups();
const agent = new FakeAgent();
const address = await agent.start();
const instance = await startInstance('instance');
const WEB = 'http://web.service.consul/orders?key=secret';

/** Names a proxy in `HTTP_PROXY`, which answers every request itself. */
async function behindProxy() {
  const proxied: (string | undefined)[] = [];
  const proxy = createServer(({ url }, response) => {
    proxied.push(url);
    response.end('proxy');
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  const url = `http://user:password@127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  for (const name of ['http_proxy', 'HTTP_PROXY']) vi.stubEnv(name, url);
  for (const name of ['no_proxy', 'NO_PROXY']) vi.stubEnv(name, '');
  agent.setInstances({ datacenter: 'dc1', port: instance.port });
  const agents = createServiceAgents({ agent: address });
  onTestFinished(async () => {
    vi.unstubAllEnvs();
    await agents.close();
    proxy.close();
  });
  return { proxied, agents, client: axios.create({ httpAgent: agents.http }) };
}

test('a call to a service fails before axios sends it to a proxy', async () => {
  const { proxied, client } = await behindProxy();
  const error = await client.get(WEB).catch((reason: unknown) => reason);
  expect(error).toMatchObject({ code: 'INVALID_CONFIG' });
  expect(String(error)).toMatch(/web\.service\.consul.*proxy: false/);
  expect(String(error)).not.toMatch(/secret|password/);
  expect(proxied).toEqual([]);
});

test('proxy: false and NO_PROXY reach the service, and other hosts still use the proxy', async () => {
  const { proxied, client } = await behindProxy();
  expect((await client.get(WEB, { proxy: false })).data).toMatch('instance');
  vi.stubEnv('no_proxy', '.consul');
  expect((await client.get(WEB)).data).toMatch('instance');
  expect((await client.get('http://shop.test/')).data).toBe('proxy');
  expect(proxied).toEqual(['http://shop.test/']);
});

test.each([WEB, 'http://shop.test/'])('a service gets a request for the URL %s', async (path) => {
  const { agents } = await behindProxy();
  const request = get({ host: 'WEB.service.consul', path, agent: agents.http });
  expect(await text((await once(request, 'response'))[0])).toMatch('instance');
});
