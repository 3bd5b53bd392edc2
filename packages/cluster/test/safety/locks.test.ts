import { systemClock } from '@konsul/runtime';
import { expect, onTestFinished, test, vi } from 'vitest';
import { rateLimitStore } from '../../src/rate-limit/index.js';
import { addClient } from '../store/simulated-clients.js';
import { loneStore, simulatedStore } from '../store/simulated-store.js';

const codeOf = (call) =>
  call.then(
    () => 'done',
    (error) => error.code ?? error,
  );

/**
 * Runs `work` in a lock's function, after another process has taken the lock and written 100.
 * The holder's clock nearly stands still meanwhile, so only the log knows of the loss.
 */
async function afterLoss(work, { options = {}, before = (_holder) => undefined } = {}) {
  const { sim, store } = await loneStore();
  const holder = await addClient(sim, 'holder');
  const [isHeld, isLost] = [Promise.withResolvers(), Promise.withResolvers()];
  before(holder);
  let result: unknown;
  const holding = codeOf(
    holder.lock(
      'l',
      async (signal) => {
        isHeld.resolve();
        await isLost.promise;
        result = await work(holder, signal, sim);
      },
      options,
    ),
  );
  await sim.run(() => isHeld.promise);
  sim.world.setClockRate('holder', 0.01);
  await sim.run(() => store.lock('l', () => store.map('m').set('k', 100)));
  sim.world.setClockRate('holder', 1);
  isLost.resolve();
  const code = await sim.run(() => holding);
  return { code, result, sim, store, value: await sim.run(() => store.map('m').get('k')) };
}

/** Runs `work` in the function of a member's lock, once the member knows that the lock is lost. */
async function afterKnownLoss(work, before = (_store) => undefined) {
  const { sim, store } = await loneStore();
  await sim.run(() => before(store));
  let result: unknown;
  const holding = store.lock('l', async (signal) => {
    const resume = sim.hangDisk('n1');
    await new Promise((resolve) => signal.addEventListener('abort', resolve));
    await sim.pause(5_000);
    resume();
    await sim.pause(30_000);
    result = await work(store, sim);
  });
  expect(await sim.run(() => codeOf(holding))).toBe('LEASE_LOST');
  return result;
}

function everyWrite(store, options?) {
  const [map, queue] = [store.map('m'), store.queue('q')];
  const writes = [
    map.set('k', 1, options),
    map.delete('k', options),
    map.increment('k', options),
    map.update('k', () => 1, options),
    map.update('k', () => 2, { timeoutMs: 9_000, ...options }),
    map.update('k', async () => 1, options),
    map.clear(options),
    store.transaction((tx) => tx.set(map, 'k', 1), options),
    queue.add(1, options),
    queue.add(1, { id: 'id', ...options }),
    queue.run(1, options),
    queue.retry('id', options),
    queue.remove('id', options),
    queue.cancel('id', options),
    queue.pause(options),
    queue.resume(options),
  ];
  return Promise.all(writes.map(codeOf));
}

test('a former holder does not overwrite the next one', async () => {
  const { code, value } = await afterLoss((holder) => holder.map('m').set('k', 1));
  expect([code, value]).toEqual(['LEASE_LOST', 100]);
});

test.each([
  ['no signal', undefined],
  ['a signal of its own', { signal: new AbortController().signal }],
])('every kind of write with %s is fenced', async (_, options) => {
  const { code, result, value } = await afterLoss((holder) => everyWrite(holder, options));
  expect([code, result, value]).toEqual(['LEASE_LOST', Array(16).fill('LEASE_LOST'), 100]);
});

test('the clearing of a queue is fenced', async () => {
  const { result } = await afterLoss(
    (holder) => codeOf(holder.queue('q').clear({ state: 'waiting' })),
    { before: (holder) => void holder.queue('q').add(1) },
  );
  expect(result).toBe('LEASE_LOST');
});

test('a slow update keeps its fence', async () => {
  const { value } = await afterLoss((holder, _, sim) =>
    holder.map('m').update('k', () => sim.pause(200).then(() => 1)),
  );
  expect(value).toBe(100);
});

test('with fencesWrites: false, only a write with the signal is fenced', async () => {
  const { code, result } = await afterLoss(
    (holder, signal) =>
      Promise.all(
        [holder.map('m').set('a', 1), holder.map('m').set('b', 1, { signal })].map(codeOf),
      ),
    { options: { fencesWrites: false } },
  );
  expect([code, result]).toEqual(['LEASE_LOST', ['done', 'LEASE_LOST']]);
});

test('writes that share a command keep their own fences', async () => {
  const turn = Promise.withResolvers();
  const writes = (holder, key) =>
    Promise.all(
      [holder.map('m').set(key, 1), holder.map('m').update('u', (n = 0) => n + 1)].map(codeOf),
    );
  let others: unknown;
  const { result } = await afterLoss(
    async (holder) => {
      const own = writes(holder, 'own');
      turn.resolve();
      return [await own, await others];
    },
    {
      before(holder) {
        others = turn.promise.then(() => writes(holder, 'other'));
      },
    },
  );
  expect(result).toEqual([Array(2).fill('LEASE_LOST'), Array(2).fill('done')]);
});

test('a loop that a lock has started goes on writing after the lock', async () => {
  const { sim, store } = await loneStore();
  const [later] = await sim.run(() =>
    store.lock('l', () => [sim.pause(1_000).then(() => codeOf(store.map('m').set('k', 1)))]),
  );
  // Another lock is open meanwhile.
  expect(await sim.run(() => store.lock('other', () => later))).toBe('done');
});

test('a lock is held until the writes of its function have ended, awaited or not', async () => {
  const { sim, store } = await loneStore();
  const slow = () => store.map('m').update('k', () => sim.pause(1_000).then(() => 1));
  const [write] = await sim.run(() => store.lock('l', () => [codeOf(slow())]));
  expect(await sim.run(() => write)).toBe('done');
});

test('the innermost open lock fences a write', async () => {
  const { sim, store } = await loneStore();
  const isHeld = Promise.withResolvers();
  const inner = async () => {
    isHeld.resolve();
    return store.map('m').update('k', () => sim.pause(1_000).then(() => 1));
  };
  let writing: Promise<unknown> | undefined;
  await sim.run(() =>
    store.lock('outer', async () => {
      writing = store.lock('inner', inner);
      await isHeld.promise;
    }),
  );
  // The outer lock has not waited for the write.
  expect(store.map('m').peek('k')).toBeUndefined();
  expect(await sim.run(() => writing)).toBe(1);
});

test('a lost outer lock fences the writes of an inner one that is held', async () => {
  const result = await afterKnownLoss((store) =>
    store.lock('inner', (signal) =>
      Promise.all([store.map('m').set('a', 1), store.map('m').set('b', 1, { signal })].map(codeOf)),
    ),
  );
  expect(result).toEqual(['LEASE_LOST', 'LEASE_LOST']);
});

test('the signal of a lock that has ended counts inside another lock', async () => {
  const { sim, store } = await loneStore();
  const signal = await sim.run(() => store.lock('a', (given) => given));
  const write = () => codeOf(store.map('m').set('k', 1, { signal }));
  expect(await sim.run(() => store.lock('b', write))).toBe('LEASE_LOST');
});

test("a job's signal does not replace the fence of a lock that its handler takes", async () => {
  const sim = await simulatedStore();
  const [{ name, store: worker }] = sim.storeFollowers();
  const { store } = sim.storeLeader();
  const [stalled, written] = [Promise.withResolvers(), Promise.withResolvers()];
  worker.queue('q').work((_, { signal }) =>
    worker.lock('l', async () => {
      const writing = codeOf(worker.map('m').set('k', 1, { signal, timeoutMs: 60_000 }));
      sim.world.pause(name);
      stalled.resolve();
      written.resolve(await writing);
    }),
  );
  await sim.run(() => store.queue('q').add(1));
  await sim.run(() => stalled.promise);
  await sim.run(() => store.lock('l', () => store.map('m').set('k', 100), { timeoutMs: 60_000 }));
  sim.world.resume(name);
  const code = await sim.run(() => written.promise);
  expect([code, await sim.run(() => store.map('m').get('k'))]).toEqual(['LEASE_LOST', 100]);
});

test("inside a held lock, a write with a job's signal commits until that signal aborts", async () => {
  const { sim, store } = await loneStore();
  const running = Promise.withResolvers();
  store.queue('running').work((_, job) => new Promise(() => running.resolve(job)));
  const id = await sim.run(() => store.queue('running').add(1));
  const { signal } = await sim.run(() => running.promise);
  const write = () => store.lock('l', () => codeOf(store.map('m').set('k', 1, { signal })));
  expect(await sim.run(write)).toBe('done');
  await sim.run(() => store.queue('running').cancel(id));
  await sim.until(() => signal.aborted);
  expect(await sim.run(write)).toBe('ABORTED');
});

test('a handler is not fenced by the lock that has started its worker, or by its job', async () => {
  const result = await afterKnownLoss(
    async (store) => {
      const written = Promise.withResolvers();
      store.queue('q').work(async (_, job) => {
        await store.transaction((tx) => tx.finish(job));
        written.resolve(await codeOf(store.map('m').set('k', 1)));
      });
      return written.promise;
    },
    (store) => store.queue('q').add(1),
  );
  expect(result).toBe('done');
});

test("a rate limit writes its callers' counts outside the lock", async () => {
  const wallClock = vi.spyOn(systemClock, 'wallMs').mockReturnValue(0);
  onTestFinished(() => wallClock.mockRestore());
  const count = await afterKnownLoss(async (store, sim) => {
    const limits = rateLimitStore(store, { name: 'limits', excessPerProcess: 10 });
    await limits.increment('ann');
    await sim.pause(1_000);
    return store.map('limits').get('60000 ann');
  });
  expect(count).toBe(1);
});
