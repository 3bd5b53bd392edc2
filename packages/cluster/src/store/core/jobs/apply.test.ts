import { describe, expect, test } from 'vitest';
import { newJob, pureQueue, queue } from '../../../../test/store/pure-queue.js';
import { boundedBytes, ERROR_BYTES } from '../room.js';
import { behindAtMs, claimableAtMs } from './claims.js';
import { oldestDueAtMs } from './queries.js';

const [DONE, NOT_DONE] = [{ isDone: true }, { isDone: false }];
const REPLACE = { ifExists: 'replace' };
const claimable = (store) =>
  claimableAtMs(store.state, { queue, lease: 'x', details: store.worker });

describe('claims', () => {
  test('the lowest priority runs first, then the job that was due first, and only due jobs compete', () => {
    const store = pureQueue();
    store.add('l', { priority: -(2 ** 31), delayMs: 20 });
    store.add('d', { delayMs: 5 });
    store.add('z', { priority: 2 ** 31 - 1 });
    store.timeMs = 1_001;
    for (const id of 'cb') store.add(id);
    store.timeMs = 1_020;
    store.add('e');
    store.add('a', { priority: -1 });
    expect(oldestDueAtMs(store.state, queue)).toBe(1_000);
    expect([store.work(9), store.ids('running')]).toEqual([{ claimedCount: 6 }, 'acbdez']);
    expect(claimable(store)).toBe(1_021);
    store.timeMs = 1_021;
    expect(store.work(9)).toEqual({ claimedCount: 1 });
    expect(store.work(1, [], 'gone')).toEqual({ refusal: 'no-lease' });
  });

  test('a date follows the wall clock, and a delay does not', () => {
    const store = pureQueue();
    store.run('clock', { wallOffsetMs: 50_000 });
    store.add('b', { atMs: 52_000 });
    store.add('a', { delayMs: 500 });
    store.add('c', { delayMs: 1_500 });
    store.add('p', { atMs: 7 });
    expect(store.list().map(({ dueAtMs }) => dueAtMs)).toEqual([51_000, 51_501, 52_000, 52_501]);
    store.run('clock', { wallOffsetMs: 51_000 });
    expect(store.work(9)).toEqual({ claimedCount: 1 });
    store.run('clock', { wallOffsetMs: 51_001 });
    store.work(9);
    expect([store.ids('running'), store.ids('delayed')]).toEqual(['pb', 'ac']);
  });

  test('many jobs that become due are moved in steps, and then the best one runs', () => {
    const store = pureQueue();
    for (let at = 0; at < 300; at += 1) store.add(`${at}`, { delayMs: 1, priority: -at });
    store.timeMs += 2;
    expect(store.work(1)).toEqual({ claimedCount: 0 });
    store.work(1);
    const clear = () => store.run('clear', { queue, state: 'waiting' }).removedCount;
    expect([store.ids('running'), clear(), clear(), clear()]).toEqual(['299', 256, 43, 0]);
  });

  test('a pause and the total concurrency refuse claims', () => {
    const store = pureQueue({ worker: { totalConcurrency: 2 } });
    store.run('open', { lease: 'y', ttlMs: 1e9 });
    store.run('pause', { queue, isPaused: true });
    for (const id of 'abc') store.add(id);
    expect([store.work(9).claimedCount, claimable(store)]).toEqual([0, Infinity]);
    store.run('pause', { queue, isPaused: false });
    expect([store.work(1, [], 'y').claimedCount, store.work(9).claimedCount]).toEqual([1, 1]);
    expect(claimable(store)).toBe(Infinity);
    expect(store.work(9, [store.endOf('a')]).claimedCount).toBe(1);
  });

  test('a job that ends its process fails alone', () => {
    const store = pureQueue({ worker: { keepDone: { count: 9 } } });
    for (const id of 'abcXdefg') store.add(id);
    while (store.work(8).claimedCount > 0) {
      const running = store.ids('running');
      if (running.includes('X')) store.lose();
      else for (const id of running) store.end(id);
    }
    expect([store.ids('done'), store.ids('failed')]).toEqual(['gfedcba', 'X']);
    expect(store.job('X').error).toBe('its worker was lost 10 times');
  });

  test('sound jobs run beside a suspect, and a worker that closes is not lost', () => {
    const store = pureQueue();
    for (const id of 'ab') store.add(id);
    for (let count = 0; count < 2; count += 1) {
      store.work(2);
      store.lose();
    }
    store.add('c');
    expect(store.ids('waiting')).toBe('abc');
    store.work(9);
    expect([store.ids('running'), claimable(store)]).toEqual(['ac', Infinity]);
    expect(store.run('expire', { lease: 'x', index: 1 })).toEqual(NOT_DONE);
    store.run('close', { lease: 'x' });
    expect([...'ac'].map((id) => store.job(id).lossCount)).toEqual([2, 0]);
  });
});

describe('a late success', () => {
  const afterLoss = (meanwhile) => {
    const store = pureQueue({ worker: { keepDone: { count: 9 } } });
    store.add('a');
    store.work(1);
    const ends = [store.endOf('a', { error: 'late' }), store.endOf('a', { result: '1' })];
    store.lose();
    meanwhile(store);
    store.work(0, ends);
    return [store.job('a')?.line, store.ask('get', { id: 'a' })?.result, store.keys('h').length];
  };

  test.each([
    ['waits', () => undefined],
    ['runs again', (store) => store.work(1)],
  ])('counts for a job that %s', (_, meanwhile) => {
    expect(afterLoss(meanwhile)).toEqual(['done', '1', 0]);
  });

  test.each([
    ['is done', 'done', (store) => store.work(1) && store.end('a')],
    ['is cancelled', 'failed', (store) => store.call('cancel', 'a')],
    ['runs, but is cancelled', 'running', (store) => store.work(1) && store.call('cancel', 'a')],
    ['is retried', 'waiting', (store) => store.call('cancel', 'a') && store.call('retry', 'a')],
    ['is replaced', 'waiting', (store) => store.add('a', REPLACE)],
    ['has a successor', 'running', (store) => store.work(1) && store.add('a', REPLACE)],
    ['is removed', undefined, (store) => store.call('remove', 'a')],
  ])('does not count for a job that %s', (_, line, meanwhile) => {
    expect(afterLoss(meanwhile)).toEqual([line, undefined, Number(line === 'running')]);
  });
});

describe('an id that exists', () => {
  test('is skipped or refused, unless its job is done, which is also outside jobCountMax', () => {
    const store = pureQueue({ worker: { keepDone: { ms: 1e6 } } });
    store.pass('d');
    store.pass('f', { error: '' });
    for (const id of 'rw') store.add(id);
    store.work(1);
    const addAll = (more) => [...'frwd'].map((id) => store.add(id, { data: '1', ...more }));
    const [exists, full] = ['exists', 'queue-full'].map((refusal) => ({ refusal, queue }));
    expect(addAll({ ifExists: 'throw', jobCountMax: 3 })).toEqual([exists, exists, exists, full]);
    expect(addAll({ jobCountMax: 4 })).toEqual([NOT_DONE, NOT_DONE, DONE, DONE]);
    expect(store.list().map(({ record, data }) => record.id + data)).toEqual([
      'r0',
      'w0',
      'd1',
      'f0',
    ]);
  });

  test.each([{}, { pauseMs: 9 }, { error: 'no' }, 'lost'])(
    'gets the newest successor after a run that ends as %j',
    (end) => {
      const store = pureQueue();
      store.add('a', { isAwaited: true });
      store.work(1);
      for (const priority of [1, 2]) store.add('a', { ...REPLACE, priority, data: `${priority}` });
      expect(store.work(1)).toEqual({ claimedCount: 0 });
      if (end === 'lost') store.lose();
      else store.end('a', end);
      const record = { line: 'waiting', priority: 2, startCount: 0, isAwaited: true };
      expect(store.list()).toMatchObject([{ data: '2', record }]);
      expect(store.ask('outcome', { id: 'a', since: 1 })).toBeNull();
    },
  );

  test('loses its successor to a cancel, and fails when its run ends', () => {
    const store = pureQueue();
    store.add('a');
    store.work(1);
    store.add('a', REPLACE);
    expect([store.call('cancel', 'a'), store.call('remove', 'a')]).toEqual([true, false]);
    store.end('a');
    expect(store.job('a')).toMatchObject({ line: 'failed', error: 'the job was cancelled' });
    expect([store.call('cancel', 'a'), store.keys('n')]).toEqual([false, []]);
  });
});

describe('retention', () => {
  test('keeps the newest jobs by count and by time, and a job may have its own', () => {
    const store = pureQueue({ worker: { keepDone: { count: 2 }, keepFailed: { ms: 10 } } });
    for (const id of 'abc') store.pass(id);
    store.pass('d', {}, { options: { keepDone: { count: 0 } } });
    store.add('k');
    store.call('cancel', 'k');
    store.pass('e', { error: '' });
    store.pass('f', { error: '' }, { options: { keepFailed: {} } });
    const after = (passedMs) => {
      store.timeMs += passedMs;
      store.run('sweep');
      store.work(1);
      return [store.ids('done'), store.ids('failed')];
    };
    expect([after(10), after(1)]).toEqual([
      ['cb', 'fek'],
      ['cb', 'f'],
    ]);
  });

  test('keeps each awaited outcome of an id for a minute', () => {
    const store = pureQueue({ worker: { keepFailed: { count: 0 } } });
    const starts = [{ result: '1' }, { error: 'no' }].map((end) => {
      const since = store.state.revision + 1;
      store.pass('a', end, { isAwaited: true });
      return since;
    });
    store.pass('a', { result: '3' });
    store.timeMs += 60_000;
    store.run('sweep');
    expect([...starts, undefined].map((since) => store.ask('outcome', { id: 'a', since }))).toEqual(
      [
        { state: 'done', result: '1' },
        { state: 'failed', error: 'no' },
        { state: 'done', result: '3' },
      ],
    );
    store.timeMs += 1;
    store.run('sweep');
    expect([store.ask('outcome', { id: 'a' }), store.keys()]).toEqual([
      { state: 'absent' },
      ['sx'],
    ]);
  });
});

describe('a transaction', () => {
  const writes = [{ key: 'm1:mk', value: '1', ttlMs: 0 }];
  const running = () => {
    const store = pureQueue();
    store.add('a');
    store.work(1);
    const finishes = [{ heldKey: store.job('a').heldKey, result: '' }];
    return { store, commit: (...adds) => store.commit({ writes, jobs: { finishes, adds } }) };
  };

  test('finishes a job once, and adds others in their order, also with its id', () => {
    const { store, commit } = running();
    const adds = [...'cab'].map((id) => newJob(id, { ifExists: 'throw', jobCountMax: 3 }));
    expect([commit(...adds), store.ids('waiting')]).toEqual([DONE, 'cab']);
    expect([commit(), store.keys('m')]).toEqual([{ refusal: 'not-held' }, ['m1:mk']]);
  });

  test.each([
    ['exists', () => [newJob('b'), newJob('b', { ifExists: 'throw' })]],
    ['queue-full', () => [newJob('b'), newJob('c', { jobCountMax: 1 })]],
    ['full', (store) => Object.assign(store, { bytesMax: 1_500 }) && [newJob('b')]],
    ['not-held', (store) => store.call('cancel', 'a') && [newJob('b')]],
  ])('that is refused as %s changes nothing', (refusal, prepare) => {
    const { store, commit } = running();
    const adds = prepare(store);
    const { rows } = store.state;
    expect(commit(...adds)).toMatchObject({ refusal });
    expect(store.state.rows).toBe(rows);
  });
});

describe('a full store', () => {
  test('takes a job that fits exactly, and lets it be replaced', () => {
    const roomy = pureQueue();
    roomy.add('a');
    const bytesMax = roomy.state.bytes + ERROR_BYTES;
    expect(boundedBytes(roomy.state)).toBe(bytesMax);
    expect(pureQueue({ bytesMax: bytesMax - 1 }).add('a')).toEqual({ refusal: 'full' });
    const store = pureQueue({ bytesMax });
    expect([store.add('a'), store.add('a', REPLACE)]).toEqual([DONE, DONE]);
    expect(store.add('a', { ...REPLACE, data: '10' })).toEqual({ refusal: 'full' });
  });

  test.each([
    [0, 'x'.repeat(1_000), 'x'.repeat(1_000)],
    [1, 'x'.repeat(1_000), 'x'.repeat(100)],
    [1, '\n'.repeat(1_000), '\n'.repeat(50)],
    [1, `x${'\u{1f600}'.repeat(400)}`, `x${'\u{1f600}'.repeat(49)}`],
  ])('cuts an error that lacks %i bytes: case %#', (lacking, error, kept) => {
    const end = { error, details: { stack: 'at' } };
    const roomy = pureQueue();
    roomy.pass('a', end);
    expect(boundedBytes(roomy.state)).toBe(roomy.state.bytes);
    const store = pureQueue({ bytesMax: roomy.state.bytes - lacking });
    store.pass('a', end);
    expect([store.job('a').error, store.job('a').stack]).toEqual([
      kept,
      lacking ? undefined : 'at',
    ]);
  });

  test.each([0, 1])('drops the progress and the result of a job, with a count of %i', (count) => {
    const store = pureQueue({ bytesMax: 1_500, worker: { keepDone: { count } } });
    const text = '1'.repeat(1_400);
    store.add('a', { isAwaited: true });
    store.work(1);
    const progress = { heldKey: store.job('a').heldKey, progress: text };
    expect(store.run('progress', progress)).toEqual({ refusal: 'full' });
    store.end('a', { result: text });
    const error = 'the store had no room for the result';
    expect(store.ask('outcome', { id: 'a', since: 1 })).toEqual({ state: 'done', error });
  });
});

test('the jobs of version 1 keep their states, their order and their attempts', () => {
  const store = pureQueue({ version: 1 });
  for (const id of 'gfrzyx') store.add(id);
  store.add('d', { delayMs: 50 });
  store.work(3);
  const [g, f, r] = store.keys('h');
  for (const heldKey of [g, f]) store.work(0, [{ heldKey, error: 'no' }]);
  store.version = 2;
  expect([store.add('y'), store.add('n'), behindAtMs(store.state, queue)]).toEqual([DONE, DONE, 0]);
  store.run('advance', { queue });
  expect(['running', 'waiting', 'delayed', 'failed'].map(store.ids)).toEqual([
    'r',
    'zyxn',
    'd',
    'fg',
  ]);
  expect(store.job('f')).toMatchObject({ error: 'no', startCount: 1 });
  store.work(0, [{ heldKey: r }]);
  expect([store.job('r'), behindAtMs(store.state, queue)]).toEqual([undefined, 1_051]);
});
