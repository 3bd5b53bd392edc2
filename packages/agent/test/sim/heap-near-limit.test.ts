// Servers whose data stays just below the share of the heap at which writes are refused.
import { expect, test } from 'vitest';
import { inFederation } from '../federation/simulated-calls.js';
import { setHeaps } from '../support/set-heap.js';

test('overwrites, garbage and a restore cause no refusal, and a passing peak no lasting one', () => {
  const heapOf = setHeaps();
  const heap = ({ name }: { name: string }) => heapOf(name);
  const options = { datacenters: ['dc1'], serverCount: 3, acl: false, heap };
  return inFederation(options, async ({ federation, dc1 }) => {
    const heaps = federation.namesIn('dc1').map(heapOf);
    for (const one of heaps) one.collectTo(39.5);
    await federation.sleep(2000);
    // By the estimate, these writes take 40 % of the heap.
    for (let round = 0; round < 8; round += 1) {
      for (const one of heaps) one.garbageMib = 40;
      const value = `${round}`.padEnd(32_768);
      await Promise.all(Array.from({ length: 10 }, (_, at) => dc1.ok(`PUT kv/${at}`, value)));
    }
    await dc1.ok('PUT snapshot', (await dc1.ask('GET snapshot')).bytes);
    await dc1.ok('PUT kv/restored', 'x');

    // At least one of two servers is a follower.
    for (const one of heaps.slice(0, 2)) {
      one.collectTo(41);
      await federation.sleep(2000);
      expect((await dc1.ask('PUT kv/new', 'x')).headers['x-konsul-error']).toBe('HEAP_FULL');
      one.liveMib = 39.5;
      await federation.sleep(65_000);
      await dc1.ok('PUT kv/new', 'x');
      await dc1.ok('DELETE kv/new');
    }
  });
});
