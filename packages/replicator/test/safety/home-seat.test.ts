import { expect, test } from 'vitest';
import { finish, pass } from '../../../../test/support/steps.js';
import { Datacenter, RunningFederation } from './running-federation.js';

test('a home that has lost its data gets its vote back, although an eighth datacenter waits for one', async () => {
  const federation = await RunningFederation.start();
  const { clock, dc1, dc2 } = federation;
  const join = async (name: string, primary: string): Promise<void> =>
    void (await finish(clock, federation.run(new Datacenter(name)).join(primary)));
  for (const name of ['dc4', 'dc5', 'dc6', 'dc7']) await join(name, 'dc1');
  await federation.until(() => dc2.voters.length === 7);
  await join('dc8', 'dc1');

  dc1.replicator.stop();
  federation.isolate('dc1');
  await federation.until(() => dc2.state.record?.primary !== 'dc1');
  const replicator = federation.run(new Datacenter('dc1'));
  federation.isLost = ({ from, type }) => from === 'dc1' && type === 'pull';
  await finish(clock, replicator.join(dc2.state.record?.primary ?? ''));
  await federation.until(() => !dc2.voters.includes('dc1'));
  // A silent learner is removed, so the seat is free while the home restarts.
  federation.isolate('dc1');
  await pass(clock, 8_000);
  federation.isLost = () => false;
  await federation.until(() => dc2.voters.length === 7);
  expect(dc2.voters).toContain('dc1');
});
