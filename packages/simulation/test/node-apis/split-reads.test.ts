import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { expect, it } from 'vitest';
import { inNode, openWorld } from './open-world.js';

const SEEDS = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10];
const BODY = Buffer.from(Array.from({ length: 20_000 }, (_, at) => at % 251));

/** The sizes of the reads by which the writes of one turn arrive. */
async function readsOf(writes: Buffer[], seed: number): Promise<number[]> {
  const world = openWorld(seed);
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
    const reads = await readsOf([BODY], seed);
    expect(await readsOf([BODY], seed)).toEqual(reads);
    counts.add(Math.min(reads.length, 3));
  }
  expect([...counts].sort()).toEqual([1, 2, 3]);
});

it.each([
  ['one packet', BODY.subarray(0, 1460)],
  ['a TLS handshake', Buffer.concat([Buffer.of(22, 3, 3), BODY])],
] as const)('no seed splits %s', async (_, bytes) => {
  for (const seed of SEEDS) expect(await readsOf([bytes], seed)).toEqual([bytes.length]);
});

it('two short writes arrive joined or apart', async () => {
  const writes = [BODY.subarray(0, 4), BODY.subarray(4, 14)];
  const found = new Set<string>();
  for (const seed of SEEDS) found.add(String(await readsOf(writes, seed)));
  expect([...found].sort()).toEqual(['14', '4,10']);
});

it('a late reader gets two segments joined or apart', async () => {
  const found = new Set<string>();
  for (const seed of SEEDS) {
    const world = openWorld(seed);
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
  expect([...found].sort()).toEqual(['a,b', 'ab']);
});
