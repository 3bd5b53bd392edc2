import { text } from 'node:stream/consumers';
import { describe, expect, test } from 'vitest';
import { z } from 'zod';
import { defineMethod } from '../src/index.js';
import { simulatedCluster } from './simulated-cluster.js';

const SEEDS = Array.from({ length: Number(process.env['SIM_SEEDS'] ?? 2) }, (_, at) => at + 1);
const commands = z.object({ add: z.number() });

/** A sum. A process applies `program.step` as that was at its start. */
async function sums({ step = (add) => add, ...settings } = {}) {
  const program = { step };
  const machine = () => {
    const { step } = program;
    const state = { sum: 0, note: '' };
    const own = {
      state,
      appliedCount: 0,
      apply({ add }) {
        own.appliedCount += 1;
        state.sum += step(add, state);
        return state.sum;
      },
      snapshot: () => state,
      restore: (saved) => void Object.assign(state, saved),
    };
    return own;
  };
  const sim = simulatedCluster({ machine, ...settings });
  for (let at = 1; at <= 6; at += 1) sim.options.replicate[`n${at}`] = { commands };
  return Object.assign(await sim.settle(), { program });
}

const add = (sim, name, amount, more?) =>
  sim.run(() => sim.at(name).group.submit({ add: amount, ...more }));
const readAll = (sim, field = 'sum') =>
  sim.run(() =>
    Promise.all(sim.running().map(({ group, machine }) => group.read(() => machine.state[field]))),
  );
const nodesThatLog = (sim, text) =>
  sim.log.filter(({ message }) => message.includes(text)).map(({ node }) => node);
const replaced = (sim) => nodesThatLog(sim, 'copy is replaced');

function restart(sim, names, options?) {
  for (const name of names) {
    if (options !== undefined) sim.options.replicate[name] = { commands, ...options };
    sim.world.crash(name, { type: 'process' });
    sim.world.restart(name);
  }
}

/** Submits at one member until it fails or is stopped. `stop` gives the last answer. */
function load(sim, name) {
  const { group, node } = sim.at(name);
  const answers = [];
  let isStopped = false;
  const running = (async () => {
    while (!isStopped) {
      answers.push(await group.submit({ add: 1 }));
      await new Promise((wake) => node.clock.schedule(node.clock.nowMs() + 40, wake));
    }
  })().catch(() => undefined);
  return async () => {
    isStopped = true;
    if (sim.world.isRunning(name)) await sim.run(() => running);
    return answers;
  };
}

describe('a changed apply', () => {
  test.each(SEEDS)('replays no command after all have closed: seed %i', async (seed) => {
    const sim = await sums({ seed });
    const stop = load(sim, 'n1');
    await sim.sleep(500);
    await sim.closeTogether(sim.names);
    const told = (await stop()).at(-1);
    sim.program.step = (amount) => 100 * amount;
    restart(sim, sim.names);
    sim.add('n4');
    expect(await readAll(await sim.settle())).toEqual([told, told, told, told]);
    expect(sim.running().map(({ machine }) => machine.appliedCount)).toEqual([0, 0, 0, 0]);
    expect(replaced(sim)).toEqual([]);
  });

  test('replays no command that the handlers of closing followers submit', async () => {
    const late = defineMethod({ name: 'late', response: z.number() });
    const methods = (name) => [
      late.handle(async () => {
        const { group, node } = sim.at(name);
        await new Promise((wake) => node.clock.schedule(node.clock.nowMs() + 900, wake));
        return group.submit({ add: 1 });
      }),
    ];
    const sim = await sums({ methods });
    await add(sim, 'n1', 1);
    const calls = Promise.allSettled(
      sim.followers().map(({ cluster }) => cluster.call(cluster.name, late)),
    );
    await sim.sleep(10);
    await sim.closeTogether(sim.names);
    expect(await calls).toMatchObject([{ status: 'fulfilled' }, { status: 'fulfilled' }]);
    sim.program.step = (amount) => 100 * amount;
    restart(sim, sim.names);
    expect(await readAll(await sim.settle())).toEqual([3, 3, 3]);
    expect(sim.running().map(({ machine }) => machine.appliedCount)).toEqual([0, 0, 0]);
  });

  test.each(SEEDS)(
    'contradicts no answer in a rolling deployment under load: seed %i',
    async (seed) => {
      const sim = await sums({ seed });
      const answers = [0];
      sim.program.step = (amount) => 100 * amount;
      for (const name of sim.names) {
        const stop = load(sim, name === 'n1' ? 'n2' : 'n1');
        await sim.sleep(500);
        await sim.close(name);
        sim.world.restart(name);
        await sim.settle();
        answers.push(...(await stop()));
        expect(new Set(await readAll(sim))).toEqual(new Set([answers.at(-1)]));
      }
      expect(new Set(answers.slice(1).map((sum, at) => sum - answers[at]))).toEqual(
        new Set([1, 100]),
      );
    },
  );

  test('that is replayed after a kill gives way to the copy that answered', async () => {
    const sim = await sums();
    await add(sim, 'n1', 1);
    await sim.sleep(2_000);
    sim.program.step = (amount) => 100 * amount;
    const killed = [sim.leader().name, sim.followers()[0].name];
    restart(sim, killed);
    expect(await readAll(await sim.settle())).toEqual([1, 1, 1]);
    expect(replaced(sim).sort()).toEqual(killed.sort());
  });

  test('that all replay after a kill counts with accept-always, with an error in the log', async () => {
    const sim = await sums();
    await add(sim, 'n1', 1);
    await sim.sleep(2_000);
    sim.program.step = (amount) => 100 * amount;
    for (const name of sim.names)
      sim.options.replicate[name] = { ...sim.options.replicate[name], recover: 'accept-always' };
    restart(sim, sim.names);
    expect(await readAll(await sim.settle())).toEqual([100, 100, 100]);
    expect(nodesThatLog(sim, 'callers were told')).toHaveLength(1);
  });

  test("that is random still reads as the leader's answers", async () => {
    let count = 0;
    const sim = await sums({ step: () => ++count });
    for (let round = 0; round < 10; round += 1) {
      const told = await add(sim, 'n1', 1);
      expect(await readAll(sim)).toEqual([told, told, told]);
    }
    expect(sim.running().flatMap(({ faults }) => faults)).toEqual([]);
  });
});

test('a leader refuses a field that its schema would drop', async () => {
  const sim = await sums();
  const { name } = sim.followers()[0];
  restart(sim, [name], { commands: commands.extend({ by: z.string().optional() }) });
  await sim.settle();
  await expect(add(sim, name, 1, { by: 'Ann' })).rejects.toMatchObject({
    code: 'INVALID_VALUE',
    mayHaveRun: false,
  });
  expect(await add(sim, name, 1, { unknownToBoth: true })).toBe(1);
});

test.each(['leader', 'follower'])('a %s that is changed from outside is replaced', async (role) => {
  const sim = await sums();
  const { name, machine, node } = role === 'leader' ? sim.leader() : sim.followers()[0];
  machine.state.note = 'damaged';
  await add(sim, 'n1', 1);
  await sim.sleep(3_000);
  expect(await readAll(sim, 'note')).toEqual(['', '', '']);
  expect(replaced(sim)).toEqual([name]);
  const kept = await sim.run(() => node.disk.readFile('/data/differing-copy'));
  expect(Buffer.from(kept).toString()).toContain('damaged');
});

test('a state that has no snapshot stops nothing, and a new member gets the log', async () => {
  const step = (amount, state) => {
    state.parent = state;
    return amount;
  };
  const sim = await sums({ step });
  await add(sim, 'n1', 1);
  sim.add('n4');
  expect(await readAll(await sim.settle())).toEqual([1, 1, 1, 1]);
  expect(nodesThatLog(sim, 'a snapshot was not taken')).toEqual([sim.leader().name]);
});

describe('a command that stops members', () => {
  const hasStopped = (sim, name) => sim.at(name).faults.length > 0;
  const valueAt = (sim, name) => /recover: '(.+?)'/.exec(sim.at(name).group.status().problem)?.[1];

  /** A sum with transactions, which a restart loses. It fails at amounts above `limit`. */
  function diskSum(limit) {
    const state = { sum: 0, records: {} };
    const load = (json) => void Object.assign(state, JSON.parse(json));
    return {
      state,
      open() {},
      close() {},
      isFault: (error) => error.message === 'overflow',
      apply({ add }) {
        state.sum += add;
        if (add > limit) throw new Error('overflow');
      },
      transaction(work) {
        const before = JSON.stringify(state);
        try {
          work();
        } catch (error) {
          load(before);
          throw error;
        }
      },
      records: {
        entries: () => Object.entries(state.records),
        set: (key, value) => Reflect.set(state.records, key, value),
        delete: (key) => Reflect.deleteProperty(state.records, key),
      },
      snapshot: () => ({ data: [Buffer.from(JSON.stringify(state))] }),
      restore: async (data) => load(await text(data)),
    };
  }

  /** The log holds 1, 10 and 2. `n3` is down, and the others have stopped at the 10. */
  async function stopped(program = { limit: 9 }) {
    const sim = await sums({ machine: () => diskSum(program.limit) });
    await sim.close('n3');
    for (const add of [1, 10, 2])
      sim
        .at('n1')
        .group.submit({ add })
        .catch(() => undefined);
    await sim.until(() => hasStopped(sim, 'n1') && hasStopped(sim, 'n2'));
    return sim;
  }

  test('is skipped by the printed value, also for members that come later', async () => {
    const sim = await stopped();
    restart(sim, ['n1', 'n2'], { recover: valueAt(sim, 'n1') });
    expect(await readAll(await sim.settle())).toEqual([3, 3]);
    restart(sim, sim.names, {});
    sim.add('n4');
    expect(await readAll(await sim.settle())).toEqual([3, 3, 3, 3]);
  });

  test('is not skipped by a minority, or once a member has applied it', async () => {
    const program = { limit: 9 };
    const sim = await stopped(program);
    const options = { recover: valueAt(sim, 'n1') };
    restart(sim, ['n1'], options);
    await sim.sleep(20_000);
    expect(nodesThatLog(sim, 'once a majority of the voters')).toEqual(['n1']);
    program.limit = 10;
    restart(sim, ['n3']);
    await sim.until(() => hasStopped(sim, 'n1'));
    expect(sim.at('n1').group.status().problem).toContain(
      'has applied the command, so recover has no effect',
    );
  });

  test('is not offered for a skip if only a stricter schema refuses it', async () => {
    const sim = await sums();
    await add(sim, 'n1', 10);
    await sim.sleep(500);
    restart(sim, sim.names, { commands: z.object({ add: z.number().max(9) }) });
    await sim.until(() => sim.names.every((name) => hasStopped(sim, name) && sim.at(name).group));
    expect(sim.names.filter((name) => valueAt(sim, name))).toEqual([]);
  });
});
