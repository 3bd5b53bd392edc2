import { expect, onTestFinished, test, vi } from 'vitest';
import { Replica } from '../../src/node/group/replica.js';
import { checkedStoreOptions } from '../../src/store/check-store-options.js';
import { simulatedStore } from './simulated-store.js';
import { holdAtVersion1 } from './version-1.js';

const logged = (sim, text) => sim.log.filter(({ message }) => message.includes(text));

async function restart(sim, name) {
  await sim.close(name);
  sim.world.restart(name);
  await sim.untilStoreWorks();
  return sim.at(name).store;
}

test.each([1, '1', 3])('the option version: %j is refused', (version) => {
  expect(() => checkedStoreOptions({ role: 'copy', version })).toThrow('2 or left out');
  expect(() => checkedStoreOptions({ role: 'copy', version: '2' })).not.toThrow();
});

test('a member of release 0.10 with version: 1 holds back the others, until it is replaced', async () => {
  const viewOf = Object.getOwnPropertyDescriptor(Replica.prototype, 'view').get;
  const pins = vi.spyOn(Replica.prototype, 'view', 'get').mockImplementation(function () {
    const view = viewOf.call(this);
    const pinned = ([id, one]) => [id, { ...one, pinsVersion: true }];
    return view && { ...view, servers: new Map([...view.servers].map(pinned)) };
  });
  onTestFinished(() => pins.mockRestore());
  const sim = await simulatedStore({ count: 2, options: { expect: 2 } });
  const { store } = sim.at('n2');
  const reason = `the option version: 1: ${sim.at('n1').cluster.name}`;
  expect(await sim.failure(() => store.queue('q').run(0))).toMatchObject({
    code: 'INVALID_CONFIG',
    message: expect.stringMatching(`\\(run\\).* needs version 2.*${reason}`),
  });
  await sim.run(() => store.map('cache', { bytesMax: 1_024 }).set('k', 1));
  await sim.sleep(2_000);
  expect(store.status().version).toBe(1);
  expect(logged(sim, reason)).toMatchObject([{ node: 'n2', level: 'warn' }]);
  pins.mockRestore();
  await restart(sim, 'n1');
  await sim.until(() => store.status().version === 2);
});

test('a move waits until the jobs fit, and is logged', async () => {
  const release = holdAtVersion1();
  const options = { expect: 1, bytesMax: 65_536 };
  const sim = await simulatedStore({ count: 1, options });
  const ids = Array.from({ length: 100 }, (_, at) => `job-${at}`);
  const queue = () => sim.at('n1').store.queue('q');
  await sim.run(() => Promise.all(ids.map((id) => queue().add(0, { id }))));
  await sim.close('n1');
  release();
  sim.world.restart('n1');
  await sim.untilStoreWorks();
  const { store } = sim.at('n1');
  expect(await sim.failure(() => queue().status())).toMatchObject({ code: 'STORE_FULL' });
  expect(store.status().version).toBe(1);
  expect(logged(sim, 'has version 1').at(-1).message).toContain('its bytesMax of 65536');
  await sim.run(() => Promise.all(ids.slice(50).map((id) => queue().remove(id))));
  await sim.sleep(1_000);
  expect(store.status().version).toBe(2);
  expect(logged(sim, 'has moved').map(({ message }) => message)).toEqual([
    'the store has moved to version 2',
  ]);
});
