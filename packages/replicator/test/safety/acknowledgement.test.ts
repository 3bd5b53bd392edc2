import { expect, test } from 'vitest';
import { finish, pass } from '../../../../test/support/steps.js';
import { RunningFederation } from './running-federation.js';

test.each([
  ['durable', 'UNREACHABLE'],
  ['primary', 'acknowledged'],
] as const)('with %s, a write that a failover sets aside ends as %s', async (choice, outcome) => {
  const federation = await RunningFederation.start(choice);
  const { clock, dc1, dc2 } = federation;
  federation.isolate('dc1');
  const writing = dc1.write('lost').then(
    () => 'acknowledged',
    (error) => error.code,
  );
  await federation.until(() => dc2.isServing);
  federation.isLost = () => false;
  await pass(clock, 20_000);
  expect(await writing).toBe(outcome);
  expect(dc1.setAside.map(({ item }) => item.key)).toEqual(['lost']);
});

test('a durable write outlasts a primary that is cut off at its answer', async () => {
  const federation = await RunningFederation.start('durable');
  const { clock, dc1, dc2 } = federation;
  await finish(
    clock,
    dc1.write('kept').then(() => federation.isolate('dc1')),
  );
  await federation.until(() => dc2.isServing);
  expect(dc2.get('kept')).toBeDefined();
});
