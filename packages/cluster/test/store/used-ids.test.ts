import { describe, expect, test } from 'vitest';
import { addClient } from './simulated-clients.js';
import { loneStore, simulatedStore } from './simulated-store.js';

const ID = { id: 'user-7' };
const ADDERS = {
  add: (store, data, options) => store.queue('q').add(data, options),
  'tx.add': (store, data, options) =>
    store.transaction((tx) => tx.add(store.queue('q'), data, options)),
};

/** The job `bad` fails, and `slow` takes 3 s. */
function work(sim, store) {
  const runs = [];
  const handler = async (data) => {
    runs.push(data);
    if (data === 'bad') throw new Error('it fails');
    if (data === 'slow') await sim.pause(3_000);
    return data;
  };
  store.queue('q').work(handler, { attempts: 1 });
  return runs;
}

async function afterJob(data, place) {
  const { sim, store } = await loneStore();
  const runs = work(sim, store);
  await sim.run(() => store.queue('q').add(data, ID));
  await sim.sleep(500);
  return { sim, runs, caller: place === 'client' ? await addClient(sim, 'client') : store };
}

describe.each(['member', 'client'])('at a %s', (place) => {
  test.each(
    Object.keys(ADDERS).flatMap((call) => [
      [call, 'replaces a failed job', 'bad', ID, ['bad', 'new']],
      [call, 'skips a running job', 'slow', ID, ['slow']],
      [call, 'keeps a failed job with skip', 'bad', { ifExists: 'skip', ...ID }, ['bad']],
    ]),
  )('%s %s', async (call, _, first, options, expected) => {
    const { sim, runs, caller } = await afterJob(first, place);
    await sim.run(() => ADDERS[call](caller, 'new', options));
    await sim.sleep(5_000);
    expect(runs).toEqual(expected);
  });

  test.each(Object.keys(ADDERS))('%s follows a cancelled job that still runs', async (call) => {
    const { sim, runs, caller } = await afterJob('slow', place);
    await sim.run(() => caller.queue('q').cancel(ID.id));
    for (const data of ['new', 'repeated']) await sim.run(() => ADDERS[call](caller, data, ID));
    await sim.sleep(5_000);
    expect(runs).toEqual(['slow', 'new']);
  });

  test.each([
    ['bad', 'new'],
    ['slow', 'slow'],
  ])('run after the job %s gives the result %s', async (first, result) => {
    const { sim, caller } = await afterJob(first, place);
    expect(await sim.run(() => caller.queue('q').run('new', ID))).toBe(result);
  });

  test('a transaction replaces a job once, and keeps all its 1,000 reads', async () => {
    const { sim, runs, caller } = await afterJob('bad', place);
    const keys = Array.from({ length: 1_000 }, (_, at) => at);
    await sim.run(() =>
      caller.transaction(async (tx) => {
        await tx.load(caller.map('m'), keys);
        for (const data of ['first', 'second']) tx.add(caller.queue('q'), data, ID);
      }),
    );
    await sim.sleep(500);
    expect(runs).toEqual(['bad', 'first']);
  });
});

test('a transaction sees a failure that happens while its function runs', async () => {
  const { sim, store } = await loneStore();
  const queue = store.queue('q');
  await sim.run(() => queue.add('old', ID));
  const adding = store.transaction(async (tx) => {
    tx.add(queue, 'new', ID);
    await sim.pause(1_000);
  });
  await sim.run(() => Promise.all([adding, queue.cancel(ID.id)]));
  expect(await sim.run(() => queue.get(ID.id))).toMatchObject({ state: 'waiting', data: 'new' });
});

test('add is not lost if the failed job is removed meanwhile', async () => {
  const { sim, runs, caller } = await afterJob('bad', 'member');
  await sim.run(() =>
    Promise.all([caller.queue('q').add('new', ID), caller.queue('q').remove(ID.id)]),
  );
  await sim.sleep(500);
  expect(runs).toEqual(['bad', 'new']);
});

test('of the members that replace a failed job at once, one succeeds', async () => {
  const sim = await simulatedStore();
  const [first] = sim.stores();
  const runs = work(sim, first);
  for (let round = 0; round < 10; round += 1) {
    const options = { id: round };
    await sim.failure(() => first.queue('q').run('bad', options));
    const adders = Object.values(ADDERS);
    const add = (store, at) => adders[(round + at) % 2](store, 'slow', options);
    await sim.run(() => Promise.all(sim.stores().map(add)));
    await sim.sleep(7_000);
    expect(runs.splice(0)).toEqual(['bad', 'slow']);
  }
});

test.each([
  ['replaced', (queue, id) => queue.add('slow', { id })],
  ['removed', async (queue, id) => (await queue.get(id)).data === 'bad' && queue.remove(id)],
])('a slow add runs its job once if the failed one is %s between its steps', async (_, change) => {
  const { sim, store } = await loneStore();
  const runs = work(sim, store);
  const [queue, client] = [store.queue('q'), await addClient(sim, 'client')];
  const latency = { type: 'uniform', minMs: 100, maxMs: 101 };
  sim.world.degrade({ latency }, { from: ['client'], to: ['n1'] });
  for (let delayMs = 50; delayMs < 500; delayMs += 100) {
    const id = delayMs;
    await sim.failure(() => queue.run('bad', { id }));
    const changing = (): Promise<unknown> => sim.pause(delayMs).then(() => change(queue, id));
    await sim.run(() => Promise.all([client.queue('q').add('slow', { id }), changing()]));
    await sim.sleep(7_000);
    expect(runs.splice(0)).toEqual(['bad', 'slow']);
  }
});
