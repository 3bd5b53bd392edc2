import { expect, test } from 'vitest';
import { pureStore } from '../../../../test/store/pure-store.js';
import { boundedBytes } from '../room.js';
import { claimedBy, dueAtOfOld } from './version-1.js';

const queue = '1:q';
const [DONE, NOT_DONE] = [{ isDone: true }, { isDone: false }];

function withQueue(settings?) {
  const store = pureStore({ version: 1, ...settings });
  store.run('open', { lease: 'x', ttlMs: 1e6 });
  const work = (count, ends = [], lease = 'x') => store.run('work', { queue, lease, ends, count });
  return Object.assign(store, {
    work,
    add: (id, more = {}) =>
      store.run('add', { queue, id, data: '0', delayMs: 0, jobCountMax: 1e6, ...more }),
    records: (table) => store.values(table).map((text) => JSON.parse(text)),
    /** Claims one job, and ends its run. */
    runOne(end = {}) {
      work(1);
      return work(0, [{ heldKey: store.keys('h')[0], ...end }]);
    },
  });
}

test('a claim takes the jobs that are due in their order, and no other queue’s', () => {
  const store = withQueue();
  store.add('late', { delayMs: 10 });
  for (const id of 'cab') store.add(id);
  store.add('other', { queue: '1:r' });
  expect(dueAtOfOld(store.row(store.keys('r').at(-2)), queue)).toBe(1_011);
  expect(store.work(2)).toEqual({ claimedCount: 2 });
  expect(store.records(claimedBy('x', 7))).toEqual(
    ['c', 'a'].map((id) => ({ queue, id, startCount: 1, errorCount: 0, lossCount: 0 })),
  );
  store.timeMs = 1_010;
  expect(store.work(5)).toEqual({ claimedCount: 1 });
  store.timeMs = 1_011;
  expect([store.work(5), store.keys('p')]).toEqual([{ claimedCount: 1 }, ['p1:rother']]);
});

test('an id is added once, and a queue has a bound', () => {
  const store = withQueue();
  const outcomes = [...'aabc'].map((id) => store.add(id, { jobCountMax: 2 }));
  expect(outcomes).toEqual([DONE, NOT_DONE, DONE, { refusal: 'queue-full' }]);
});

test('a run ends as done, with a pause, or as failed, also without a lease', () => {
  const store = withQueue();
  store.add('a');
  expect(store.runOne({ pauseMs: 5 })).toEqual({ claimedCount: 0 });
  expect(store.records('r')).toMatchObject([{ startCount: 1, errorCount: 1 }]);
  expect(store.run('retry', { queue, id: 'a' })).toEqual(NOT_DONE);
  store.timeMs += 6;
  store.runOne({ error: '' });
  expect(store.records('f')).toMatchObject([{ startCount: 2, error: '' }]);
  expect(store.run('retry', { queue, id: 'a' })).toEqual(DONE);
  expect(store.records('r')).toMatchObject([{ startCount: 0, errorCount: 0 }]);
  store.work(1);
  expect(store.run('remove', { queue, id: 'a' })).toEqual(NOT_DONE);
  const ends = [{ heldKey: store.keys('h')[0] }];
  expect(store.work(1, ends, 'gone')).toEqual({ refusal: 'no-lease' });
  expect(store.work(0, ends, 'gone')).toEqual({ claimedCount: 0 });
  expect(store.keys()).toEqual(['sx']);
});

test('remove takes a waiting or a failed job', () => {
  const store = withQueue();
  for (const id of 'ab') store.add(id);
  store.runOne({ error: 'no' });
  expect([...'aba'].map((id) => store.run('remove', { queue, id }))).toEqual([
    DONE,
    DONE,
    NOT_DONE,
  ]);
  expect([store.keys(), store.state.usage.size]).toEqual([['sx'], 0]);
});

test('a job fails when it has lost ten workers, and one that closes does not count', () => {
  const store = withQueue();
  const loseWorker = (lease, end) => {
    store.run('open', { lease, ttlMs: 1 });
    store.work(1, [], lease);
    store.timeMs += end === 'sweep' ? 2 : 0;
    store.run(end, { lease });
  };
  store.add('a');
  loseWorker('closing', 'close');
  for (let count = 0; count < 9; count += 1) loseWorker(`l${count}`, 'sweep');
  expect(store.records('r')).toMatchObject([{ startCount: 10, lossCount: 9 }]);
  loseWorker('last', 'sweep');
  expect(store.records('f')).toMatchObject([{ error: 'its worker was lost 10 times' }]);
});

test('a job is taken if its data fits exactly, and a full store keeps its whole error', () => {
  const bytesMax = withQueue().state.bytes + 96 + 'j1:qa0'.length;
  expect(withQueue({ bytesMax: bytesMax - 1 }).add('a')).toEqual({ refusal: 'full' });
  const store = withQueue({ bytesMax });
  expect([store.add('a'), boundedBytes(store.state)]).toEqual([DONE, store.state.bytes]);
  store.runOne({ error: 'x'.repeat(1_000) });
  expect(store.records('f')[0].error).toHaveLength(1_000);
});
