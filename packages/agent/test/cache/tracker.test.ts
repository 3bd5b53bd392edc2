import { getHeapStatistics } from 'node:v8';
import { expect, test } from 'vitest';
import { TrackerBudget } from '../../src/request/cache/tracker-budget.js';
import { requestEnvelopeCodec } from '../../src/request/envelope-codec.js';
import { isCollected } from '../support/is-collected.js';
import { put } from './commands.js';
import { plainCalls, setUp } from './set-up.js';
import { settle } from './small-cluster.js';

const MIB = 1_048_576;
const keyOf = (number: number): string => `/v1/kv/a?raw&n=${number}`;

function withHeap(heapLimitBytes: number) {
  const raised: string[] = [];
  const trackerFull = { raise: (evidence: unknown) => void raised.push(`${evidence}`), clear() {} };
  const setup = setUp('client', { path: { first: { heapLimitBytes, trackerFull } } }, 1e9);
  const tracker = setup.cluster.paths.first.tracker ?? expect.unreachable();
  return { ...setup, raised, tracker };
}

test.each([200_000, 800_000])('the tracker takes a tenth of a heap of %i bytes', async (bytes) => {
  const { cluster, surfaces, commit, warm, tracker, raised } = withHeap(bytes);
  for (let number = 0; number < 100; number += 1) await warm(keyOf(number));
  expect(tracker.bytes).toBeLessThanOrEqual(bytes / 10);
  expect(tracker.bytes).toBeGreaterThan(bytes / 10 - 2000);
  cluster.clock.advanceBy(1000);
  await surfaces.get(keyOf(0));
  expect(raised).toEqual([expect.stringContaining(`tracks ${cluster.watchCount} answers`)]);
  commit(put('a', 'second'));
  for (const number of [0, 99])
    expect(await surfaces.get(keyOf(number))).toMatchObject({ body: 'second' });
});

test.each([0, Infinity, Number.NaN])(
  'a host that names a heap of %d gets the default bound',
  (bytes) => {
    const budget = new TrackerBudget({ heapLimitBytes: bytes });
    expect(budget.bytesMax).toBe(new TrackerBudget({}).bytesMax);
  },
);

test('a tracker with room reports nothing, and an idle session leaves nothing behind', async () => {
  const { cluster, warm, tracker, raised } = withHeap(100 * MIB);
  for (let number = 0; number < 10; number += 1) await warm(keyOf(number));
  cluster.clock.advanceBy(120_000);
  tracker.fitInto(Infinity);
  expect(cluster.watchCount).toBe(10);
  cluster.clock.advanceBy(1);
  tracker.fitInto(Infinity);
  expect([tracker.bytes, cluster.watchCount, raised]).toEqual([0, 0, []]);
});

test('the tracker gives way to the data, wakes the waiting queries, and grows again', async () => {
  const { cluster, surfaces, commit, warm, tracker } = withHeap(100 * MIB);
  const waiting = surfaces.get(`${keyOf(0)}&index=${await warm(keyOf(0))}`);
  await settle();
  tracker.fitInto(-1);
  await settle();
  expect(tracker.bytes).toBe(0);
  commit(put('a', 'second'));
  expect(await waiting).toMatchObject({ body: 'second' });
  tracker.fitInto(MIB);
  await warm(keyOf(0));
  await surfaces.get(keyOf(0));
  expect(plainCalls(cluster)).toEqual(['Internal.AnswerChanges']);
});

test.each(['/v1/health/service/web', '/v1/kv/?recurse'])(
  'the estimate for an answer to %s is near its memory',
  async (url) => {
    const { cluster, surfaces, tracker } = withHeap(4096 * MIB);
    for (const _ of ['asked', 'repeated']) await surfaces.get(url);
    const read = cluster.calls.at(-1) ?? expect.unreachable();
    const caller = { signal: new AbortController().signal, peer: { datacenter: 'dc1' } };
    const usedBytes = async (): Promise<number> => {
      await isCollected(new WeakRef({}));
      return getHeapStatistics().used_heap_size;
    };
    for (let answerId = 0; answerId < 4000; answerId += 1) {
      const subscriber = `agent-${Math.floor(answerId / 35)}`;
      const bytes = requestEnvelopeCodec.encode({ ...read, subscriber, answerId });
      await cluster.paths.first.answerEnvelope(bytes, caller);
    }
    await usedBytes();
    const [estimate, before] = [tracker.bytes, await usedBytes()];
    tracker.fitInto(0);
    const ratio = estimate / (before - (await usedBytes()));
    expect(ratio).toBeGreaterThan(0.7);
    expect(ratio).toBeLessThan(2);
  },
);
