import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import { expect, test } from 'vitest';
import { World } from './world.js';

const compress = (sizeBytes: number) => () => promisify(gzip)(Buffer.alloc(sizeBytes));

test('offloaded work takes no virtual time, and its results arrive in the order of the calls', async () => {
  const world = new World({ seed: 1 });
  const seen: string[] = [];
  world.addNode('a', ({ offload, clock }) => {
    clock.schedule(1, () => seen.push('timer'));
    void offload(compress(5_000_000)).then(() => seen.push(`large at ${clock.nowMs()}`));
    void offload(compress(1)).then(() => seen.push('small'));
    offload(() => Promise.reject(new Error('failed'))).catch(({ message }) => seen.push(message));
  });
  await world.runAsync(10);
  expect(seen).toEqual(['large at 0', 'small', 'failed', 'timer']);
});

test('a node that has crashed gets no result', async () => {
  const world = new World({ seed: 1 });
  let hasResult = false;
  world.addNode('a', async ({ offload }) => {
    await offload(compress(1));
    hasResult = true;
  });
  world.crash('a');
  await world.runAsync(10);
  expect(hasResult).toBe(false);
});
