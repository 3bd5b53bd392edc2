import { expect, onTestFinished, test, vi } from 'vitest';
import { simulatedCluster } from './simulated-cluster.js';

/** One member with both groups, and with these options of `startCluster`. */
async function member(options) {
  const storeOf = () => ({ expect: 1, bytesMax: 4_096 });
  const sim = simulatedCluster({ count: 1, expect: 1, storeOf, isStarted: false });
  sim.options.cluster.n1 = options;
  sim.add('n1');
  await sim.until(() => sim.at('n1').group !== undefined && sim.isWorking());
  return { sim, ...sim.at('n1') };
}

async function failJob(sim, store, id) {
  store.queue('q').work(() => Promise.reject(new Error('no printer')), { attempts: 1 });
  await sim.run(() => store.queue('q').add(0, { id }));
  await sim.sleep(1_000);
}

test('the metrics of the store have names of their own, beside those of replicate', async () => {
  const values = {};
  const gauge = (name, value) => Object.assign(values, { [name]: value });
  const increment = (name, by = 1) => gauge(name, (values[name] ?? 0) + by);
  const { sim, store } = await member({ metrics: { gauge, increment, sample() {} } });
  await failJob(sim, store, 'a');
  await expect(sim.run(() => store.map('m').set('k', 'v'.repeat(5_000)))).rejects.toThrow(
    'STORE_FULL',
  );
  expect(values).toMatchObject({
    'cluster.members': 1,
    'cluster.group.works': 1,
    'cluster.store.works': 1,
    'cluster.store.bytes': store.status().bytes,
    'cluster.store.failedJobs': 1,
    'cluster.store.refusedWrites': 1,
  });
});

test('without a logger, warnings go to the standard error, where only a stack has lines', async () => {
  const write = vi.spyOn(console, 'error').mockImplementation(() => undefined);
  onTestFinished(() => write.mockRestore());
  const { sim, store } = await member({ logger: undefined });
  await failJob(sim, store, 'two\nlines');
  const [first, second] = write.mock.lastCall[1].split('\n');
  expect(first).toMatch(
    /^cluster warn: a job has failed.* group=store .*id=two.+lines error=Error: no printer$/,
  );
  expect(second).toMatch(/^ +at /);
});
