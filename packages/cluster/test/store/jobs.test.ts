import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { z } from 'zod';
import { addClient } from './simulated-clients.js';
import { loneStore, simulatedStore } from './simulated-store.js';

const EMPTY = { delayed: 0, waiting: 0, running: 0, done: 0, failed: 0, isPaused: false };
const forEver = () => new Promise(() => undefined);
const untilAborted = (signal) => new Promise((end) => signal.addEventListener('abort', end));
const errorOf = (call) =>
  call.then(
    () => 'no error',
    (error) => error,
  );
const linesWith = (sim, text) => sim.log.filter(({ message }) => message.includes(text));

describe.each(['member', 'client'])('at a %s', (role) => {
  /** `queue` is the caller's, and `work` runs at the member. */
  async function open(options?) {
    const { sim, store } = await loneStore(options);
    const caller = role === 'member' ? store : await addClient(sim, 'script');
    return { sim, caller, queue: caller.queue('q'), work: store.queue('q').work };
  }

  test('jobs can be seen, paged and steered', async () => {
    const { sim, queue, work } = await open();
    const ids = async (options) => (await queue.list(options)).map(({ id }) => id).join('');
    const ran = [];
    await sim.run(async () => {
      const at = new Date(Math.round(sim.world.clock.wallMs()) + 1_500);
      await queue.pause();
      work((_, { id }) => ran.push([id, sim.world.clock.wallMs() >= at]), {
        keepDone: { count: 9 },
      });
      await queue.add(new Date(1), { id: 'd', at: at.toISOString(), attempts: 5 });
      await queue.add(0, { id: 'a', delayMs: 100, priority: -1 });
      for (const id of 'bcx') await queue.add('v'.repeat(150_000), { id });
      await sim.pause(200);
      expect(await queue.status()).toEqual({ ...EMPTY, delayed: 1, waiting: 4, isPaused: true });
      const dated = { state: 'delayed', data: new Date(1), dueAt: at, options: { attempts: 5 } };
      expect([await queue.get('d'), await queue.get('e')]).toMatchObject([dated, undefined]);
      const after = (await queue.get('a')).cursor;
      expect([await ids(), await ids({ state: 'waiting', after, limit: 2 })]).toEqual([
        'abcxd',
        'bc',
      ]);
      await expect(ids({ state: 'done', after })).rejects.toThrow('a job that was not done');
      await expect(ids({ after: 'a' })).rejects.toThrow('not its id');
      expect([await queue.cancel('x'), await queue.cancel('x')]).toEqual([true, false]);
      await queue.resume();
      expect(await queue.result('d')).toBe(4);
      expect(ran).toEqual([...'abcd'].map((id) => [id, id === 'd']));
      expect([await ids(), await queue.clear({ state: 'done' }), await ids()]).toEqual([
        'xdcba',
        4,
        'x',
      ]);
    });
  });

  test('run gives the result through retries, and says why there is none', async () => {
    const { sim, queue, work } = await open();
    const handlers = {
      flaky: ({ attempt }) => (attempt < 3 ? Promise.reject(new Error('no')) : new Date(attempt)),
      final: ({ final }) => Promise.reject(final(new Error('no items', { cause: 'empty cart' }))),
      odd: () => new WeakMap(),
      slow: () => sim.pause(300),
    };
    work((name, job) => handlers[name](job), { backoffMs: 10, concurrency: 2 });
    await sim.run(async () => {
      expect(await queue.run('flaky')).toEqual(new Date(3));
      await expect(queue.run('final', { id: 'f' })).rejects.toThrow(
        /JOB_FAILED.*no items: empty cart/,
      );
      const stack = expect.stringContaining('jobs.test.ts');
      expect(await queue.get('f')).toMatchObject({ attempt: 1, stack, endedAt: expect.any(Date) });
      await expect(queue.run('flaky', { attempts: 2 })).rejects.toThrow('JOB_FAILED');
      await expect(queue.run('odd')).rejects.toThrow(/ANSWER_LOST.*is done.*WeakMap/);
      const late = await errorOf(queue.run('slow', { id: 's', timeoutMs: 100 }));
      expect(late).toMatchObject({ code: 'TIMEOUT', mayHaveRun: true });
      expect(await queue.result(await queue.add('slow'))).toBeUndefined();
      expect(await queue.result('s')).toBeUndefined();
      const giveUp = new AbortController();
      const waits = [giveUp.signal, undefined].map((signal) =>
        errorOf(queue.run('slow', { id: 'w', delayMs: 1e6, signal })),
      );
      await sim.pause(50);
      giveUp.abort();
      await queue.remove('w');
      expect(await Promise.all(waits)).toMatchObject([{ code: 'ABORTED' }, { code: 'NO_JOB' }]);
    });
  });

  test('result gets the outcome of a job from add, and adds no job itself', async () => {
    const { sim, queue, work } = await open();
    work((data) => data);
    const large = 'x'.repeat(5_000);
    await sim.run(async () => {
      const id = await queue.add(large, { id: 'i'.repeat(4_096), delayMs: 100 });
      expect(await queue.result(id)).toBe(large);
      for (let at = 0; at < 10; at += 1)
        expect(await queue.result(await queue.add({ at }))).toEqual({ at });
      await expect(queue.result('absent')).rejects.toThrow('NO_JOB');
      expect(await queue.status()).toEqual(EMPTY);
    });
  });

  test('a result of up to 1 KiB outlasts its job, whatever its shape', async () => {
    const { sim, queue, work } = await open();
    const rows = Array.from({ length: 28 }, (_, id) => ({ id, name: 'row', isNew: true }));
    const small = [rows, Array(500).fill(1), Buffer.alloc(750), new Map([[1, new Set('a')]])];
    const large = [[rows, rows], Buffer.alloc(2_000), new Map([[1, new Set(['x'.repeat(2_000)])]])];
    const results = [...small, ...large];
    work((at) => results[at]);
    const got = await sim.run(async () => {
      for (const id of results.keys()) await queue.add(id, { id });
      await sim.pause(500);
      return Promise.all(results.map((_, id) => queue.result(id).catch(({ code }) => code)));
    });
    expect(got).toEqual([...small, ...large.map(() => 'NO_JOB')]);
  });

  test('a job that nobody has awaited has its result for a moment, until its id is used again', async () => {
    const { sim, queue, work } = await open();
    work((data) => data);
    await sim.run(async () => {
      for (const id of 'ab') await queue.add(id, { id });
      await sim.pause(500);
      expect([await queue.result('a'), await queue.result('b')]).toEqual(['a', 'b']);
      await queue.remove(await queue.add('next', { id: 'a', delayMs: 1e6 }));
      await expect(queue.result('a')).rejects.toThrow('NO_JOB');
      await sim.pause(5_000);
      await expect(queue.result('b')).rejects.toThrow('NO_JOB');
    });
  });

  test('the delivered results of run give way in a store that is short of room', async () => {
    const { sim, caller, queue, work } = await open({ bytesMax: 200_000 });
    const result = 'x'.repeat(5_000);
    work(() => result);
    await sim.run(async () => {
      for (let id = 0; id < 50; id += 1) {
        expect(await queue.run(0, { id })).toBe(result);
        if (id === 10) expect(await queue.result(0)).toBe(result);
      }
      await caller.map('m').set('k', result.repeat(10));
      expect(await queue.result(49)).toBe(result);
      await expect(queue.result(0)).rejects.toThrow(/ANSWER_LOST.*needed its room/);
    });
  });

  test('a transaction adds its jobs with its writes, or neither', async () => {
    const { sim, caller, queue } = await open({ jobCountMax: 2 });
    const map = caller.map('m');
    const order = (id, more?) =>
      caller.transaction((tx) => {
        tx.set(map, 'count', (tx.get(map, 'count') ?? 0) + 1);
        return tx.add(queue, id, { id, ...more });
      });
    await sim.run(async () => {
      const throwing = (tx) => tx.add(queue, 0) && Promise.reject(new Error('no'));
      await expect(caller.transaction(throwing)).rejects.toThrow('no');
      expect(await Promise.all([order('a'), order('b')])).toEqual(['a', 'b']);
      await expect(order('a', { ifExists: 'throw' })).rejects.toThrow(/EXISTS.*"q"/);
      await expect(order('c')).rejects.toThrow('"q" has reached its jobCountMax of 2');
      await order('a');
      expect(linesWith(sim, 'is not added')).toEqual([]);
      await queue.cancel('a');
      const skip = { ifExists: 'skip' };
      await (role === 'member' ? order('a', skip) : queue.add(0, { id: 'a', ...skip }));
      expect(linesWith(sim, 'is not added')).toMatchObject([{ queue: 'q', id: 'a' }]);
      expect(await map.get('count')).toBe(role === 'member' ? 4 : 3);
    });
  });
});

test('tx.finish ends a job with its writes, whatever its handler does afterwards', async () => {
  const { sim, store } = await loneStore();
  const [queue, sums] = [store.queue('q'), store.map('sums')];
  const signals = [];
  const handler = async (price, job) => {
    const add = (tx) => {
      tx.set(sums, 'all', (tx.get(sums, 'all') ?? 0) + price);
      tx.finish(job, -price);
    };
    if (price === 8) return void store.transaction(add);
    if (price === 16) await queue.cancel(job.id);
    await store.transaction(add, price === 1 ? { signal: job.signal } : {});
    signals.push(job.signal);
    await store.transaction(add);
  };
  queue.work(handler, { concurrency: 5 });
  const runAll = () =>
    Promise.all([1, 2, 4, 8, 16].map((price) => queue.run(price).catch(({ code }) => code)));
  expect(await sim.run(runAll)).toEqual([-1, -2, -4, -8, 'JOB_FAILED']);
  await sim.sleep(1_500);
  expect([sums.peek('all'), signals.map(({ aborted }) => aborted)]).toEqual([
    15,
    [false, false, false],
  ]);
  expect(linesWith(sim, 'a job')).toEqual([]);
});

test.each(['EXISTS', 'LEASE_LOST'])(
  'a finish that is refused with %s uses an attempt, even if caught',
  async (code) => {
    const { sim, store } = await loneStore();
    const queue = store.queue('q');
    const signal =
      code === 'EXISTS' ? undefined : await sim.run(() => store.lock('l', (own) => own));
    const codes = [];
    const handler = async (_, job) => {
      const finish = (tx) => {
        for (const data of [1, 2]) tx.add(queue, data, { id: 'twice', ifExists: 'throw' });
        tx.finish(job);
      };
      codes.push((await errorOf(store.transaction(finish, { signal }))).code);
    };
    queue.work(handler, { attempts: 2, backoffMs: 10 });
    expect([(await sim.failure(() => queue.run(0))).code, codes]).toEqual([
      'JOB_FAILED',
      [code, code],
    ]);
  },
);

test('delivered results do not fill the store, and result gives the last job of an id', async () => {
  const { sim, store } = await loneStore({ bytesMax: 30_000 });
  const queue = store.queue('q');
  const chain = (job) =>
    store.transaction((tx) => tx.finish(job, tx.add(queue, 2, { id: job.id })));
  queue.work((length, job) => (length === 0 ? chain(job) : 'r'.repeat(length)));
  await sim.run(async () => {
    for (let count = 0; count < 5; count += 1) expect(await queue.run(10_000)).toHaveLength(10_000);
    expect(await queue.run(0, { id: 'a' })).toBe('a');
    await sim.pause(100);
    expect(await queue.result('a')).toBe('rr');
  });
});

test('a cancelled job runs until its handler ends, and one past runMs frees its place', async () => {
  const { sim, store } = await loneStore();
  const queue = store.queue('q');
  const reasons = [];
  const handler = async (kind, { signal }) => {
    await untilAborted(signal);
    reasons.push(signal.reason.code);
    await (kind === 'hangs' ? forEver() : sim.pause(200));
  };
  queue.work(handler, { attempts: 2, backoffMs: 0, runMs: 5_000 });
  await sim.run(async () => {
    await expect(queue.run('hangs', { runMs: 100 })).rejects.toThrow('runMs of 100');
    const id = await queue.add('stops');
    await sim.pause(50);
    await queue.cancel(id);
    expect((await queue.get(id)).state).toBe('running');
    await expect(queue.result(id)).rejects.toThrow('the job was cancelled');
  });
  expect(reasons).toEqual(['TIMEOUT', 'TIMEOUT', 'ABORTED']);
});

test("an idle worker's retention removes the jobs that have failed without it", async () => {
  const { sim, store } = await loneStore();
  const queue = store.queue('q');
  const warn = vi.spyOn(process, 'emitWarning');
  onTestFinished(() => warn.mockRestore());
  const { signal } = new AbortController();
  const fail = async () => queue.cancel(await queue.add(0, { signal }));
  await sim.run(() => Promise.all(Array.from({ length: 300 }, fail)));
  queue.work(forEver, { keepFailed: { count: 10, ms: 1_500 } });
  const countAfter = (passedMs) => sim.run(() => sim.pause(passedMs).then(() => queue.counts()));
  expect([await countAfter(500), await countAfter(2_000)]).toMatchObject([
    { failed: 10 },
    { failed: 0 },
  ]);
  expect(warn).not.toHaveBeenCalled();
});

test('the newest progress is sent once a second, and with the end', async () => {
  const { sim, store } = await loneStore();
  const queue = store.queue('q');
  const seen = new Set();
  const handler = async (_, { id, progress }) => {
    expect(() => progress('p'.repeat(1_023))).toThrow('TOO_LARGE');
    for (let step = 0; step < 8; step += 1) {
      progress({ step });
      await sim.pause(290);
      seen.add((await queue.get(id)).progress.step);
    }
  };
  queue.work(handler, { keepDone: { ms: 1_000 }, attempts: 1 });
  await sim.run(() => queue.run(0, { id: 'a' }));
  expect([[...seen], (await sim.run(() => queue.get('a'))).progress]).toEqual([
    [0, 3, 6],
    { step: 7 },
  ]);
  await sim.sleep(1_300);
  expect(await sim.run(() => queue.status())).toEqual(EMPTY);
});

test('a block keeps a job, and after stallMs only a success without a refused write counts', async () => {
  const { sim, store } = await loneStore({ stallMs: 20_000 });
  const [queue, map] = [store.queue('q'), store.map('m')];
  const handler = async ({ blockMs, writes }, job) => {
    if (job.attempt > 1) return 'again';
    const signal = writes ? job.signal : undefined;
    sim.world.pause('n1');
    await sim.pause(blockMs);
    sim.world.resume('n1');
    if (writes) await map.increment('k', { signal }).catch(() => undefined);
    return 'first';
  };
  queue.work(handler);
  const run = (blockMs, writes) => sim.run(() => queue.run({ blockMs, writes }));
  const results = [await run(15_000, true), await run(25_000, false), await run(25_000, true)];
  expect([results, map.peek('k')]).toEqual([['first', 'first', 'again'], 1]);
  expect(linesWith(sim, 'worker threads')).not.toEqual([]);
});

test('a blocked copy keeps its job, and the only voter waits for it when both close', async () => {
  const asCopy = { role: 'copy', directory: undefined, expect: undefined };
  const storeOf = ({ name }) => ({ drainMs: 60_000, expect: 1, ...(name === 'n2' && asCopy) });
  const sim = await simulatedStore({ count: 2, storeOf });
  const [voter, copy] = sim.stores();
  copy.queue('q').work(async (_, { signal, attempt }) => {
    sim.world.pause('n2');
    await sim.pause(12_000);
    sim.world.resume('n2');
    await sim.pause(7_000);
    await copy.map('m').set('k', attempt, { signal });
  });
  await sim.run(() => voter.queue('q').add(0));
  const waiting = errorOf(voter.queue('idle').run(0));
  await sim.sleep(16_000);
  await sim.closeTogether(sim.names);
  expect([voter.map('m').peek('k'), (await waiting).code]).toEqual([1, 'CLOSED']);
});

test('a job takes an object with toJSON as JSON does, with one warning, and a map does not', async () => {
  const { sim, store } = await loneStore();
  const data = { url: new URL('https://example.com/'), at: new Date(1) };
  const open = () => store.queue('q', z.object({ url: z.string(), at: z.date() }));
  open().work((got) => got);
  await sim.run(async () => {
    for (const queue of [open(), open()])
      expect(await queue.run(data)).toEqual({ ...data, url: 'https://example.com/' });
    await expect(store.map('m').set('k', data)).rejects.toThrow('an instance of URL');
    await expect(store.queue('q').add(Promise.resolve())).rejects.toThrow('an instance of Promise');
  });
  expect(linesWith(sim, 'toJSON')).toMatchObject([{ queue: 'q' }]);
});

test('wrong options are refused with their cause', async () => {
  const { store } = await loneStore();
  const queue = store.queue('q');
  for (const at of [5_000, 1_800_000_000, '2030-01-31 08:00', new Date(Number.NaN), null])
    await expect(queue.add(0, { at })).rejects.toThrow('at must be a Date');
  await expect(queue.add(0, { at: new Date(), delayMs: 1 })).rejects.toThrow('exclude each other');
  await expect(queue.add(0, { keepDone: { age: 1 } })).rejects.toThrow('keepDone.age');
  await expect(queue.clear({ state: 'running' })).rejects.toThrow('state must be one of');
  await expect(queue.clear()).rejects.toThrow('state');
});

test("metrics give a queue's counts, the age of its oldest job, and the time of runs", async () => {
  const shown = {};
  const note = (name, value, labels) => {
    if (labels?.queue === 'q') shown[labels.state ?? name] = value;
  };
  const sim = await simulatedStore({ count: 0, options: { expect: 1 }, isFounded: false });
  sim.options.cluster.n1 = { metrics: { increment() {}, gauge: note, sample: note } };
  sim.add('n1');
  await sim.until(() => sim.at('n1')?.store !== undefined);
  const queue = sim.at('n1').store.queue('q');
  queue.work((durationMs) => sim.pause(durationMs));
  await sim.run(async () => {
    for (const durationMs of [300, 1e6]) await queue.add(durationMs);
    await queue.add(0, { delayMs: 1_000, priority: 5 });
    await queue.add(0, { delayMs: 3_000 });
    await sim.pause(5_200);
  });
  expect(shown).toEqual({
    delayed: 0,
    waiting: 2,
    running: 1,
    done: 0,
    failed: 0,
    'cluster.store.oldestJobAge': expect.closeTo(4_000, -2.5),
    'cluster.store.queuePaused': 0,
    'cluster.store.jobRunTime': expect.closeTo(300),
  });
});

test('a job without its signal can be stored, and keeps its methods', async () => {
  const { sim, store } = await loneStore();
  const map = store.map('m');
  store.queue('q').work(async (_, { signal, ...job }) => {
    job.progress(1);
    await map.set('job', job, { signal });
    await store.queue('next').add({ job, at: new Date(0) });
  });
  await sim.run(() => store.queue('q').run(0, { id: 'a' }));
  expect(await sim.run(() => map.get('job'))).toStrictEqual({ id: 'a', attempt: 1 });
});

test('with keepSmallResults: false, only a result that is asked for is read and stored', async () => {
  const { sim, store } = await loneStore();
  const queue = store.queue('q');
  const read = vi.fn(() => 'secret');
  const handler = () => Object.defineProperty({}, 'token', { get: read, enumerable: true });
  queue.work(handler, { keepSmallResults: false });
  await sim.run(async () => {
    const id = await queue.add(0);
    await sim.pause(500);
    await expect(queue.result(id)).rejects.toThrow('NO_JOB');
    expect(read).not.toHaveBeenCalled();
    expect(await queue.run(0)).toEqual({ token: 'secret' });
  });
});
