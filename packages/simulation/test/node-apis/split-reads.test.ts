import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { expect, it } from 'vitest';
import type { WorldDefaults } from '../../src/index.js';
import { inNode, openWorld } from './open-world.js';

const SEEDS = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10];
const BODY = Buffer.from(Array.from({ length: 20_000 }, (_, at) => at % 251));

/** The sizes of the reads by which one write arrives. */
async function readsOf(bytes: Buffer, seed: number, defaults: WorldDefaults): Promise<number[]> {
  const world = openWorld(seed, { defaults });
  const reads: Buffer[] = [];
  const server = world.runIn('a', () =>
    createServer((socket) => socket.on('data', (read: Buffer) => reads.push(read))).listen(80),
  );
  const { port } = server.address() as AddressInfo;
  await inNode(world, 'b', () => once(connect(port, 'a').end(bytes).resume(), 'close'));
  await world.close();
  expect(Buffer.concat(reads).equals(bytes)).toBe(true);
  return reads.map(({ length }) => length);
}

it('some seeds split a write of several packets, each always in the same way', async () => {
  const counts = new Set<number>();
  for (const seed of SEEDS) {
    const reads = await readsOf(BODY, seed, '0.9');
    expect(await readsOf(BODY, seed, '0.9')).toEqual(reads);
    counts.add(Math.min(reads.length, 3));
  }
  expect([...counts].sort()).toEqual([1, 2, 3]);
});

it.each([
  ['one packet', BODY.subarray(0, 1460), '0.9'],
  ['a TLS handshake', Buffer.concat([Buffer.of(22, 3, 3), BODY]), '0.9'],
  ['a write with the defaults of 0.8', BODY, '0.8'],
] as const)('no seed splits %s', async (_, bytes, defaults) => {
  for (const seed of SEEDS) expect(await readsOf(bytes, seed, defaults)).toEqual([bytes.length]);
});
