import { once } from 'node:events';
import { createServer } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { isRefusal } from '@konsul/discovery/internal';
import {
  connectService,
  meshWorld,
  ownDatacenterOf,
  SidecarProxy,
  serveAs,
} from '@konsul/mesh/internal';
import { silentLogger, systemClock } from '@konsul/runtime';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { eventually } from '../../../test/support/eventually.js';
import { agentPorts, freePort, portsBlock } from '../../../test/support/free-port.js';
import { loggedLines } from '../../../test/support/logged-lines.js';
import { loadAgentConfig } from '../src/agent/load-agent-config.js';
import { startAgent } from '../src/index.js';
import { unknownRights } from '../src/kit/access-rules.js';
import { createAgentLogger } from '../src/telemetry/agent-logger.js';

const HOST = '127.0.0.1';
const PORTS = await agentPorts();
const agent = `${HOST}:${PORTS.http}`;
const ROOT = 'b1c9f1de-27aa-4c57-9d1e-5b0d5f6a7c01';
/** The token of each service: it has the identity of its service, and no other right. */
const tokens: Record<string, string> = {};

async function put(path: string, body: object, method = 'PUT'): Promise<Response> {
  const headers = { 'X-Consul-Token': ROOT };
  const url = `http://${agent}/v1/${path}`;
  const response = await fetch(url, { method, headers, body: JSON.stringify(body) });
  if (!response.ok) throw new Error(`${path}: ${await response.text()}`);
  return response;
}

const intend = (source: string, destination: string, rule: object) =>
  put(`connect/intentions/exact?source=${source}&destination=${destination}`, rule);

beforeAll(async () => {
  const flags = new Map(Object.entries({ bind: [HOST], client: [HOST], node: ['traffic'] }));
  const acl = `acl { enabled = true default_policy = "deny" tokens { initial_management = "${ROOT}" agent = "${ROOT}" } }`;
  const config = await loadAgentConfig({ isDev: true, flags, hcl: [acl, portsBlock(PORTS)] });
  const write = (): void => undefined;
  const logger = createAgentLogger({ clock: systemClock, level: 'error', isJson: false, write });
  const running = await startAgent(config, { logger });
  for (const ServiceName of ['web', 'db', 'api']) {
    const create = async (): Promise<void> => {
      const response = await put('acl/token', { ServiceIdentities: [{ ServiceName }] });
      tokens[ServiceName] = ((await response.json()) as { SecretID: string }).SecretID;
    };
    await eventually(create);
  }
  return () => running.stop();
});

test('rule 2: the most exact intention decides, and without any the default does', async () => {
  const db = await serveAs('db', {
    ...{ agent, token: tokens['db'] ?? '', host: HOST },
    onConnection: (socket) => void socket.end('db'),
  });
  onTestFinished(() => db.stop());
  const options = { as: 'web', agent, token: tokens['web'] ?? '' };
  const call = async (): Promise<string> => {
    const socket = await connectService('db', options);
    return await text(socket).catch(() => '');
  };
  await expect.poll(call).toBe('');
  // Each intention is more specific than the one before, and has the opposite action.
  for (const [source, destination, Action] of [
    ['*', '*', 'allow'],
    ['web', '*', 'deny'],
    ['*', 'db', 'allow'],
    ['web', 'db', 'deny'],
  ] as const) {
    await intend(source, destination, { Action });
    await expect.poll(call).toBe(Action === 'allow' ? 'db' : '');
  }
});

test('proxies find a service by a prepared query, and apply the HTTP permissions of its intention', async () => {
  const api = createServer((request, response) => response.end(request.url)).listen(0, HOST);
  await once(api, 'listening');
  onTestFinished(() => void api.close());
  const start = async (service: string, plan: object): Promise<void> => {
    const world = meshWorld({ agent, token: tokens[service] ?? '', logger: silentLogger });
    const proxy = new SidecarProxy(world, service, await ownDatacenterOf(world));
    await proxy.start({ service, inbound: undefined, upstreams: [], ...plan });
    onTestFinished(() => proxy.stop());
  };
  const local = { host: HOST, port: (api.address() as AddressInfo).port };
  const sidecarPort = await freePort();
  await start('api', { inbound: { listen: { host: HOST, port: sidecarPort }, local } });
  const proxy = { Kind: 'connect-proxy', Proxy: { DestinationServiceName: 'api' } };
  await put('agent/service/register', { Name: 'api-sidecar-proxy', Port: sidecarPort, ...proxy });
  await put('query', { Name: 'nearest-api', Service: { Service: 'api' } }, 'POST');
  const wanted = { service: 'nearest-api', isQuery: true, subset: '', datacenters: [] };
  const listen = { host: HOST, port: await freePort() };
  await start('web', { upstreams: [{ ...wanted, gatewayMode: '', listen }] });
  await intend('web', 'api', { Permissions: [{ Action: 'allow', HTTP: { PathPrefix: '/v1/' } }] });
  const statusOf = async (path: string): Promise<string> => {
    const socket = connect(listen);
    socket.write(`GET ${path} HTTP/1.1\r\nHost: api\r\nConnection: close\r\n\r\n`);
    return (await text(socket)).slice(9, 12);
  };
  await expect.poll(() => statusOf('/v1/orders')).toBe('200');
  expect(await statusOf('/admin')).toBe('403');
});

test('the writer of a config entry learns which of its parts have no effect', async () => {
  const noticeOn = async (Kind: string, Name: string, content: object): Promise<string | null> =>
    (await put('config', { Kind, Name, ...content })).headers.get('X-Konsul-No-Effect');
  const MeshGateway = { Mode: 'local' };
  expect(await noticeOn('proxy-defaults', 'global', { MeshGateway })).toBeNull();
  expect(await noticeOn('service-defaults', 'x', { Protocol: 'http', MeshGateway })).toBe(
    'in effect, but only Envoy acts on Protocol',
  );
  expect(await noticeOn('mesh', 'mesh', {})).toBe('kept and shown; nothing here acts on it');
  expect(await noticeOn('service-resolver', 'x', { ConnectTimeout: '5s' })).toBeNull();
  expect(await noticeOn('service-resolver', 'x', { LoadBalancer: { Policy: 'random' } })).toBe(
    'in effect, but only Envoy acts on LoadBalancer',
  );
});

test('rule 13: a service whose token was deleted admits no caller', async () => {
  const created = await put('acl/token', { ServiceIdentities: [{ ServiceName: 'cache' }] });
  const { AccessorID, SecretID } = (await created.json()) as Record<string, string>;
  const cache = await serveAs('cache', {
    ...{ agent, token: SecretID ?? '', host: HOST },
    onConnection: (socket) => void socket.end('cache'),
  });
  onTestFinished(() => cache.stop());
  const call = async (): Promise<string> => {
    const socket = await connectService('cache', { as: 'web', agent, token: tokens['web'] ?? '' });
    return await text(socket).catch(() => '');
  };
  await intend('web', 'cache', { Action: 'allow' });
  await expect.poll(call).toBe('cache');
  const lines = loggedLines();
  onTestFinished(() => cache.stop());
  await put(`acl/token/${AccessorID}`, {}, 'DELETE');
  await intend('web', 'cache', { Action: 'deny' });
  await expect.poll(call).toBe('');
  await expect
    .poll(() => String(lines))
    .toMatch(/may be outdated path=\S*access\/cache .* ACL not found/);
});

test('proxies do not take the 403 of an agent without servers for a refusal', () => {
  expect(isRefusal({ status: 403, text: unknownRights('No known servers') })).toBe(false);
});
