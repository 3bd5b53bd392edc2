import {
  type Dispatcher,
  getGlobalDispatcher,
  MockAgent,
  request,
  setGlobalDispatcher,
} from 'undici';
import { expect, onTestFinished, test } from 'vitest';
import { freePort } from '../../../test/support/free-port.js';
import { createServiceDispatcher, useServiceNames } from '../src/fetch/index.js';
import { discover, isDiscoveryError } from '../src/index.js';
import { FakeAgent, startInstance } from './fake-agent.js';
import { forbidLookups } from './forbid-lookups.js';

const lookedUp = forbidLookups();
const agent = new FakeAgent();
const address = await agent.start();
const dispatcher = createServiceDispatcher({ agent: address });

/** Asks by the global `fetch` of Node, as applications do. */
async function ask(url: string, init: RequestInit = {}): Promise<string> {
  const response = await fetch(url, { ...init, dispatcher });
  return await response.text();
}

test('fetch reaches an instance by the name of its service, and other hosts as usual', async () => {
  const web = await startInstance('web');
  agent.setInstances({ datacenter: 'dc1', port: web.port });
  expect(await ask('http://web.service.global.consul/path?query=1')).toBe('web');
  expect(await ask(`http://127.0.0.1:${web.port}/direct`)).toBe('web');
  expect(web.seen).toEqual([
    'GET /path?query=1 web.service.global.consul',
    `GET /direct 127.0.0.1:${web.port}`,
  ]);
  expect(agent.asked[0]).toBe('/v1/health/service/web *');
  const stop = useServiceNames({ agent: address });
  expect(await (await fetch('http://web.service.consul/')).text()).toBe('web');
  expect(await (await fetch('http://web.service.dc2.consul/')).text()).toBe('web');
  await stop();
  await expect(fetch('http://web.service.consul/')).rejects.toThrow('fetch failed');
  expect(lookedUp.splice(0)).toEqual(['web.service.consul']);
  expect(agent.asked).toContain('/v1/health/service/web null');
  expect(agent.asked).toContain('/v1/health/service/web dc2');
});

test('a request goes on to another instance when the first takes no connection, with its body', async () => {
  const far = await startInstance('far');
  const near = { datacenter: 'dc1', port: await freePort() };
  agent.setInstances(near, { datacenter: 'dc2', port: far.port });
  const service = await discover('web', { agent: address, datacenter: '*' });
  expect(service.instances.map(({ datacenter }) => datacenter)).toEqual(['dc1', 'dc2']);
  service.stop();
  const posted = { method: 'POST', body: 'sent once' };
  await expect.poll(() => ask('http://web.service.global.consul/orders', posted)).toBe('far');
  expect(far.seen).toHaveLength(1);
});

test('a write whose connection breaks is not sent again, a read is', async () => {
  const seen: string[] = [];
  const breaking = await startInstance('breaking');
  breaking.server.prependListener('request', (request) => {
    seen.push(String(request.method));
    request.socket.destroy();
  });
  const good = await startInstance('good');
  agent.setInstances(
    { datacenter: 'dc1', port: breaking.port },
    { datacenter: 'dc2', port: good.port },
  );
  const other = createServiceDispatcher({ agent: address });
  const send = (method: string) =>
    fetch('http://web.service.global.consul/', { method, dispatcher: other });
  await expect(send('POST')).rejects.toThrow('fetch failed');
  expect(good.seen).toEqual([]);
  expect(await (await send('GET')).text()).toBe('good');
  expect(seen).toEqual(['POST', 'GET']);
  await other.close();
});

test('a service without a healthy instance is named, and so is an agent that does not answer', async () => {
  agent.setInstances();
  const causeOf = async (url: string, given = dispatcher): Promise<unknown> =>
    await fetch(url, { dispatcher: given }).then(
      () => undefined,
      (error: Error) => error.cause,
    );
  const none = await causeOf('http://nobody.service.global.consul/');
  expect(isDiscoveryError(none, 'NO_INSTANCE')).toBe(true);
  expect(String(none)).toContain('"nobody" has no healthy instance in any datacenter');
  const alone = createServiceDispatcher({ agent: `127.0.0.1:${await freePort()}` });
  const silent = await causeOf('http://web.service.global.consul/', alone);
  expect(isDiscoveryError(silent, 'AGENT_UNREACHABLE')).toBe(true);
  expect(String(silent)).toMatch(/the agent at 127.0.0.1:\d+ does not answer: .*ECONNREFUSED/);
});

test('discover takes the host names of fetch, and a token with a line break', async () => {
  agent.setInstances({ datacenter: 'dc2', port: 1001 });
  const options = { agent: address, token: 'secret\n' };
  const service = await discover('Shop.service.dc2.consul', options);
  expect(service.choose()).toMatchObject({ port: 1001 });
  service.stop();
  expect(agent.asked).toContain('/v1/health/service/shop dc2');
  (await discover('cache.service.global', options)).stop();
  expect(agent.asked).toContain('/v1/health/service/cache *');
});

test('a program that is no agent is named as such', async () => {
  const { port } = await startInstance('web');
  await expect(discover('web', { agent: `127.0.0.1:${port}` })).rejects.toThrow(
    'answers, but not as an agent does',
  );
});

test('changes are told, and a wrong option is named', async () => {
  agent.setInstances({ datacenter: 'dc1', port: 1001 });
  const service = await discover('web', { agent: address });
  const changed = new Promise((resolve) => service.on('changed', resolve));
  agent.setInstances({ datacenter: 'dc1', port: 1002 });
  expect(await changed).toMatchObject([{ port: 1002 }]);
  expect(service.choose()).toMatchObject({ port: 1002, address: '127.0.0.1' });
  service.stop();
  await expect(discover('web', { agent: 'ftp://x' })).rejects.toThrow(/agent must be like/);
  await expect(discover('')).rejects.toThrow(/service must be a non-empty string/);
  await expect(discover('web', { dc: 'x' } as object)).rejects.toThrow(/there is no option dc/);
});

test('requests to other hosts go to the former dispatcher, which comes back afterwards', async () => {
  const web = await startInstance('web');
  agent.setInstances({ datacenter: 'dc1', port: web.port });
  const [original, former] = [getGlobalDispatcher(), new MockAgent()];
  const origin = `http://127.0.0.1:${web.port}`;
  former.get(origin).intercept({ path: '/' }).reply(200, 'former').persist();
  setGlobalDispatcher(former);
  onTestFinished(() => setGlobalDispatcher(original));
  const own = createServiceDispatcher({ agent: address });
  const stop = useServiceNames({ agent: address });
  for (const init of [{}, { dispatcher: own }]) {
    expect(await (await fetch(origin, init)).text()).toBe('former');
    expect(await (await request(origin, init)).body.text()).toBe('former');
    expect(await (await fetch('http://web.service.consul/', init)).text()).toBe('web');
    expect(await (await request('http://web.service.consul/', init)).body.text()).toBe('web');
  }
  await Promise.all([stop(), own.close()]);
  expect(getGlobalDispatcher()).toBe(former);
});

test('several Set-Cookie headers stay apart, from a service and from another host', async () => {
  const web = await startInstance('web');
  const cookies = ['a=1; Expires=Wed, 21 Oct 2099 07:28:00 GMT', 'b=2'];
  web.server.prependListener('request', (_, response) => response.setHeader('Set-Cookie', cookies));
  agent.setInstances({ datacenter: 'dc1', port: web.port });
  onTestFinished(useServiceNames({ agent: address }));
  for (const url of ['http://web.service.consul/', `http://127.0.0.1:${web.port}/`]) {
    expect((await fetch(url)).headers.getSetCookie()).toEqual(cookies);
  }
});

test('a library with undici 7 reaches a service and another host', async () => {
  const web = await startInstance('web');
  agent.setInstances({ datacenter: 'dc1', port: web.port });
  onTestFinished(useServiceNames({ agent: address }));
  const global: Dispatcher = Reflect.get(globalThis, Symbol.for('undici.globalDispatcher.1'));
  for (const through of [global, dispatcher]) {
    for (const origin of ['http://web.service.consul', `http://127.0.0.1:${web.port}`]) {
      const { promise, resolve, reject } = Promise.withResolvers<Buffer>();
      const ignore = () => true;
      const handler = { onConnect: ignore, onHeaders: ignore, onData: resolve, onError: reject };
      const options = { origin, path: '/', method: 'GET', dispatcher: through };
      through.dispatch(options, handler as Dispatcher.DispatchHandler);
      expect(String(await promise)).toBe('web');
    }
  }
});

test('a connectTimeoutMs of Infinity means no limit', async () => {
  const web = await startInstance('web');
  agent.setInstances({ datacenter: 'dc1', port: web.port });
  await using dispatcher = createServiceDispatcher({ agent: address, connectTimeoutMs: Infinity });
  expect(await (await fetch('http://web.service.consul/', { dispatcher })).text()).toBe('web');
});
