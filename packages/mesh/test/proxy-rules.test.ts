import { once } from 'node:events';
import { type ConnectionOptions, connect } from 'node:tls';
import { ManualClock } from '@konsul/runtime/testing/internal';
import { expect, test } from 'vitest';
import { createAuthority, selfSigned } from '../../../test/support/certificate-authority.js';
import {
  Call,
  callOnce,
  FakeMesh,
  HOST,
  startBehindProxy,
  startCaller,
  upstreamTo,
  uriOf,
} from './fake-mesh.js';

test('rule 1: a caller without a certificate of our authority reaches no service', async () => {
  const mesh = await FakeMesh.create();
  const db = await startBehindProxy(mesh, 'db');
  const own = { dnsName: 'web.test', uri: uriOf('web') };
  const foreign = await createAuthority('others');
  const callers = {
    none: {},
    foreign: await foreign.issue(own),
    selfSigned: await selfSigned(own),
    expired: await mesh.authority.issue({ ...own, isExpired: true }),
    good: await mesh.authority.issue(own),
  };
  const bytesFor = async (given: Partial<(typeof callers)['good']>): Promise<number> => {
    const { certificatePem: cert, privateKeyPem: key } = given;
    const options: ConnectionOptions = { host: HOST, port: db.port, rejectUnauthorized: false };
    const socket = connect({ ...options, ...(cert && key && { cert, key }) });
    socket.on('error', () => undefined);
    socket.write('hello');
    await new Promise<unknown>((resolve) => socket.once('data', resolve).once('close', resolve));
    socket.destroy();
    return socket.bytesRead;
  };
  for (const name of ['none', 'foreign', 'selfSigned', 'expired'] as const) {
    await bytesFor(callers[name]);
  }
  expect(db.callers).toHaveLength(0);
  await mesh.metrics.reaches('connect.connections{refused}', 4);
  expect(await bytesFor(callers.good)).toBeGreaterThan(0);
  expect(db.callers).toHaveLength(1);
});

test('rule 3: a connection that is no longer allowed ends, and others stay', async () => {
  const mesh = await FakeMesh.create();
  const db = await startBehindProxy(mesh, 'db');
  mesh.list('health/connect/db', [db.port]);
  const [web, shop] = await Promise.all([upstreamTo('db'), upstreamTo('db')]);
  await mesh.proxy('web', { upstreams: [web] });
  await mesh.proxy('shop', { upstreams: [shop] });
  const calls = { web: new Call(web.listen.port), shop: new Call(shop.listen.port) };
  expect(await calls.web.ask('1')).toBe('db:1');
  expect(await calls.shop.ask('1')).toBe('db:1');
  mesh.agent.setIntentions((uri) => uri !== uriOf('web'));
  expect(await calls.web.ask('2')).toBe('ended');
  expect(await calls.shop.ask('2')).toBe('db:2');
  expect(await callOnce(web.listen.port)).toBe('ended');
});

test('rule 4: without an answer of the agent, open connections stay until it answers, and callers not yet judged are refused', async () => {
  const mesh = await FakeMesh.create();
  const db = await startBehindProxy(mesh, 'db');
  mesh.list('health/connect/db', [db.port]);
  const [web, shop] = await Promise.all([upstreamTo('db'), upstreamTo('db')]);
  await mesh.proxy('web', { upstreams: [web] });
  await mesh.proxy('shop', { upstreams: [shop] });
  const call = new Call(web.listen.port);
  expect(await call.ask('1')).toBe('db:1');
  mesh.agent.isAway = true;
  mesh.agent.setIntentions(() => true);
  expect(await callOnce(shop.listen.port)).toBe('ended');
  expect(await call.ask('2')).toBe('db:2');
  // The agent answers again, and now denies this caller, without reporting a change of intentions.
  mesh.agent.mayConnect = (uri) => uri !== uriOf('web');
  mesh.agent.isAway = false;
  await once(call.socket, 'end');
});

test('rule 5: a proxy sends nothing to an instance that has not proven to be the service', async () => {
  const mesh = await FakeMesh.create();
  const other = await startBehindProxy(mesh, 'other');
  mesh.list('health/connect/db', [other.port]);
  const upstream = await upstreamTo('db');
  await mesh.proxy('web', { upstreams: [upstream] });
  expect(await callOnce(upstream.listen.port)).toBe('ended');
  expect(other.callers.flatMap(({ bytesRead }) => bytesRead)).toEqual(other.callers.map(() => 0));
});

test('rule 6: connections go to another instance, then to the next datacenter, and back', async () => {
  const near = await FakeMesh.create('dc1');
  const far = await FakeMesh.create('dc2', near.authority);
  const first = await startBehindProxy(near, 'db', 'first');
  const second = await startBehindProxy(near, 'db', 'second');
  const distant = await startBehindProxy(far, 'db', 'distant');
  near.list('health/connect/db', [first.port, second.port]);
  near.list('health/connect/db?dc=dc2', [distant.port]);
  const upstream = await upstreamTo('db', ['dc1', 'dc2']);
  const clock = new ManualClock();
  await near.proxy('web', { upstreams: [upstream] }, clock);
  const askUntil = async (name: string) =>
    await expect.poll(() => callOnce(upstream.listen.port, '?')).toBe(`${name}:?`);
  await askUntil('first');
  await askUntil('second');
  first.proxy.stop();
  for (let count = 0; count < 4; count += 1) {
    expect(await callOnce(upstream.listen.port, '?')).toBe('second:?');
  }
  second.proxy.stop();
  expect(await callOnce(upstream.listen.port, '?')).toBe('distant:?');
  near.list('health/connect/db', []);
  await askUntil('distant');
  const third = await startBehindProxy(near, 'db', 'third');
  near.list('health/connect/db', [third.port]);
  // Advance the clock before each call: a recovered datacenter's share of the calls grows with
  // time.
  const askLater = () => {
    clock.advanceBy(10_000);
    return callOnce(upstream.listen.port, '?');
  };
  await expect.poll(askLater).toBe('third:?');
});

test('rule 10: renewed certificates and roots count for new connections, and none that is open ends', async () => {
  const mesh = await FakeMesh.create();
  const db = await startBehindProxy(mesh, 'db');
  mesh.list('health/connect/db', [db.port]);
  const upstream = await upstreamTo('db');
  await mesh.proxy('web', { upstreams: [upstream] });
  const call = new Call(upstream.listen.port);
  expect(await call.ask('1')).toBe('db:1');
  const before = mesh.authority;
  mesh.authority = await createAuthority('renewed');
  mesh.setRoots(before, mesh.authority);
  await Promise.all([mesh.certify('web'), mesh.certify('db')]);
  mesh.setRoots(mesh.authority);
  await expect.poll(() => callOnce(upstream.listen.port)).toBe('db:hello');
  expect(await call.ask('2')).toBe('db:2');
  const old = await before.issue({ dnsName: 'web.test', uri: uriOf('web') });
  const socket = connect({
    ...{ host: HOST, port: db.port, rejectUnauthorized: false },
    ...{ cert: old.certificatePem, key: old.privateKeyPem },
  });
  socket.on('error', () => undefined);
  await new Promise((resolve) => socket.resume().once('close', resolve));
  expect(db.callers).toHaveLength(2);
});

test.each(['connect/intentions/match', 'agent/connect/authorize'])(
  'rule 13: no caller is allowed while %s refuses the token of the service',
  async (path) => {
    const mesh = await FakeMesh.create();
    mesh.list('health/connect/db', [(await startBehindProxy(mesh, 'db')).port]);
    const port = await startCaller(mesh);
    const call = new Call(port);
    expect(await call.ask('1')).toBe('db:1');
    mesh.agent.forbidden.set(path, 'ACL not found');
    mesh.agent.setIntentions(() => true);
    await once(call.socket, 'end');
    expect(await callOnce(port)).toBe('ended');
    if (path === 'connect/intentions/match')
      expect(String(mesh.warnings)).toContain(`outdated path=${path}`);
    mesh.agent.forbidden.clear();
    await expect.poll(() => callOnce(port)).toBe('db:hello');
  },
);

test('rule 13: a service calls nobody while its token is refused', async () => {
  const mesh = await FakeMesh.create();
  mesh.list('health/connect/db', [(await startBehindProxy(mesh, 'db')).port]);
  const port = await startCaller(mesh);
  const call = new Call(port);
  expect(await call.ask('1')).toBe('db:1');
  const path = 'agent/connect/ca/leaf/web';
  mesh.agent.forbidden.set(path, 'ACL not found');
  await mesh.certify('web');
  await once(call.socket, 'end');
  expect(await callOnce(port)).toBe('ended');
  expect(String(mesh.warnings)).toContain(`outdated path=${path}`);
  mesh.agent.forbidden.clear();
  await expect.poll(() => callOnce(port)).toBe('db:hello');
});

test('rule 4: a service goes on calling while its agent reaches no server', async () => {
  const mesh = await FakeMesh.create();
  mesh.list('health/connect/db', [(await startBehindProxy(mesh, 'db')).port]);
  const port = await startCaller(mesh);
  const call = new Call(port);
  expect(await call.ask('1')).toBe('db:1');
  const path = 'agent/connect/ca/leaf/web';
  const readCount = (): number => mesh.agent.asked.filter((asked) => asked === path).length;
  const before = readCount();
  mesh.agent.forbidden.set(path, 'Permission denied: no server says what the token may do');
  await mesh.certify('web');
  await expect.poll(readCount).toBeGreaterThan(before + 1);
  expect(await call.ask('2')).toBe('db:2');
  expect(await callOnce(port)).toBe('db:hello');
});

test('rule 4: the 403 of an agent that reaches no server ends no traffic', async () => {
  const mesh = await FakeMesh.create();
  mesh.list('health/connect/db', [(await startBehindProxy(mesh, 'db')).port]);
  const port = await startCaller(mesh);
  const call = new Call(port);
  const { agent } = mesh;
  const path = 'connect/intentions/match';
  const readCount = (): number => agent.asked.filter((asked) => asked.startsWith(path)).length;
  expect(await call.ask('1')).toBe('db:1');
  const before = readCount();
  agent.forbidden.set(path, 'Permission denied: no server says what the token may do, and nothing');
  agent.setIntentions(() => true);
  await expect.poll(readCount).toBeGreaterThan(before + 1);
  expect(await call.ask('2')).toBe('db:2');
  expect(await callOnce(port)).toBe('db:hello');
});
