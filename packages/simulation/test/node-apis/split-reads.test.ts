import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { expect, it } from 'vitest';
import type { WorldDefaults } from '../../src/index.js';
import { inNode, openWorld } from './open-world.js';

const SEEDS = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10];
const BODY = Buffer.from(Array.from({ length: 20_000 }, (_, at) => at % 251));

/** The sizes of the reads by which the writes of one turn arrive. */
async function readsOf(writes: Buffer[], seed: number, defaults: WorldDefaults): Promise<number[]> {
  const world = openWorld(seed, { defaults });
  const reads: Buffer[] = [];
  const server = world.runIn('a', () =>
    createServer((socket) => socket.on('data', (read: Buffer) => reads.push(read))).listen(80),
  );
  const { port } = server.address() as AddressInfo;
  await inNode(world, 'b', async () => {
    const socket = connect(port, 'a');
    await once(socket, 'connect');
    for (const bytes of writes) socket.write(bytes);
    await once(socket.end().resume(), 'close');
  });
  await world.close();
  expect(Buffer.concat(reads).equals(Buffer.concat(writes))).toBe(true);
  const traced = world.trace.lines().flatMap((line) => / a: reads (\d+) of /.exec(line)?.[1] ?? []);
  expect(traced).toEqual(reads.slice(0, -1).map(({ length }) => String(length)));
  return reads.map(({ length }) => length);
}

it('some seeds split a write of several packets, each always in the same way', async () => {
  const counts = new Set<number>();
  for (const seed of SEEDS) {
    const reads = await readsOf([BODY], seed, '0.9');
    expect(await readsOf([BODY], seed, '0.9')).toEqual(reads);
    counts.add(Math.min(reads.length, 3));
  }
  expect([...counts].sort()).toEqual([1, 2, 3]);
});

it.each([
  ['one packet', BODY.subarray(0, 1460), '0.9'],
  ['a TLS handshake', Buffer.concat([Buffer.of(22, 3, 3), BODY]), '0.9'],
  ['a write with the defaults of 0.8', BODY, '0.8'],
] as const)('no seed splits %s', async (_, bytes, defaults) => {
  for (const seed of SEEDS) expect(await readsOf([bytes], seed, defaults)).toEqual([bytes.length]);
});

it.each([
  ['0.9', ['14', '4,10']],
  ['0.8', ['14']],
] as const)('with the defaults of %s, two short writes arrive as %j', async (defaults, wanted) => {
  const writes = [BODY.subarray(0, 4), BODY.subarray(4, 14)];
  const found = new Set<string>();
  for (const seed of SEEDS) found.add(String(await readsOf(writes, seed, defaults)));
  expect([...found].sort()).toEqual(wanted);
});

it.each([
  ['0.9', ['a,b', 'ab']],
  ['0.8', ['a,b']],
] as const)('with the defaults of %s, a late reader gets %j', async (defaults, wanted) => {
  const found = new Set<string>();
  for (const seed of SEEDS) {
    const world = openWorld(seed, { defaults });
    const reads: string[] = [];
    world.runIn('a', () =>
      createServer({ pauseOnConnect: true }, (socket) => {
        socket.on('data', (read) => reads.push(String(read)));
        setTimeout(() => socket.resume(), 500);
      }).listen(80),
    );
    await inNode(world, 'b', () => {
      const socket = connect(80, 'a').resume();
      socket.write('a');
      setTimeout(() => socket.end('b'), 200);
      return once(socket, 'close');
    });
    await world.close();
    found.add(String(reads));
    const isTraced = world.trace.lines().some((line) => line.endsWith('several segments at once'));
    expect(isTraced).toBe(reads.length === 1);
  }
  expect([...found].sort()).toEqual(wanted);
});
