import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import Database from 'libsql';
import { expect, onTestFinished, test } from 'vitest';
import { silentLogger, sqliteMachine, startCluster } from '../src/index.js';
import { simulatedCluster } from './simulated-cluster.js';

/** Enough commands for a snapshot, and for the log to drop its beginning. */
const MANY = 20_000;

/** A list in a database that outlives its process, and may lose its newest transactions. */
function listOnDisk() {
  let commits = [{ items: [] as string[], records: new Map<string, string>() }];
  const now = () => commits.at(-1) ?? expect.fail('no state');
  const machine = {
    isFull: false,
    applyCount: 0,
    restoreCount: 0,
    items: () => now().items,
    forget(count: number) {
      commits = commits.slice(0, Math.max(1, commits.length - count));
    },
    open() {},
    close() {},
    isFault: (error: unknown) => (error as Error).message === 'disk full',
    apply({ add }: { add: string }) {
      if (machine.isFull) throw new Error('disk full');
      if (add === 'bad') throw new Error('refused');
      machine.applyCount += 1;
      return now().items.push(add) - 1;
    },
    transaction(work: () => void) {
      commits = [
        ...commits.slice(-5),
        { items: [...now().items], records: new Map(now().records) },
      ];
      try {
        work();
      } catch (error) {
        commits.pop();
        throw error;
      }
    },
    records: {
      entries: () => now().records,
      set: (key: string, value: string) => now().records.set(key, value),
      delete: (key: string) => now().records.delete(key),
    },
    snapshot: () => ({ data: [Buffer.from(JSON.stringify([now().items, [...now().records]]))] }),
    async restore(data: AsyncIterable<Uint8Array>) {
      const chunks = [];
      for await (const chunk of data) chunks.push(chunk);
      const [items, records] = JSON.parse(String(Buffer.concat(chunks)));
      commits = [{ items, records: new Map(records) }];
      machine.restoreCount += 1;
    },
  };
  return machine;
}

async function simulate(seed = 1) {
  const sim = simulatedCluster({ seed, isStarted: false });
  const machines = new Map<string, ReturnType<typeof listOnDisk>>();
  const diskOf = (name: string) => machines.get(name) ?? expect.fail(`no node ${name}`);
  const add = (name: string) => {
    machines.set(name, listOnDisk());
    sim.options.replicate[name] = { machine: diskOf(name) };
    sim.add(name);
  };
  for (const name of sim.names) add(name);
  await sim.settle();
  const submit = (name: string, item: string, id?: string) =>
    sim.at(name).group.submit({ add: item }, { id });
  const itemsAt = (name: string) => sim.run(() => sim.at(name).group.read(diskOf(name).items));
  const followers = (): string[] => sim.followers().map(({ name }) => name);
  return { sim, diskOf, add, submit, itemsAt, followers };
}

test.each([0, 2])(
  'a restart applies only the commands that the disk lacks, here %i',
  async (lostCount) => {
    const { sim, diskOf, submit, itemsAt } = await simulate();
    const items = ['a', 'b', 'c', 'd'];
    for (const item of items) {
      await sim.run(() => submit('n1', item, item));
      // Each command gets a transaction of its own on every member.
      for (const name of sim.names) await itemsAt(name);
    }
    for (const name of sim.names) {
      sim.world.crash(name);
      diskOf(name).forget(lostCount);
      sim.world.restart(name);
    }
    await sim.settle();
    for (const name of sim.names) {
      expect(await sim.run(() => submit(name, 'd', 'd'))).toBe(3);
      expect(await itemsAt(name)).toEqual(items);
      expect(diskOf(name).applyCount).toBe(4 + lostCount);
    }
  },
);

test.each([1, 2, 3, 4, 5])('open commands run once across power cuts, seed %i', async (seed) => {
  const { sim, diskOf, submit, itemsAt, followers } = await simulate(seed);
  const [sender = ''] = followers();
  const items = Array.from({ length: 100 }, (_, at) => `${at}`);
  const answers = (async () => {
    for (const item of items) expect(await submit(sender, item)).toBe(Number(item));
  })();
  for (const [at, name] of sim.names.filter((other) => other !== sender).entries()) {
    await sim.world.runUntilAsync(() => diskOf(name).items().length > 30 * at + seed, 60_000);
    sim.world.crash(name);
    diskOf(name).forget(seed % 3);
    sim.world.restart(name);
  }
  await sim.run(() => answers);
  await sim.settle();
  for (const name of sim.names) expect(await itemsAt(name)).toEqual(items);
});

test('a fault stops one copy until its restart, and another error is an answer', async () => {
  const { sim, diskOf, submit, itemsAt, followers } = await simulate();
  const [name = '', other = ''] = followers();
  const refused = await sim.run(() => submit(name, 'bad').catch((error: unknown) => error));
  expect(refused).toMatchObject({ code: 'REMOTE', remote: { message: 'refused' } });
  diskOf(name).isFull = true;
  expect(await sim.run(() => submit(other, 'a'))).toBe(0);
  await sim.until(() => sim.at(name).cluster.status().problem?.includes('disk full'));
  diskOf(name).isFull = false;
  sim.world.crash(name);
  sim.world.restart(name);
  await sim.settle();
  expect(await itemsAt(name)).toEqual(['a']);
});

test('an installed snapshot brings the ids, and is not restored again at a restart', async () => {
  const { sim, diskOf, add, submit, itemsAt } = await simulate();
  await sim.run(() => submit('n1', 'a', 'first'));
  await sim.run(() => Promise.all(Array.from({ length: MANY }, () => submit('n2', 'b'))));
  await sim.sleep(5_000);
  add('n4');
  await sim.settle();
  sim.world.crash('n4');
  sim.world.restart('n4');
  await sim.settle();
  expect(await sim.run(() => submit('n4', 'a', 'first'))).toBe(0);
  expect(await itemsAt('n4')).toHaveLength(MANY + 1);
  expect(diskOf('n4').restoreCount).toBe(1);
});

test('SQLite runs an id once, across an installed snapshot and a restart of all', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'cluster-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  async function start(name: string, peers?: string) {
    const options = { name: 'sqlite', secret: 's'.repeat(32), port: 0, logger: silentLogger };
    const cluster = await startCluster({ ...options, peers });
    onTestFinished(() => cluster.close());
    const machine = sqliteMachine({
      open: (path) => new Database(path),
      schema: 'CREATE TABLE IF NOT EXISTS items (at INTEGER)',
      apply(database, _, { index }) {
        database.exec(`INSERT INTO items VALUES (${index})`);
        return index;
      },
    });
    const group = await cluster.replicate({ directory: join(folder, name), expect: 1, machine });
    const count = () =>
      group.read(() => machine.database.prepare('SELECT at FROM items').all().length);
    return { cluster, group, count };
  }
  const a = await start('a');
  const first = await a.group.submit('add', { id: 'first' });
  for (let at = 0; at < MANY; at += 1000)
    await Promise.all(Array.from({ length: 1000 }, () => a.group.submit('add')));
  await expect.poll(() => a.group.status().raft?.snapshotIndex).toBeGreaterThan(MANY / 2);
  const b = await start('b', a.cluster.name);
  expect(await b.group.submit('add', { id: 'first' })).toBe(first);
  expect(await b.count()).toBe(MANY + 1);
  expect(readdirSync(join(folder, 'b'))).toContain('state-2.sqlite');

  await b.cluster.close();
  await a.cluster.close();
  const again = await start('a');
  for (const { group, count } of [again, await start('b', again.cluster.name)]) {
    expect(await group.submit('add', { id: 'first' })).toBe(first);
    expect(await count()).toBe(MANY + 1);
  }
});
