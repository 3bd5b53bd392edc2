import { fc, test } from '@fast-check/vitest';
import { expect } from 'vitest';
import { pureStore } from '../../../test/store/pure-store.js';
import { claimedBy, dueAtOf } from './queue-operations.js';
import { boundedBytes } from './room.js';

const queue = '1:q';
const [DONE, NOT_DONE] = [{ isDone: true }, { isDone: false }];

function withQueue(settings?) {
  const store = pureStore(settings);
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
  expect(dueAtOf(store.row(store.keys('r').at(-2)), queue)).toBe(1_011);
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

test.each([1, 2])('a job is taken if it fits exactly, by the rule of version %i', (version) => {
  const roomy = withQueue({ version });
  const bytes = roomy.state.bytes;
  roomy.add('a');
  const bytesMax = version === 1 ? bytes + 96 + 'j1:qa0'.length : roomy.state.bytes + 256;
  expect(boundedBytes(roomy.state)).toBe(version === 1 ? roomy.state.bytes : bytesMax);
  expect(withQueue({ version, bytesMax }).add('a')).toEqual(DONE);
  expect(withQueue({ version, bytesMax: bytesMax - 1 }).add('a')).toEqual({ refusal: 'full' });
});

test.each([
  [2, 0, 'x'.repeat(1_000), 'x'.repeat(1_000)],
  [2, 1, 'x'.repeat(1_000), 'x'.repeat(100)],
  [2, 1, '\n'.repeat(1_000), '\n'.repeat(50)],
  [2, 1, `x${'\u{1f600}'.repeat(400)}`, `x${'\u{1f600}'.repeat(49)}`],
  [1, 1, 'x'.repeat(1_000), 'x'.repeat(1_000)],
])('version %i cuts an error that lacks %i bytes: case %#', (version, lacking, error, kept) => {
  const [roomy, store] = [withQueue({ version }), withQueue({ version })];
  for (const one of [roomy, store]) one.add('a');
  roomy.runOne({ error });
  expect(boundedBytes(roomy.state)).toBe(roomy.state.bytes);
  store.bytesMax = roomy.state.bytes - lacking;
  store.runOne({ error });
  expect(store.records('f')[0].error).toBe(kept);
});

test.prop([fc.string({ unit: 'binary', size: 'large' })])(
  'the jobs of a full store fail within its bound',
  (error) => {
    const store = withQueue({ bytesMax: 5_000 });
    let count = 0;
    while (store.add(`job-${count}`).isDone) count += 1;
    for (let at = 0; at < count; at += 1) store.runOne({ error });
    expect([count, store.keys('f').length]).toEqual([6, 6]);
    expect(store.state.bytes).toBeLessThanOrEqual(5_000);
  },
);
