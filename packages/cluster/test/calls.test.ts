import { expect, test } from 'vitest';
import { z } from 'zod';
import { defineMethod, methodError } from '../src/index.js';
import { simulatedCluster, whoAreYou } from './simulated-cluster.js';

const work = defineMethod({ name: 'work', request: z.enum(['throw', 'hang', 'slow', 'trace']) });
const keys = Array.from({ length: 60 }, (_, at) => `key ${at}`);

async function withMethods(count = 3) {
  const runs = [];
  const methods = (name) => [
    work.handle(async (request, call) => {
      runs.push(name);
      const { clock } = sim.at(name).node;
      if (request === 'throw') throw methodError('NO_JOB', 'no such job');
      if (request === 'trace') return call.metadata.trace;
      await new Promise(
        (resolve) => request === 'slow' && clock.schedule(clock.nowMs() + 2_000, resolve),
      );
      return name;
    }),
  ];
  const sim = simulatedCluster({ count, expect: 0, methods });
  const keyOf = (name) =>
    keys.find((key) => sim.at('n1').cluster.owner(key).name === sim.at(name).cluster.name);
  return { sim: await sim.settle(), runs, keyOf, cluster: sim.at('n1').cluster };
}

const failureOf = (sim, work) =>
  sim.run(() =>
    work().then(
      () => expect.fail('no error'),
      (error) => error,
    ),
  );

test('all members call the same owner of a key, and each member owns some', async () => {
  const { sim } = await withMethods();
  const ask = ({ cluster }) =>
    sim.run(() => Promise.all(keys.map((key) => cluster.callOwner(key, whoAreYou, undefined))));
  const owners = await ask(sim.at('n1'));
  expect(new Set(owners).size).toBe(3);
  expect(await ask(sim.at('n2'))).toEqual(owners);
});

test.each(['n1', 'n2'])(
  'a call from n1 to %s carries metadata and errors, and has limits',
  async (name) => {
    const { sim, cluster, keyOf } = await withMethods();
    const call = (request, options?) => () =>
      cluster.callOwner(keyOf(name), work, request, options);
    expect(await sim.run(call('trace', { metadata: { trace: 'abc' } }))).toBe('abc');
    expect(await failureOf(sim, call('throw'))).toMatchObject({
      code: 'REMOTE',
      remote: { code: 'NO_JOB' },
      mayHaveRun: true,
    });
    expect(await failureOf(sim, call('other'))).toMatchObject({
      code: 'INVALID_VALUE',
      mayHaveRun: false,
    });
    expect(await failureOf(sim, call('hang', { timeoutMs: 500 }))).toMatchObject({
      code: 'TIMEOUT',
      mayHaveRun: true,
    });
    const controller = new AbortController();
    sim.world.clock.schedule(sim.world.clock.nowMs() + 100, () => controller.abort());
    expect(await failureOf(sim, call('hang', { signal: controller.signal }))).toMatchObject({
      code: 'ABORTED',
    });
    const unknown = () => cluster.callOwner(keyOf(name), defineMethod({ name: 'new' }), 1);
    expect(await failureOf(sim, unknown)).toMatchObject({
      code: 'UNKNOWN_METHOD',
      mayHaveRun: false,
    });
  },
);

test('a call to a dead owner moves to the next one only if that is safe', async () => {
  const { sim, cluster, keyOf, runs } = await withMethods();
  const key = keyOf('n2');
  const begun = cluster.callOwner(key, work, 'slow').catch((error) => error);
  await sim.until(() => runs.length === 1);
  sim.world.crash('n2');
  expect(await sim.run(() => cluster.callOwner(key, whoAreYou, undefined))).not.toBe('n2');
  expect(await sim.run(() => begun)).toMatchObject({ code: 'UNREACHABLE', mayHaveRun: true });
  expect(runs).toEqual(['n2']);
});

test('an owner that closes ends its calls, and no call fails', async () => {
  const { sim, cluster, keyOf, runs } = await withMethods();
  const key = keyOf('n2');
  const calls = [];
  const closed = sim
    .at('n2')
    .cluster.close()
    .then(() => sim.world.crash('n2', { type: 'process' }));
  for (let count = 0; count < 100; count += 1) {
    calls.push(cluster.callOwner(key, work, 'slow'));
    await sim.sleep(50);
  }
  await sim.run(() => closed);
  const answers = await sim.run(() => Promise.all(calls));
  expect(answers.sort()).toEqual(runs.sort());
  expect(new Set(answers).size).toBe(2);
});

test('callAll gives an answer or an error for each member', async () => {
  const { sim, cluster } = await withMethods();
  sim.world.pause('n3');
  const results = await sim.run(() => cluster.callAll(whoAreYou, undefined));
  expect(results.map(({ answer, error }) => answer ?? error.code)).toEqual([
    'n1',
    'n2',
    'UNREACHABLE',
  ]);
  expect(results.map(({ member }) => member)).toEqual(sim.running().map((one) => one.cluster.name));
});

test('events tell a leave, a failure and a restart apart', async () => {
  const { sim, cluster } = await withMethods(4);
  const events = [];
  for (const type of ['joined', 'left', 'failed'])
    cluster.on(`member-${type}`, ({ host }) => events.push(`${type} ${host}`));
  await sim.close('n2');
  sim.world.crash('n3');
  await sim.settle();
  sim.world.crash('n4');
  sim.world.restart('n4');
  await sim.sleep(5_000);
  expect(events).toEqual([
    'left 10.0.0.2',
    'failed 10.0.0.3',
    'failed 10.0.0.4',
    'joined 10.0.0.4',
  ]);
});

test('islands behind one name merge, and another cluster stays apart', async () => {
  const sim = simulatedCluster({ count: 5, expect: 0, isStarted: false });
  sim.options.cluster.n5 = { name: 'other' };
  for (const name of sim.names) sim.add(name);
  const heal = sim.world.dns.split('app', [
    ['n1', 'n2'],
    ['n3', 'n4', 'n5'],
  ]);
  const counts = () => sim.running().map(({ cluster }) => cluster.members().length);
  await sim.sleep(60_000);
  expect(counts()).toEqual([2, 2, 2, 2, 1]);
  heal();
  await sim.sleep(10_000);
  expect(counts()).toEqual([4, 4, 4, 4, 1]);
  expect(sim.log.filter((line) => line.node === 'n3' && line.clusterName === 'other')).toHaveLength(
    1,
  );
});

test('the owner of a key can pass its metadata on to all members', async () => {
  const spread = defineMethod({ name: 'spread' });
  const methods = (name) => [
    spread.handle((_, { metadata }) =>
      sim.at(name).cluster.callAll(whoAreYou, undefined, { metadata }),
    ),
  ];
  const sim = simulatedCluster({ expect: 0, methods });
  const { cluster } = (await sim.settle()).at('n1');
  const results = await sim.run(() => cluster.callOwner('key', spread, undefined));
  expect(results.map(({ answer }) => answer)).toEqual(sim.names);
});

test('a call to the own member has the limits of any other', async () => {
  const { sim, cluster } = await withMethods(1);
  const refusal = (request, options?) =>
    failureOf(sim, () => cluster.callOwner('key', whoAreYou, request, options));
  expect(await refusal('x'.repeat(2 ** 24))).toMatchObject({
    code: 'TOO_LARGE',
    mayHaveRun: false,
  });
  expect(await refusal(1, { metadata: { count: 1 } })).toMatchObject({ code: 'INVALID_CONFIG' });
});

test('a handler that asks for readiness does not hold up close, and a large answer is refused', async () => {
  const sized = defineMethod({ name: 'sized' });
  const answer = async (length) => {
    await sim.at('n1').cluster.ready();
    return 'x'.repeat(length);
  };
  const sim = simulatedCluster({ count: 2, expect: 0, methods: () => [sized.handle(answer)] });
  const { cluster } = (await sim.settle()).at('n1');
  const large = () => cluster.call(cluster.name, sized, 2 ** 24);
  expect(await failureOf(sim, large)).toMatchObject({ code: 'TOO_LARGE', mayHaveRun: true });
  void cluster.close();
  expect(await sim.run(() => cluster.call(cluster.name, sized, 1), 100)).toBe('x');
});
