import { describe, expect, test } from 'vitest';
import { OutcomeHash } from '../src/core/outcome-hash.js';
import { MemoryStorage } from '../src/node/state/memory-storage.js';
import { acceptValueIn } from './campaign/advice.js';
import { simulatedCluster } from './simulated-cluster.js';

const SEEDS = Array.from({ length: Number(process.env['SIM_SEEDS'] ?? 1) }, (_, at) => at + 1);

const OLD = { save: (users) => ({ users }), load: (saved) => saved.users ?? [] };
const RENAMED = {
  save: (accounts) => ({ accounts }),
  load: (saved) => saved.accounts ?? saved.users,
};
const SHOUTING = { ...RENAMED, convert: (name) => name.toUpperCase() };

/** A list of users. A process runs the program that was deployed at its start. */
async function service(first, settings = {}) {
  let program = first;
  const machine = ({ clock }) => {
    const { save, load, convert = (name) => name } = program;
    const own = {
      users: [],
      apply: ({ add }) => own.users[own.users.push(convert(add)) - 1],
      snapshot: () => save(own.users, clock),
      restore(saved) {
        own.users = load(saved);
      },
    };
    return own;
  };
  const sim = await simulatedCluster({ machine, keepsRefusals: true, ...settings }).settle();
  const read = (name) =>
    sim.run(() => sim.at(name).group.read(() => sim.at(name).machine.users.join()));
  const app = Object.assign(sim, {
    read,
    async readAll() {
      const lists = new Set();
      for (const { name } of sim.running()) lists.add(await read(name));
      return [...lists];
    },
    async submit(add) {
      await sim.run(() => sim.running()[0].group.submit({ add }));
      await sim.sleep(4_000);
    },
    async deploy(next, names) {
      program = next;
      for (const name of names) {
        if (sim.world.isRunning(name)) await sim.close(name);
        sim.world.restart(name);
        await sim.sleep(4_000);
      }
    },
    logged: (text) => sim.log.filter(({ message }) => message.includes(text)),
    roles: () => [sim.leader(), ...sim.followers()].map(({ name }) => name),
    problemAt: (name) => sim.at(name).group.status().problem,
  });
  await app.submit('ann');
  return app;
}

describe('a renamed field', () => {
  test.each(SEEDS)('erases no old member, even if the leader crashes: seed %i', async (seed) => {
    const app = await service(OLD, { seed });
    const [first, second, last] = app.roles();
    await app.deploy(RENAMED, [second, first]);
    await app.submit('bob');
    expect(await app.readAll()).toEqual(['ann,bob']);
    expect(app.logged('Its outcomes agree')[0]).toMatchObject({ node: second, level: 'warn' });
    const { name } = app.leader();
    app.world.crash(name);
    await app.submit('cy');
    expect(await app.readAll()).toEqual(['ann,bob,cy']);
    await app.deploy(RENAMED, new Set([name, last]));
    expect(await app.readAll()).toEqual(['ann,bob,cy']);
    expect(app.logged('copy is replaced')).toEqual([]);
  });

  test('leaves the old leader in place, and is audited again after the deployment', async () => {
    const app = await service(OLD);
    const [leader, ...followers] = app.roles();
    await app.deploy(RENAMED, followers);
    await app.submit('bob');
    expect(app.leader().name).toBe(leader);
    expect(app.names.every(app.isReady) && app.isWorking()).toBe(true);
    await app.deploy(RENAMED, [leader]);
    const { name, machine } = app.followers().find((one) => one.name !== leader);
    machine.users[0] = 'eve';
    await app.submit('cy');
    expect(await app.readAll()).toEqual(['ann,bob,cy']);
    expect(app.logged('copy is replaced')).toMatchObject([{ node: name }]);
  });

  test('stops an old program that starts on it, and the new one finds the data', async () => {
    const app = await service(RENAMED);
    await app.closeTogether(app.names);
    await app.deploy(OLD, app.names);
    for (const { refusal } of app.running())
      expect(refusal.message).toMatch(/ignored most of the state.*"users"/);
    for (const name of app.names) app.world.crash(name);
    await app.deploy(RENAMED, app.names);
    expect(await app.readAll()).toEqual(['ann']);
  });

  test('stops an old program that joins', async () => {
    const app = await service(RENAMED);
    await app.deploy(OLD, []);
    app.add('n4');
    await app.until(() => app.at('n4').faults.length > 0);
    await expect(app.read('n4')).rejects.toThrow('ignored most of the state');
    expect(app.isReady('n4')).toBe(false);
  });
});

describe('a program that ignores most of a snapshot, and keeps the rest', () => {
  const cache = [...'abcdefghij'];
  const caching = { ...OLD, save: (users) => ({ users, cache }) };
  const dropping = { ...OLD, save: (users) => ({ users, tags: [] }) };

  test('starts, joins, and repairs the copies of its own kind', async () => {
    const app = await service(caching);
    await app.closeTogether(app.names);
    await app.deploy(dropping, app.names);
    expect(app.running().flatMap(({ refusal }) => refusal ?? [])).toEqual([]);
    await app.settle();
    app.add('n4');
    await app.until(() => app.isReady('n4'));
    app.followers()[0].machine.users.push(...cache);
    await app.submit('bob');
    expect(await app.readAll()).toEqual(['ann,bob']);
  });

  test('does not pass its loss on to a member that still has the data', async () => {
    const keep = (name) => (list) => ({ [name]: list, total: list.slice(0, 1) });
    const old = { save: keep('users'), load: OLD.load };
    const state = (program, users) => {
      const machine = { users, total: users.slice(0, 1) };
      machine.snapshot = () => ({ ...program.save(machine.users), total: machine.total });
      machine.restore = (saved) =>
        Object.assign(machine, { users: program.load(saved), total: saved.total });
      return machine;
    };
    const sim = simulatedCluster({ count: 1 });
    const host = { clock: sim.world.clock, rng: sim.world.rng('marks'), logger: { warn() {} } };
    const storageOf = (program, users) => {
      const machine = state(program, []);
      const storage = new MemoryStorage(machine, new OutcomeHash(), { host, codec: {} });
      Object.assign(machine, { users, total: users.slice(0, 1) });
      return { machine, storage };
    };
    const pass = (from, to, method) =>
      sim.run(() => to.storage[method](1, from.storage.snapshot().data));
    const [joined, restarted, whole] = [[], [], cache].map((users) => storageOf(old, users));
    await pass(storageOf({ ...RENAMED, save: keep('accounts') }, cache), joined, 'restore');
    await pass(joined, restarted, 'restore');
    expect(await pass(restarted, whole, 'replace')).toContain('has ignored most');
    expect(whole.machine.users).toEqual(cache);
  });
});

describe('a changed apply together with a renamed field', () => {
  async function halfDeployed(seed = 1) {
    const app = await service(OLD, { seed });
    const [leader, ...followers] = app.roles();
    await app.deploy(SHOUTING, followers);
    await app.submit('bob');
    return { app, leader, followers };
  }

  test.each(SEEDS)('halts, and goes on when the leader is deployed: seed %i', async (seed) => {
    const { app, leader, followers } = await halfDeployed(seed);
    expect(app.names.filter(app.isReady)).toEqual([leader]);
    await expect(app.read(followers[0])).rejects.toThrow('or this program on the leader');
    expect(app.at(followers[0]).machine.users).toEqual(['ann', 'BOB']);
    const startMs = app.world.clock.nowMs();
    await app.close(leader);
    expect(app.world.clock.nowMs() - startMs).toBeLessThan(10_000);
    await app.sleep(15_000);
    await app.deploy(SHOUTING, [leader]);
    await (await app.settle()).submit('cy');
    expect(await app.readAll()).toEqual(['ann,bob,CY']);
  });

  test('can be rolled back', async () => {
    const { app, followers } = await halfDeployed();
    await app.deploy({ ...RENAMED, save: OLD.save }, followers);
    expect(await (await app.settle()).readAll()).toEqual(['ann,bob']);
  });

  test('lets no other outcomes count after the loss of the leader, until they are accepted', async () => {
    const { app, leader, followers } = await halfDeployed();
    app.remove(leader);
    await app.sleep(65_000);
    const { name } = app.leader();
    expect(app.problemAt(name)).toContain('restart this member');
    expect(followers.filter(app.isReady)).toEqual([]);
    await app.deploy(SHOUTING, [name]);
    await app.until(() => acceptValueIn(app.problemAt(name)), 90_000);
    const recover = acceptValueIn(app.problemAt(name));
    app.options.replicate[name] = { ...app.options.replicate[name], recover };
    await app.deploy(SHOUTING, [name]);
    await app.until(app.isWorking, 90_000);
    expect(await app.readAll()).toEqual(['ann,BOB']);
    expect(app.logged('callers were told')).toMatchObject([{ node: name, level: 'error' }]);
  });
});

describe('a snapshot with the time', () => {
  const timed = (unitMs) => ({
    ...OLD,
    save: (users, clock) => ({ users, savedAt: Math.floor(clock.wallMs() / unitMs) }),
  });

  test('causes a warning, and no repair', async () => {
    const app = await service(timed(1));
    for (const name of ['bob', 'cy']) await app.submit(name);
    expect(await app.readAll()).toEqual(['ann,bob,cy']);
    expect(app.logged('different results for one state')).toMatchObject([{ level: 'warn' }]);
    expect(app.logged('copy')).toHaveLength(1);
  });

  test.each([1, 1_000])('in units of %i ms lets a changed apply be deployed', async (unitMs) => {
    const app = await service(timed(unitMs));
    const next = { ...timed(unitMs), convert: SHOUTING.convert };
    await app.deploy(next, app.roles().slice(1));
    await app.submit('bob');
    expect(await app.readAll()).toEqual(['ann,bob']);
  });
});
