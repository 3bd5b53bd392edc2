import { expect, test } from 'vitest';
import { checkedStoreOptions } from '../../src/store/check-store-options.js';
import { simulatedStore } from './simulated-store.js';
import { holdAtVersion1 } from './version-1.js';

const logged = (sim, text) => sim.log.filter(({ message }) => message.includes(text));

test.each([1, '1', 3])('the option version: %j is refused', (version) => {
  expect(() => checkedStoreOptions({ role: 'copy', version })).toThrow('2 or left out');
  expect(() => checkedStoreOptions({ role: 'copy', version: '2' })).not.toThrow();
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
