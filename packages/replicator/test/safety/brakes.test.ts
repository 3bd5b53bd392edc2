import { expect, test } from 'vitest';
import { outcomeOf, pass } from '../../../../test/support/steps.js';
import type { PacingReplicator, WriteOperation } from '../../src/index.js';
import { RunningFederation } from './running-federation.js';

const items = (count: number, bytes: number): WriteOperation[] =>
  Array.from({ length: count }, (_, at) => ({
    type: 'set',
    key: `k${at}`,
    kind: 0,
    value: new Uint8Array(bytes),
  }));

test.each([
  ['1,000 items', items(999, 1), 1],
  ['1 MiB', items(1, 1_048_000), 600],
])('writes are delayed only while a majority lacks %s', async (_, near, lastBytes) => {
  const federation = await RunningFederation.start();
  const { clock, dc1 } = federation;
  const replicator = dc1.replicator as PacingReplicator;
  federation.isLost = ({ type }) => type === 'pull';
  await replicator.write(near);
  await pass(clock, 20);
  expect(replicator.writeDelay()).toBeUndefined();

  await replicator.write([{ type: 'set', key: 'last', kind: 0, value: new Uint8Array(lastBytes) }]);
  await pass(clock, 20);
  const delay = outcomeOf(replicator.writeDelay()?.then(() => 'over') ?? expect.fail('no delay'));
  await pass(clock, 999);
  expect(delay.value).toBeUndefined();
  await pass(clock, 1);
  expect(delay.value).toBe('over');

  federation.isLost = () => false;
  await federation.until(() => replicator.writeDelay() === undefined);
});

test('one voter that lags neither delays nor stops writes', async () => {
  const federation = await RunningFederation.start();
  const { clock, dc1 } = federation;
  federation.isLost = ({ from, type }) => from === 'dc2' && type === 'pull';
  await dc1.replicator.write(items(1_000, 1));
  await pass(clock, 6_000);
  expect((dc1.replicator as PacingReplicator).writeDelay()).toBeUndefined();
  await dc1.write('a');
});

test('writes go on while a majority lags for under 5 s, and resume when it has caught up', async () => {
  const federation = await RunningFederation.start();
  const { clock, dc1 } = federation;
  federation.isLost = ({ type }) => type === 'pull';
  await dc1.write('a');
  await pass(clock, 4_900);
  await dc1.write('b');
  await pass(clock, 200);
  await expect(dc1.write('c')).rejects.toMatchObject({ refusal: 'majority-behind' });
  federation.isLost = () => false;
  const write = { type: 'write', claim: undefined, id: undefined, operations: [] } as const;
  await federation.until(() => dc1.replicator.refusalOf(write) === undefined);
  await dc1.write('c');
});
