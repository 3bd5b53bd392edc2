import { expect, test } from 'vitest';
import { z } from 'zod';
import { loneStore, simulatedStore } from './simulated-store.js';

const NO_JOBS = { waiting: 0, running: 0, failed: 0 };

test('a worker with free places takes each job when it is due, and only from its queue', async () => {
  const { sim, store } = await loneStore();
  const queue = store.queue('q');
  const startMs = sim.nowMs();
  const ran = [];
  await sim.run(() =>
    Promise.all([
      ...[1_500, 0, 700].map((delayMs) => queue.add(delayMs, { delayMs })),
      store.queue('q2').add('foreign'),
    ]),
  );
  const lateMs = (delayMs) => Math.floor((sim.nowMs() - startMs - delayMs) / 100) * 100;
  queue.work((delayMs) => ran.push([delayMs, lateMs(delayMs)]), { concurrency: 8 });
  await sim.sleep(startMs + 800 - sim.nowMs());
  // The worker is waiting for the last job.
  await sim.run(() => queue.add(900, { delayMs: 100 }));
  await sim.sleep(1_000);
  expect(ran).toEqual([0, 700, 900, 1_500].map((delayMs) => [delayMs, 0]));
  expect(await sim.run(() => store.queue('q2').counts())).toEqual({ ...NO_JOBS, waiting: 1 });
});

test('more jobs than one claim takes each run once, and never more at a time than allowed', async () => {
  const { sim, store } = await loneStore();
  const queue = store.queue('q');
  const all = Array.from({ length: 300 }, (_, at) => at);
  await sim.run(() => Promise.all(all.map((at) => queue.add(at))));
  const ran = [];
  let [count, most] = [0, 0];
  const handler = async (at) => {
    ran.push(at);
    count += 1;
    most = Math.max(most, count);
    await sim.pause(at % 2 === 0 ? 200 : 300);
    count -= 1;
  };
  queue.work(handler, { concurrency: 140 });
  await sim.sleep(1_500);
  expect([ran, most, await sim.run(() => queue.counts())]).toEqual([all, 140, NO_JOBS]);
});

test('the pause doubles from backoffMs, and retry gives a job all its attempts again', async () => {
  const { sim, store } = await loneStore();
  const queue = store.queue('q');
  const runs = [];
  let lastMs = sim.nowMs();
  const handler = (_, { attempt }) => {
    runs.push([attempt, Math.floor((sim.nowMs() - lastMs) / 100)]);
    lastMs = sim.nowMs();
    throw new Error('e'.repeat(2_000));
  };
  queue.work(handler, { attempts: 4, backoffMs: 200 });
  for (const begin of [() => queue.add(0, { id: 'a' }), () => queue.retry('a')]) {
    lastMs = sim.nowMs();
    await sim.run(begin);
    await sim.sleep(4_000);
    expect(runs.splice(0)).toEqual([
      [1, 0],
      [2, 2],
      [3, 4],
      [4, 8],
    ]);
  }
  const [{ error }] = await sim.run(() => queue.failed());
  expect(error).toBe('e'.repeat(1_000));
});

test('a job fails for a value that is no error, and for data that its schema refuses', async () => {
  const { sim, store } = await loneStore();
  const queue = store.queue('q');
  const thrown = { b: 'text', c: Object.create(null) };
  const handler = (data) => Promise.reject(thrown[data]);
  store.queue('q', z.string().trim()).work(handler, { attempts: 1 });
  await sim.run(async () => {
    for (const [id, data] of Object.entries({ a: 5, b: ' b', c: 'c' }))
      await queue.add(data, { id });
    await sim.pause(200);
    expect(await queue.failed()).toMatchObject([
      { id: 'a', data: 5, error: expect.stringContaining('does not fit its schema') },
      { id: 'b', data: ' b', error: 'text' },
      { id: 'c', error: 'the handler threw a value that is no error' },
    ]);
    expect(await queue.failed({ after: 'a', limit: 1 })).toMatchObject([{ id: 'b' }]);
    expect([await queue.remove('a'), await queue.remove('a')]).toEqual([true, false]);
    expect(await queue.counts()).toEqual({ ...NO_JOBS, failed: 2 });
    await expect(queue.add(1, { id: '' })).rejects.toThrow('the id of the job is empty');
  });
});

test('a long job keeps its lease and its id, and both are free afterwards', async () => {
  const { sim, store } = await loneStore();
  const queue = store.queue('q');
  const ran = [];
  const handler = (durationMs, { id, signal }) =>
    sim.pause(durationMs).then(() => ran.push([id, durationMs, signal.aborted]));
  const stop = queue.work(handler, { concurrency: 2 });
  await sim.run(async () => {
    await queue.add(45_000, { id: 'a' });
    await sim.pause(100);
    await queue.add(1, { id: 'a' });
    expect([await queue.remove('a'), await queue.retry('a')]).toEqual([false, false]);
    expect(await queue.counts()).toEqual({ ...NO_JOBS, running: 1 });
    await sim.pause(45_000);
    await queue.add(2, { id: 'a' });
    await sim.pause(100);
    await stop();
    await queue.add(3);
    await sim.pause(1_500);
  });
  expect(ran).toEqual([
    ['a', 45_000, false],
    ['a', 2, false],
  ]);
});

test('a worker that is cut off is told, and its late error does not touch the next run', async () => {
  const sim = await simulatedStore();
  const [cutOff, other] = sim.storeFollowers();
  const queue = other.store.queue('q');
  const events = [];
  const first = async (_, { signal }) => {
    await new Promise((end) => signal.addEventListener('abort', end));
    events.push(signal.reason.code);
    throw signal.reason;
  };
  cutOff.store.queue('q').work(first, { attempts: 1 });
  await sim.run(() => queue.add('job'));
  await sim.sleep(200);
  const heal = sim.world.partition([
    [cutOff.name],
    sim.names.filter((name) => name !== cutOff.name),
  ]);
  queue.work((_, { attempt }) => events.push(attempt) && new Promise(() => undefined));
  await sim.until(() => events.length === 2, 12_000);
  heal();
  await sim.sleep(3_000);
  expect(events).toEqual(['LEASE_LOST', 2]);
  expect(await sim.run(() => queue.counts())).toEqual({ ...NO_JOBS, running: 1 });
  expect(sim.log.filter(({ message }) => message.includes('a job has failed'))).toEqual([]);
});

test('a member that closes ends its job, and begins no other', async () => {
  const { sim, store } = await loneStore();
  const ran = [];
  store.queue('q').work((data) => sim.pause(500).then(() => ran.push(data)));
  await sim.run(() => Promise.all([1, 2].map((data) => store.queue('q').add(data))));
  await sim.sleep(100);
  await sim.close('n1');
  sim.world.restart('n1');
  await sim.untilStoreWorks();
  const counts = await sim.run(() => sim.stores()[0].queue('q').counts());
  expect([ran, counts]).toEqual([[1], { ...NO_JOBS, waiting: 1 }]);
});

test('a worker keeps to its concurrency, and its stop waits for the running jobs', async () => {
  const { sim, store } = await loneStore({ jobCountMax: 20 });
  const queue = store.queue('q');
  await sim.run(() => Promise.all(Array.from({ length: 20 }, (_, at) => queue.add(at))));
  expect((await sim.failure(() => queue.add(1))).message).toContain('jobCountMax of 20');
  let [count, most] = [0, 0];
  const handler = async () => {
    count += 1;
    most = Math.max(most, count);
    await sim.pause(1_000);
    count -= 1;
  };
  const stop = queue.work(handler, { concurrency: 4 });
  await sim.sleep(1_500);
  await sim.run(stop);
  expect([most, count]).toEqual([4, 0]);
  expect(await sim.run(() => queue.counts())).toEqual({ waiting: 12, running: 0, failed: 0 });
});

test('the pause stops doubling at an hour', async () => {
  const { sim, store } = await loneStore();
  let runCount = 0;
  const handler = () => {
    runCount += 1;
    throw new Error('no');
  };
  const passMinutes = async (count) => {
    await sim.close('n1');
    await sim.sleep(count * 60_000);
    sim.world.restart('n1');
    await sim.untilStoreWorks();
    sim
      .stores()[0]
      .queue('q')
      .work(handler, { backoffMs: 50 * 60_000 });
    await sim.sleep(500);
    return runCount;
  };
  await sim.run(() => store.queue('q').add('job'));
  const counts = [];
  for (const minutes of [0, 51, 59, 2]) counts.push(await passMinutes(minutes));
  expect(counts).toEqual([1, 2, 2, 3]);
});

test('a member whose disk hangs gives its jobs back', async () => {
  const sim = await simulatedStore();
  const [hanging, other] = sim.storeFollowers();
  const queue = other.store.queue('q');
  hanging.store.queue('q').work(() => sim.pause(1_000));
  await sim.run(() => Promise.all([1, 2, 3].map((data) => queue.add(data))));
  await sim.sleep(500);
  sim.hangDisk(hanging.name);
  await sim.sleep(2_000);
  queue.work(() => undefined);
  await sim.sleep(15_000);
  expect(await sim.run(() => queue.counts())).toEqual({ waiting: 0, running: 0, failed: 0 });
});

test('a worker that is stopped while its lease opens takes no job', async () => {
  const { sim, store } = await loneStore();
  const [queue, ran] = [store.queue('q'), []];
  await sim.run(() => queue.add('job'));
  const resume = sim.hangDisk('n1');
  const stop = queue.work((data) => ran.push(data));
  await sim.sleep(100);
  const stopping = stop();
  resume();
  await sim.run(() => stopping);
  expect([ran, await sim.run(() => queue.counts())]).toEqual([[], { ...NO_JOBS, waiting: 1 }]);
});

test('a run that ends with its member uses none of the attempts', async () => {
  const { sim, store } = await loneStore({ drainMs: 100 });
  store.queue('q').work(() => new Promise(() => undefined));
  await sim.run(() => store.queue('q').add('job'));
  await sim.sleep(200);
  await sim.close('n1');
  sim.world.restart('n1');
  await sim.untilStoreWorks();
  const [queue, runs] = [sim.stores()[0].queue('q'), []];
  const handler = (_, { attempt }) => {
    runs.push(attempt);
    throw new Error('no');
  };
  queue.work(handler, { attempts: 3, backoffMs: 100 });
  await sim.sleep(1_500);
  expect([runs, await sim.run(() => queue.counts())]).toEqual([
    [2, 3, 4],
    { ...NO_JOBS, failed: 1 },
  ]);
});
