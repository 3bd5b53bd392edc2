import { once } from 'node:events';
import type { Socket } from 'node:net';
import { silentLogger } from '@konsul/runtime';
import { ManualClock } from '@konsul/runtime/testing/internal';
import { expect, test } from 'vitest';
import { GatewayLists } from '../src/node/gateway-lists.js';
import { limitedLog } from '../src/node/limited-log.js';
import { NEWCOMER_COUNT_MAX, Newcomers } from '../src/node/newcomers.js';
import {
  allOf,
  Call,
  FakeMesh,
  helloFor,
  nameOf,
  openTo,
  startBehindProxy,
  startCaller,
  startGateway,
  startService,
} from './fake-mesh.js';

const hello = await helloFor(nameOf('db'));
/**
 * TLS records with one byte of payload each, which begin a hello of 16,000 bytes. With their
 * headers they exceed the size limit.
 */
const crumbs = Buffer.concat(
  [1, 0, 0x3e, 0x80, ...Array(3000).fill(0)].map((byte) => Buffer.of(22, 3, 1, 0, 1, byte)),
);
const BROKEN: readonly (readonly [string, Buffer])[] = [
  ['another protocol', Buffer.from('GET / HTTP/1.1\r\n\r\n')],
  ['a hello that is cut off', hello.subarray(0, 100)],
  ['a hello whose lengths are wrong', Buffer.from(hello).fill(0xff, 43, 120)],
  ['an oversized record', Buffer.concat([Buffer.of(22, 3, 1, 0xff, 0xff), hello])],
  ['an oversized hello', Buffer.of(22, 3, 1, 0, 4, 1, 0xff, 0xff, 0xff)],
  ['an oversized hello in tiny records', crumbs],
];

async function passedBy(open: () => Socket): Promise<Socket> {
  const socket = open();
  socket.write(hello);
  await once(socket, 'data');
  return socket;
}

async function expectAlive(socket: Socket): Promise<void> {
  socket.write('?');
  expect(String((await once(socket, 'data'))[0])).toContain('?');
}

test('a gateway ends and counts each broken hello, and no other connection notices', async () => {
  const mesh = await FakeMesh.create();
  const db = await startService('db');
  mesh.list('health/connect/db', [db.port]);
  // The clock stands still: no timeout may end these connections.
  const { open } = await startGateway(mesh, new ManualClock());
  const good = await passedBy(open);
  const names = ['', nameOf('db', 'v9'), nameOf('db', 'constructor'), nameOf('db', '', 'dc9')];
  const unknown = await Promise.all(names.map(helloFor));
  const all = [...BROKEN.map(([, bytes]) => bytes), ...unknown];
  for (const [at, bytes] of all.entries()) {
    await allOf(open().end(bytes));
    await mesh.metrics.reaches('mesh_gateway.refused', at + 1);
  }
  expect(db.callers).toHaveLength(1);
  await expectAlive(good);
});

test('a proxy ends and counts broken and slow hellos, but counts no health check', async () => {
  const mesh = await FakeMesh.create();
  const clock = new ManualClock();
  const db = await startBehindProxy(mesh, 'db', 'db', clock);
  mesh.list('health/connect/db', [db.port]);
  const good = new Call(await startCaller(mesh));
  expect(await good.ask('1')).toBe('db:1');
  const refused = 'connect.connections{refused}';
  await allOf(openTo(db.port).end());
  for (const [at, [, bytes]] of BROKEN.entries()) {
    const ended = allOf(openTo(db.port).end(bytes));
    await expect.poll(() => mesh.metrics.value(refused), { interval: 5 }).toBe(at + 1);
    await ended;
  }
  // This caller gets the answer to its hello, and then says nothing more.
  const slow = openTo(db.port);
  slow.write(hello);
  await once(slow, 'data');
  clock.advanceBy(5000);
  // Assert before any wait, in which Node's own timeout for handshakes could end the connection.
  expect(mesh.metrics.value(refused)).toBe(BROKEN.length + 1);
  await allOf(slow);
  expect(mesh.metrics.value(refused)).toBe(BROKEN.length + 1);
  expect(await good.ask('2')).toBe('db:2');
  expect(db.callers).toHaveLength(1);
});

test('silent connections push out the oldest silent one, and never a caller that was quick', () => {
  const refused: string[] = [];
  const newcomers = new Newcomers<string>(new ManualClock(), (name) => void refused.push(name));
  for (let count = 0; count < NEWCOMER_COUNT_MAX; count += 1) {
    newcomers.add(`quick ${count}`);
    newcomers.remove(`quick ${count}`);
    newcomers.add(`silent ${count}`);
  }
  newcomers.add('late');
  expect(refused).toEqual(['silent 0']);
});

test('a full port expels no handshake that ends in time, and has all its room afterwards', () => {
  const [clock, refused] = [new ManualClock(), [] as number[]];
  const newcomers = new Newcomers<number>(clock, (id) => void refused.push(id));
  const ids = Array.from({ length: NEWCOMER_COUNT_MAX }, (_, id) => id);
  for (const id of ids) newcomers.add(id);
  clock.advanceBy(4_999);
  for (const id of ids.slice(1)) newcomers.remove(id);
  expect(refused).toEqual([]);
  clock.advanceBy(1);
  for (const id of ids) newcomers.add(NEWCOMER_COUNT_MAX + id);
  expect(refused).toEqual([0]);
});

test('a flood of invented names costs the agent few reads, and real names are found during it', async () => {
  const mesh = await FakeMesh.create();
  mesh.list('health/connect/db', [1]);
  mesh.list('health/connect/cache', [2]);
  mesh.agent.set('catalog/services', { db: [], 'Cache-sidecar-proxy': [] });
  const lists = new GatewayLists(mesh.world(new ManualClock()));
  const get = (name: string) => lists.get({ type: 'service', name, filter: '' });
  await get('db');
  const flood = Array.from({ length: 5000 }, (_, count) => get(`invented-${count}`));
  expect(await Promise.all([get('db'), get('cache')])).toMatchObject([
    [{ port: 1 }],
    [{ port: 2 }],
  ]);
  expect((await Promise.all(flood)).flat()).toEqual([]);
  expect(mesh.agent.asked.length).toBeLessThan(20);
});

test('a gateway reads a list that it has not used for long before it trusts it', async () => {
  const mesh = await FakeMesh.create();
  const clock = new ManualClock();
  const lists = new GatewayLists(mesh.world(clock));
  const getLater = (port: number) => {
    mesh.list('health/connect/db', [port]);
    clock.advanceBy(3_600_000);
    return lists.get({ type: 'service', name: 'db', filter: '' });
  };
  expect(await getLater(1)).toMatchObject([{ port: 1 }]);
  expect(await getLater(2)).toMatchObject([{ port: 2 }]);
  mesh.agent.isAway = true;
  expect(await getLater(3)).toMatchObject([{ port: 2 }]);
});

test('a flood of refusals gives ten lines of log a second, and the next line counts the rest', async () => {
  const clock = new ManualClock();
  const lines: unknown[] = [];
  const logger = { ...silentLogger, info: (_: string, fields?: object) => void lines.push(fields) };
  const log = limitedLog({ ...(await FakeMesh.create()).world(clock), logger }, 'info', 'refused');
  for (let count = 0; count < 1000; count += 1) log({ count });
  clock.advanceBy(1000);
  log({});
  expect(lines.slice(9)).toEqual([{ count: 9 }, { skipped: 990 }]);
});
