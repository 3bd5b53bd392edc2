import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdtemp, rm, stat } from 'node:fs/promises';
import { connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate as turn } from 'node:timers/promises';
import { ManualClock } from '@konsul/runtime/testing/internal';
import { afterAll, expect, test } from 'vitest';
import { freePort } from '../../../test/support/free-port.js';
import {
  allOf,
  Call,
  callOnce,
  FakeMesh,
  HOST,
  listen,
  openTo,
  startBehindProxy,
  startCaller,
  startGateway,
  startService,
  upstreamTo,
} from './fake-mesh.js';

const ANY_PORT = { host: HOST, port: 0 };

test('the gateway mode chooses the gateways that a call passes, also from config entries', async () => {
  const near = await FakeMesh.create('dc1');
  const far = await FakeMesh.create('dc2', near.authority);
  const db = await startBehindProxy(far, 'db');
  far.list('health/connect/db', [db.port]);
  near.list('health/connect/db?dc=dc2', [db.port]);
  near.list('health/service/mesh-gateway', [(await startGateway(near)).port]);
  near.list('health/service/mesh-gateway?dc=dc2', [(await startGateway(far)).port]);
  const counts = () =>
    [near, far].map((one) => one.metrics.value('mesh_gateway.connections_total'));
  const passedBy = async (port: number): Promise<readonly number[]> => {
    const before = counts();
    expect(await callOnce(port)).toBe('db:hello');
    return counts().map((count, at) => count - (before[at] ?? 0));
  };
  const portFor = (gatewayMode: '' | 'none' | 'local' | 'remote') =>
    startCaller(near, { datacenters: ['dc2'], gatewayMode });
  expect(await passedBy(await portFor('none'))).toEqual([0, 0]);
  expect(await passedBy(await portFor('local'))).toEqual([1, 1]);
  const [remote, unsaid] = [await portFor('remote'), await portFor('')];
  expect(await passedBy(unsaid)).toEqual([0, 1]);
  near.agent.set('config/proxy-defaults/global', { MeshGateway: { Mode: 'local' } });
  await expect.poll(() => passedBy(unsaid)).toEqual([1, 1]);
  near.agent.set('config/service-defaults/web', { MeshGateway: { Mode: 'none' } });
  await expect.poll(() => passedBy(unsaid)).toEqual([0, 0]);
  expect(await passedBy(remote)).toEqual([0, 1]);
});

test('a proxy fails over through no gateway to a datacenter that a region forbids', async () => {
  const near = await FakeMesh.create('dc1');
  for (const name of ['dc2', 'dc3']) {
    const far = await FakeMesh.create(name, near.authority);
    far.list('health/connect/db', [(await startBehindProxy(far, 'db', name)).port]);
    near.list(`health/service/mesh-gateway?dc=${name}`, [(await startGateway(far)).port]);
  }
  const check = 'connect/region/db?target=dc2&stale=true';
  near.agent.set(check, { Allowed: false, Reason: 'dc2 is outside' });
  const port = await startCaller(near, { datacenters: ['dc2', 'dc3'], gatewayMode: 'remote' });
  expect(await callOnce(port)).toBe('dc3:hello');
  near.agent.set(check, { Allowed: true, Reason: '' });
  await expect.poll(() => callOnce(port)).toBe('dc2:hello');
});

test('a service-resolver moves new connections to a subset and to another datacenter', async () => {
  const near = await FakeMesh.create('dc1');
  const far = await FakeMesh.create('dc2', near.authority);
  const subset = 'health/connect/db?filter=v2';
  near.list('health/connect/db', [(await startBehindProxy(near, 'db', 'any')).port]);
  near.list(subset, [(await startBehindProxy(near, 'db', 'v2')).port]);
  far.list(subset, [(await startBehindProxy(far, 'db', 'far v2')).port]);
  near.list('health/service/mesh-gateway?dc=dc2', [(await startGateway(far)).port]);
  const port = await startCaller(near);
  const open = new Call(port);
  expect(await open.ask('1')).toBe('any:1');
  const Failover = { '*': { Datacenters: ['dc2'] } };
  const entry = { Name: 'db', DefaultSubset: 'v2', Subsets: { v2: { Filter: 'v2' } }, Failover };
  for (const { agent } of [near, far]) agent.set('config/service-resolver', [entry]);
  await expect.poll(() => callOnce(port)).toBe('v2:hello');
  near.list(subset, []);
  await expect.poll(() => callOnce(port)).toBe('far v2:hello');
  expect(await open.ask('2')).toBe('any:2');
});

test('many dead instances do not keep a call from the next datacenter, and long connections return', async () => {
  const near = await FakeMesh.create('dc1');
  const far = await FakeMesh.create('dc2', near.authority);
  const dead = await Promise.all(Array.from({ length: 8 }, freePort));
  near.list('health/connect/db', dead);
  near.list('health/connect/db?dc=dc2', [(await startBehindProxy(far, 'db', 'far')).port]);
  const clock = new ManualClock();
  const port = await startCaller(near, { datacenters: ['dc1', 'dc2'] }, clock);
  expect(await callOnce(port)).toBe('far:hello');
  near.list('health/connect/db', [(await startBehindProxy(near, 'db', 'near')).port]);
  await turn();
  // Keep all connections open, as a database's connection pool does.
  for (let count = 0; count < 2; count += 1) {
    clock.advanceBy(31_000);
    expect(await new Call(port).ask('?')).toBe('near:?');
  }
  expect(await new Call(port).ask('?')).toBe('near:?');
});

test('callers that an intention refuses do not make an instance count as dead', async () => {
  const near = await FakeMesh.create('dc1');
  const far = await FakeMesh.create('dc2', near.authority);
  near.list('health/connect/db', [(await startBehindProxy(near, 'db', 'near')).port]);
  near.list('health/connect/db?dc=dc2', [(await startBehindProxy(far, 'db', 'far')).port]);
  const port = await startCaller(near, { datacenters: ['dc1', 'dc2'] }, new ManualClock());
  near.agent.setIntentions(() => false);
  for (let count = 0; count < 7; count += 1) expect(await callOnce(port)).toBe('ended');
});

test('a prepared query finds the instances of an upstream', async () => {
  const mesh = await FakeMesh.create();
  const { port } = await startBehindProxy(mesh, 'db');
  const Nodes = [{ Node: { Address: HOST }, Service: { Port: port } }];
  mesh.agent.set('query/best/execute?connect=true', { Service: 'db', Datacenter: 'dc1', Nodes });
  expect(await callOnce(await startCaller(mesh, { service: 'best', isQuery: true }))).toBe(
    'db:hello',
  );
});

test('simultaneous connections keep their own bytes, and each end arrives after them', async () => {
  const mesh = await FakeMesh.create();
  const echo = createServer({ allowHalfOpen: true }, (socket) => socket.pipe(socket));
  const local = { host: HOST, port: await listen(echo) };
  afterAll(() => void echo.close());
  const db = await mesh.proxy('db', { inbound: { listen: ANY_PORT, local } });
  mesh.list('health/connect/db', [db.inboundPort ?? 0]);
  const port = await startCaller(mesh);
  const sent = Array.from({ length: 8 }, (_, at) => randomBytes(at === 0 ? 16_000_000 : 500_000));
  const sockets = sent.map((bytes) => openTo(port).end(bytes));
  // The first caller reads nothing until the others are done, so its bytes wait in the proxies meanwhile.
  const others = await Promise.all(sockets.slice(1).map(allOf));
  const got = [...(await Promise.all(sockets.slice(0, 1).map(allOf))), ...others];
  expect(got.map((bytes, at) => sent[at]?.equals(bytes))).toEqual(sent.map(() => true));
  await mesh.metrics.reaches('connect.bytes_received{db}', 19_500_000);
  await mesh.metrics.reaches('connect.upstream.bytes_received{web}', 19_500_000);
  await mesh.metrics.reaches('connect.open{db}', 0);
});

test('a caller that has ended its direction and is then denied leaves no connection to the service', async () => {
  const mesh = await FakeMesh.create();
  const service = createServer({ allowHalfOpen: true }, (socket) => socket.resume());
  const local = { host: HOST, port: await listen(service) };
  const db = await mesh.proxy('db', { inbound: { listen: ANY_PORT, local } });
  mesh.list('health/connect/db', [db.inboundPort ?? 0]);
  openTo(await startCaller(mesh)).end('last words');
  const [socket] = await once(service, 'connection');
  await once(socket, 'end');
  mesh.agent.setIntentions(() => false);
  await mesh.metrics.reaches('connect.bytes_received{db}', 'last words'.length);
  socket.destroy();
  service.close();
});

test('a proxy that drains keeps the ports to other services until its last caller has left', async () => {
  const mesh = await FakeMesh.create();
  mesh.list('health/connect/disk', [(await startBehindProxy(mesh, 'disk')).port]);
  const local = { host: HOST, port: (await startService('db')).port };
  const disk = await upstreamTo('disk');
  const db = await mesh.proxy('db', { inbound: { listen: ANY_PORT, local }, upstreams: [disk] });
  mesh.list('health/connect/db', [db.inboundPort ?? 0]);
  const port = await startCaller(mesh);
  const open = new Call(port);
  expect(await open.ask('1')).toBe('db:1');
  const drained = db.drain();
  expect(await callOnce(port)).toBe('ended');
  expect(await callOnce(disk.listen.port)).toBe('disk:hello');
  expect(await open.ask('2')).toBe('db:2');
  open.socket.end();
  await drained;
  expect(await callOnce(disk.listen.port)).toBe('ended');
});

test('a changed plan ends no connection, and a port that is taken keeps no other from opening', async () => {
  const mesh = await FakeMesh.create();
  const db = await startBehindProxy(mesh, 'db');
  mesh.list('health/connect/db', [db.port]);
  const [before, after] = [await upstreamTo('db'), await upstreamTo('db')];
  const web = await mesh.proxy('web', { upstreams: [before] });
  const open = new Call(before.listen.port);
  expect(await open.ask('1')).toBe('db:1');
  const upstreams = [{ ...after, listen: { host: HOST, port: db.port } }, after];
  const applied = web.apply({ service: 'web', inbound: undefined, upstreams });
  await expect(applied).rejects.toThrow('address already in use');
  expect(await callOnce(after.listen.port)).toBe('db:hello');
  expect(await callOnce(before.listen.port)).toBe('ended');
  expect(await open.ask('2')).toBe('db:2');
});

test('a service and an upstream may be Unix sockets', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'konsul-mesh-'));
  afterAll(() => rm(folder, { recursive: true }));
  const [local, path] = [{ path: join(folder, 'db') }, join(folder, 'upstream')];
  const service = createServer((socket) => socket.end('db')).listen(local);
  const mesh = await FakeMesh.create();
  const db = await mesh.proxy('db', { inbound: { listen: ANY_PORT, local } });
  mesh.list('health/connect/db', [db.inboundPort ?? 0]);
  await startCaller(mesh, { listen: { path, mode: 0o600 } });
  expect((await stat(path)).mode & 0o777).toBe(0o600);
  expect(String(await allOf(connect(path)))).toBe('db');
  service.close();
});
