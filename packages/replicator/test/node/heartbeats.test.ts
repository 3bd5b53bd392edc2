import { expect, test } from 'vitest';
import { MemoryStore } from '../../src/index.js';
import { SlowNetwork, sizeOf } from './slow-network.js';

type Ends = { readonly from: string; readonly to: string };
const touches =
  (name: string) =>
  ({ from, to }: Ends) =>
    from === name || to === name;
const bypassesPrimary = (ends: Ends) => !touches('dc1')(ends);

test('the idle bytes of a secondary do not depend on the number of members', async () => {
  const idleBytes = async (count: number) => {
    const network = await SlowNetwork.start(count);
    const sent = await network.pass(21_000);
    expect(network.at('dc2').status()).toMatchObject({ silent: [], connectedCount: count - 1 });
    return sizeOf(sent.filter(touches('dc2')));
  };
  const few = await idleBytes(3);
  expect(await idleBytes(12)).toBeLessThan(few + 20);
});

test('a write causes no heartbeats between secondaries', async () => {
  const network = await SlowNetwork.start(3);
  await network.at('dc1').write([{ type: 'set', key: 'a', kind: 0, value: new Uint8Array(1) }]);
  expect((await network.pass(3_000)).filter(bypassesPrimary)).toEqual([]);
});

test.each(['dc1', 'dc3'])(
  'the loss of %s shows after four heartbeats, and no other',
  async (lost) => {
    const network = await SlowNetwork.start(10);
    network.isLost = (from, to) => touches(lost)({ from, to });
    for (let passedMs = 501; passedMs <= 7_000; passedMs += 501) {
      await network.pass(501);
      const { silent } = network.at('dc2').status();
      expect(passedMs < 4_000 ? [[], [lost]] : [[lost]]).toContainEqual(silent);
    }
    network.isLost = () => false;
    await network.pass(3_000);
    expect((await network.pass(2_000)).filter(bypassesPrimary)).toEqual([]);
    expect(network.at('dc2').status().silent).toEqual([]);
  },
);

test.each(['dc1', 'dc3'])('a bare core at %s hears every member each second', async (bare) => {
  const network = await SlowNetwork.start(4, { bare: new Set([bare]) });
  const beats = (await network.pass(5_000)).filter(
    ({ from, to, bytes }) => from === 'dc2' && to === bare && Buffer.from(bytes).includes('dc4'),
  );
  expect(beats).toHaveLength(5);
});

test('a second primary becomes known through a secondary that reaches both', async () => {
  const network = await SlowNetwork.start(4);
  network.isLost = (from, to) => ['dc1', 'dc2'].includes(from) !== ['dc1', 'dc2'].includes(to);
  for (const without of ['nobody', 'silent'] as const) {
    await network.at('dc4').propose({ type: 'promote', epoch: 1, without });
    await network.pass(3_000);
  }
  const isSplit = network.isLost;
  network.isLost = (from, to) => isSplit(from, to) && [from, to].sort().join() !== 'dc2,dc3';
  await network.pass(1_200);
  expect(network.storeOf('dc1').state.record?.primary).toBe('dc4');
});

test.each(['dc1', 'dc3'])('%s returns with all members after losing its data', async (name) => {
  const network = await SlowNetwork.start(4);
  network.run(name, new MemoryStore(name));
  await network.pass(1_500);
  expect(network.storeOf(name).state.record?.members).toEqual(['dc1', 'dc2', 'dc3', 'dc4']);
});

test('a secondary that is cut off misses all members after four heartbeats', async () => {
  const network = await SlowNetwork.start(10);
  network.isLost = (from, to) => touches('dc2')({ from, to });
  await network.pass(4_001);
  expect(network.at('dc2').status().connectedCount).toBe(0);
});

test.each([
  { hub: undefined, messageCount: 4 },
  { hub: 'dc4', messageCount: 2 },
])(
  'without the primary, only relayed members take turns: hub $hub',
  async ({ hub, messageCount }) => {
    const network = await SlowNetwork.start(10, { hub });
    network.isLost = (from, to) => touches('dc1')({ from, to });
    await network.pass(5_000);
    const sent = await network.pass(2_000);
    expect(sent.filter(({ from, to }) => from === 'dc2' && to === 'dc3')).toHaveLength(
      messageCount,
    );
    expect(network.at('dc2').status().silent).toEqual(['dc1']);
  },
);
