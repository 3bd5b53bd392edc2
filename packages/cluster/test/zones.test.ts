import { expect, test } from 'vitest';
import { operatorOf } from './cli/run-command.js';
import { inZones, placedStore } from './placed-store.js';

test('votes spread over the zones, and a broken link moves the leader and lowers the claim', async () => {
  const sim = await placedStore(inZones('aab'));
  const { run } = await operatorOf(sim);
  const status = () => sim.run(() => run(['status']));
  await sim.until(() => sim.stores()[0].status().placementWarnings.length > 0);
  expect(await status()).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/survives +the loss of a member.*Zone.*zone a holds a majority/s),
  });
  sim.options.cluster.n4 = { zone: 'c' };
  sim.add('n4');
  await sim.untilSurvives('zone');
  expect(sim.at('n1').gauges['cluster.store.survives']).toBe(2);

  await sim.run(() => sim.at('n1').store.map('m').set('k', 1));
  sim.world.partition([[sim.storeLeader().name], ['n4']]);
  expect(await sim.run(() => sim.at('n4').store.map('m').get('k'))).toBe(1);
  await sim.untilSurvives('nothing');
});
