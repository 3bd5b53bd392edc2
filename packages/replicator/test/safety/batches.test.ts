import { expect, test } from 'vitest';
import { outcomeOf } from '../../../../test/support/steps.js';
import type { Version } from '../../src/core/index.js';
import { SlowNetwork } from '../node/slow-network.js';

const ONE_WAY_MS = 10;
/** The members are sorted by name, so these are the first two secondaries. */
const FIRST_TWO = ['dc10', 'dc11'];

/** A primary, dc1, whose last write was a lone one, 50 ms ago. Keys that begin with `!` cannot wait. */
async function afterOneWrite(count = 11, more: Partial<SlowNetwork> = {}) {
  const network = await SlowNetwork.start(count, {
    oneWayMs: ONE_WAY_MS,
    settleMs: 1_000,
    options: { config: { pullIntervalMs: 0 }, mayBatch: (key) => !key.startsWith('!') },
    ...more,
  });
  const primary = network.at('dc1');
  const secondaries = [...network.sites.keys()].slice(1).sort();
  const holders = (key: string) => secondaries.filter((name) => network.storeOf(name).get(key));
  const set = (key: string, length = 1): Promise<Version> =>
    primary.write([{ type: 'set', key, kind: 0, value: new Uint8Array(length) }]);
  /** Returns the secondaries that have the key 50 ms later. */
  const write = async (key: string, length?: number) => {
    await set(key, length);
    await network.pass(50);
    return holders(key);
  };
  expect(await write('lone')).toEqual(secondaries);
  return { network, primary, secondaries, holders, set, write };
}

test('steady writes reach two secondaries at once, and the others within 500 ms', async () => {
  const { network, primary, secondaries, holders, write } = await afterOneWrite();
  const { revision } = network.storeOf('dc5').state;
  for (let key = 1; key <= 30; key += 1) {
    expect(await write(`${key}`)).toEqual(FIRST_TWO);
    if (key > 10) expect(holders(`${key - 10}`)).toEqual(secondaries);
  }
  expect(network.storeOf('dc5').state.revision - revision).toBeLessThanOrEqual(4);
  const lags = [...primary.status().followers, network.at('dc5').status()];
  expect(Math.max(...lags.map(({ lagMs }) => lagMs ?? Infinity))).toBeLessThan(1_100);
});

test('the last batch needs no further write, and a write after a pause does not wait', async () => {
  const { network, secondaries, holders, write } = await afterOneWrite();
  await write('last');
  await network.pass(400 + ONE_WAY_MS);
  expect(holders('last')).toEqual(secondaries);
  await network.pass(40);
  expect(await write('next')).toEqual(secondaries);
});

test.each([
  ['nine secondaries', 10, {}],
  ['a host without mayBatch', 11, { options: { config: { pullIntervalMs: 0 } } }],
])('nothing is batched with %s', async (_, count, more) => {
  const { secondaries, write } = await afterOneWrite(count, more);
  expect(await write('a')).toEqual(secondaries);
});

test('an urgent key or a large value is sent at once, with the writes before it', async () => {
  const { secondaries, holders, write } = await afterOneWrite();
  await write('a');
  expect([await write('!b'), holders('a')]).toEqual([secondaries, secondaries]);
  expect(await write('c', 1_000)).toEqual(FIRST_TWO);
  await write('d', 262_000);
  await write('e');
  await write('f');
  await write('g');
  expect(holders('d')).toEqual(secondaries);
});

test('a durable write does not wait for the batch', async () => {
  const { network, primary, set } = await afterOneWrite();
  const durable = outcomeOf(primary.whenDurable(await set('a'), 1_000));
  await network.pass(2 * ONE_WAY_MS);
  expect(durable.value).toBe(true);
});

test('sendBatch reaches one secondary, even between two of its pulls, or all', async () => {
  const { network, primary, secondaries, holders, set, write } = await afterOneWrite();
  for (const key of ['a', 'b']) {
    await set(key);
    primary.sendBatch('dc5');
    await network.pass(ONE_WAY_MS);
  }
  await network.pass(2 * ONE_WAY_MS);
  expect(holders('b')).toEqual([...FIRST_TWO, 'dc5']);
  expect(await write('c')).toEqual(FIRST_TWO);
  primary.sendBatch();
  await network.pass(ONE_WAY_MS);
  expect(holders('c')).toEqual(secondaries);
});

test('another secondary takes the place of a silent one, until that returns', async () => {
  const { network, holders, write } = await afterOneWrite();
  network.isLost = (from, to) => from === 'dc10' || to === 'dc10';
  expect(await write('a')).toEqual(['dc11']);
  await network.pass(150 + ONE_WAY_MS);
  expect([holders('a'), await write('b')]).toEqual([
    ['dc11', 'dc2'],
    ['dc11', 'dc2'],
  ]);
  network.isLost = () => false;
  await network.pass(3_000);
  await write('lone again');
  expect(await write('c')).toEqual(FIRST_TWO);
});

test('a secondary that pulls, but stays behind, is none of the two', async () => {
  const { network, write } = await afterOneWrite();
  const store = network.storeOf('dc10');
  const refused = { refusal: 'outdated', reply: undefined, version: undefined } as const;
  store.commit = async () => ({ ...refused, setAside: [] });
  await write('!a');
  await write('b');
  expect(await write('c')).toEqual(['dc11', 'dc2']);
});

test('a planned switch does not wait for the batch', async () => {
  const { network, primary, secondaries, holders, write } = await afterOneWrite();
  await write('a');
  await primary.propose({ type: 'freeze', to: 'dc5', token: '0123456789abcdef', epoch: 1 });
  await network.pass(ONE_WAY_MS);
  expect(holders('a')).toEqual(secondaries);
});

test('voters are not batched, and do not count among the two', async () => {
  const voters = ['dc1', 'dc10', 'dc7'];
  const { primary, write } = await afterOneWrite(11, { voters, settleMs: 7_000 });
  expect(primary.status().election?.voters).toHaveLength(3);
  expect(await write('a')).toEqual(['dc10', 'dc11', 'dc2', 'dc7']);
});
