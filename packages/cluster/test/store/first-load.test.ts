import { promisify } from 'node:util';
import { systemClock } from '@konsul/runtime';
import { expect, onTestFinished, test, vi } from 'vitest';
import { sessionStore } from '../../src/session/index.js';
import { FirstLoad } from '../../src/store/first-load.js';
import { simulatedStore } from './simulated-store.js';

function peekOf(store) {
  try {
    return store.map('bans').peek('eve');
  } catch ({ code }) {
    return code;
  }
}

/** Each process notes the result of a `peek` directly after `openStore`, and how long that call took. */
function open(settings = {}) {
  return simulatedStore({
    storeOf(process) {
      process.openedAtMs = process.node.clock.nowMs();
      return process.name === 'copy'
        ? { role: 'copy', directory: undefined, expect: undefined }
        : {};
    },
    onStore(process) {
      const waitedMs = process.node.clock.nowMs() - process.openedAtMs;
      process.first = { found: peekOf(process.store), waitedMs };
    },
    ...settings,
  });
}

async function withBan() {
  const sim = await open();
  await sim.run(() => sim.stores()[0].map('bans').set('eve', true));
  await sim.sleep(1_000);
  return sim;
}

async function firstOf(sim, name) {
  await sim.until(() => sim.at(name)?.first !== undefined);
  return sim.at(name).first;
}

test('peek directly after openStore sees a stored key', async () => {
  const sim = await withBan();
  sim.world.crash('n1');
  await sim.sleep(2_000);
  sim.world.restart('n1');
  sim.add('spare');
  sim.add('copy');
  await sim.sleep(1);
  for (const name of ['n1', 'spare', 'copy']) expect((await firstOf(sim, name)).found).toBe(true);
});

test('a copy that reaches no member throws until it has the data', async () => {
  const sim = await withBan();
  sim.add('copy');
  const heal = sim.world.partition([['copy'], ['n1', 'n2', 'n3']]);
  expect((await firstOf(sim, 'copy')).found).toBe('UNREACHABLE');
  heal();
  await sim.until(() => peekOf(sim.at('copy').store) !== 'UNREACHABLE');
  await sim.untilStoreWorks();
  expect(peekOf(sim.at('copy').store)).toBe(true);
});

test('a member that knows of the store, and cannot load it, throws', async () => {
  const sim = await withBan();
  for (const name of ['n1', 'n2']) sim.world.crash(name);
  await sim.sleep(5_000);
  sim.add('spare');
  expect((await firstOf(sim, 'spare')).found).toBe('UNREACHABLE');
});

test("a voter that is cut off serves its disk's data", async () => {
  const sim = await withBan();
  await sim.close('n1');
  sim.world.partition([['n1'], ['n2', 'n3']]);
  sim.world.restart('n1');
  await sim.sleep(1);
  expect((await firstOf(sim, 'n1')).found).toBe(true);
  expect(sim.at('n1').store.status().isReady).toBe(false);
});

test('founders do not wait for each other, and their peek never throws', async () => {
  const sim = await open({ isFounded: false });
  const found = new Set();
  while (!sim.running().every(({ store }) => store?.status().isReady) || found.size === 0) {
    await sim.sleep(1);
    for (const store of sim.stores()) if (store !== undefined) found.add(peekOf(store));
  }
  expect([...found]).toEqual([undefined]);
  for (const { first } of sim.running()) expect(first.waitedMs).toBeLessThan(1_000);
});

test('close ends the wait of openStore', async () => {
  const sim = await withBan();
  sim.world.crash('n1');
  sim.world.partition([['n1'], ['n2', 'n3']]);
  sim.world.restart('n1');
  await sim.sleep(1);
  await sim.until(() => sim.at('n1').openedAtMs !== undefined);
  await sim.sleep(500);
  await sim.run(() => sim.at('n1').cluster.close());
  expect(sim.at('n1').first.waitedMs).toBeLessThan(1_000);
});

test('a session is saved once its member has loaded the store', async () => {
  const wallClock = vi.spyOn(systemClock, 'wallMs').mockReturnValue(0);
  onTestFinished(() => wallClock.mockRestore());
  const sim = await withBan();
  sim.add('copy');
  const heal = sim.world.partition([['copy'], ['n1', 'n2', 'n3']]);
  expect((await firstOf(sim, 'copy')).found).toBe('UNREACHABLE');
  const saving = promisify(sessionStore(sim.at('copy').store).set)('id', { cookie: {} });
  heal();
  await sim.run(() => saving);
  expect(await sim.run(() => sim.stores()[0].map('sessions').list())).toHaveLength(1);
});

test('a replica that has dropped its data throws until it has caught up, also with an empty store', () => {
  const local = { state: { revision: 7 }, hasCaughtUp: false, onChange: vi.fn() };
  const readiness = { isFounded: true, hasSeenFounding: true };
  const firstLoad = new FirstLoad({ local, readiness, isCopy: true, problem: () => undefined });
  const [[noteChange]] = local.onChange.mock.calls;
  noteChange();
  local.state.revision = 0;
  noteChange();
  expect(() => firstLoad.check()).toThrow('peek has no data yet');
  local.hasCaughtUp = true;
  expect(() => firstLoad.check()).not.toThrow();
});
