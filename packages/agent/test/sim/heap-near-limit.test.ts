// Servers whose data stays just below the share of the heap at which writes are refused.
import { expect, test } from 'vitest';
import { inFederation } from '../federation/simulated-calls.js';
import { SetHeap, setHeaps } from '../support/set-heap.js';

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

test("the tracker of cached answers gives way to the data, and fills no server's heap", () => {
  const heap = new SetHeap(50_000);
  const options = { datacenters: ['dc1'], clientCount: 1, acl: false, heap: () => heap };
  return inFederation(options, async ({ federation, dc1 }) => {
    const [server, client] = [federation.agent('dc1-server1'), federation.agent('dc1-client1')];
    const metrics = async () => (await server.request('GET', '/v1/agent/metrics/prometheus')).text;
    const trackedPercent = async () =>
      Number(/^konsul_rpc_tracker_used_bytes\S* (\S+)/m.exec(await metrics())?.[1]) / 50_000;
    const conditions = async () =>
      (await metrics()).match(/(?<=conditions_own\S*condition=")[\w-]+(?="} 1)/g) ?? [];
    const readTwice = async (number: number) => {
      for (const _ of ['asked', 'repeated'])
        expect((await client.request('GET', `/v1/kv/a?raw&n=${number}`)).text).toBe('x');
    };
    const fill = async () => {
      for (let number = 0; number < 800; number += 1) await readTwice(number);
      await federation.sleep(2000);
      expect(await trackedPercent()).toBeCloseTo(10, 0);
    };
    await dc1.ok('PUT kv/a', 'x');
    await fill();

    heap.collectTo(26 + 10);
    await federation.sleep(2000);
    expect(await trackedPercent()).toBeCloseTo(10, 0);
    expect(await conditions()).toEqual([]);

    heap.collectTo(38 + 10);
    await dc1.ok('PUT kv/new', 'x');
    await federation.sleep(2000);
    expect(await trackedPercent()).toBe(0);
    heap.collectTo(38);
    for (let second = 0; second < 15; second += 1) {
      await readTwice(second);
      await dc1.ok(`PUT kv/${second}`, 'x');
      await federation.sleep(1000);
    }
    expect((await conditions()).sort()).toEqual(['heap-filling', 'tracker-full']);

    heap.collectTo(10);
    await federation.sleep(65_000);
    expect(await conditions()).toEqual([]);
    await fill();
  });
});
