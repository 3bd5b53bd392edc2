import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { ManualClock } from '@konsul/runtime/testing/internal';
import { beforeAll, expect, test } from 'vitest';
import {
  allOf,
  FakeMesh,
  helloFor,
  listen,
  nameOf,
  startGateway,
  startService,
} from './fake-mesh.js';

const hellos: Record<string, Buffer> = {};
let mesh: FakeMesh;

beforeAll(async () => {
  hellos['db'] = await helloFor(nameOf('db'));
  hellos['nobody'] = await helloFor(nameOf('nobody'));
  hellos['foreign'] = await helloFor('www.example.com');
  mesh = await FakeMesh.create();
});

test('rule 7: the gateway passes every byte unchanged, and an end as an end', async () => {
  const answer = randomBytes(300_000);
  const received: Promise<Buffer>[] = [];
  const target = createServer({ allowHalfOpen: true }, (socket) => {
    const all = allOf(socket);
    received.push(all);
    // The target only answers after the caller has closed its sending side.
    void all.then(() => socket.end(answer));
  });
  mesh.list('health/connect/db', [await listen(target)]);
  const { open } = await startGateway(mesh);
  const sent = Buffer.concat([hellos['db'] ?? Buffer.alloc(0), randomBytes(300_000)]);
  const caller = open();
  caller.end(sent);
  expect((await allOf(caller)).equals(answer)).toBe(true);
  expect((await received[0])?.equals(sent)).toBe(true);
  target.close();
});

test('rule 8: a hello may come byte by byte, but must be whole within 5 s', async () => {
  const db = await startService('db');
  mesh.list('health/connect/db', [db.port]);
  const clock = new ManualClock();
  const { open } = await startGateway(mesh, clock);
  const slow = open();
  const hello = hellos['db'] ?? Buffer.alloc(0);
  for (const byte of hello) {
    await new Promise((resolve) => slow.write(Buffer.of(byte), resolve));
  }
  await once(slow, 'data');
  const late = open();
  late.write(hello.subarray(0, 100));
  await once(late, 'connect');
  const refused = mesh.metrics.value('mesh_gateway.refused');
  // Poll below, because the gateway may accept the connection a moment after the caller's `connect`
  // event.
  const ended = allOf(late);
  await expect
    .poll(() => {
      clock.advanceBy(5000);
      return mesh.metrics.value('mesh_gateway.refused');
    })
    .toBe(refused + 1);
  await ended;
  slow.write('?');
  expect(String((await once(slow, 'data'))[0])).toContain('?');
});

test('rule 9: a name that nobody here has ends that connection, is counted, and disturbs no other', async () => {
  const db = await startService('db');
  mesh.list('health/connect/db', [db.port]);
  const { open } = await startGateway(mesh);
  const good = open();
  good.write(hellos['db'] ?? '');
  await once(good, 'data');
  const refused = mesh.metrics.value('mesh_gateway.refused');
  const broken = [hellos['nobody'], hellos['foreign'], Buffer.from('GET / HTTP/1.1\r\n\r\n')];
  for (const bytes of broken) {
    const caller = open();
    caller.write(bytes ?? '');
    // At most a TLS alert comes back.
    expect((await allOf(caller)).length).toBeLessThanOrEqual(7);
  }
  await mesh.metrics.reaches('mesh_gateway.refused', refused + 3);
  good.write('?');
  expect(String((await once(good, 'data'))[0])).toContain('?');
});

test('rule 12: a gateway that ends takes no new connections and lets open ones finish', async () => {
  const db = await startService('db');
  mesh.list('health/connect/db', [db.port]);
  const { gateway, open } = await startGateway(mesh);
  const caller = open();
  caller.write(hellos['db'] ?? '');
  await once(caller, 'data');
  const drained = gateway.drain();
  const late = open();
  await once(late, 'error');
  caller.write('?');
  expect(String((await once(caller, 'data'))[0])).toContain('?');
  caller.end();
  await drained;
});
