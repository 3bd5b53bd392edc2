// Tests how the pages of an agent in dc1 show a rollout. The rollout starts in dc3, which is the
// primary of a federation with dc2.
import assert from 'node:assert/strict';
import { eventually } from '../../support/processes/agent-process.mjs';
import { checkView } from './page-steps.mjs';

function start(primary, Description, value) {
  const Changes = [{ Key: 'global/app', Value: Buffer.from(value).toString('base64') }];
  const rollout = { Description, Changes, Waves: [['dc2'], ['*']], Hold: '1h' };
  return eventually('the rollout starts', () => primary.put('/v1/rollout', rollout));
}

/** One rollout is paused, continued and aborted. Another one is halted by a check, and the page says why. */
export async function steerRollouts(visitor, { far: [canary, primary] }) {
  const Check = { Name: 'Orders', TTL: '1h', Status: 'passing' };
  await canary.put('/v1/agent/service/register', { Name: 'shop', Check });
  await eventually('dc2 is a member of the federation', async () => {
    assert.equal((await canary.get('/v1/operator/federation')).State, 'level');
  });
  await primary.put('/v1/kv/global/app', 'pool = 20');
  await visitor.visit('dc3');

  await start(primary, 'Larger pool', 'pool = 40');
  await visitor.follow('Rollout “Larger pool” is open');
  await visitor.sees('dc2 has been healthy for');
  await visitor.sees('pool = 40');
  await visitor.takePicture('rollout-open');
  await visitor.press('Pause');
  await visitor.press('Continue');
  await visitor.sees('This rollout is open at wave 1 of 2.');
  await visitor.confirm('Abort');
  await visitor.sees('An operator rolled it back');

  const { ID } = JSON.parse(await start(primary, 'No pool', 'pool = 0'));
  await visitor.turnTo(`rollouts/${ID}`);
  await visitor.sees('dc2 has been healthy for');
  await canary.put('/v1/agent/check/update/service:shop', {
    Status: 'critical',
    Output: 'no connections',
  });
  await visitor.page.locator('.explanation').getByText('no connections').waitFor();
  await visitor.takePicture('rollout-halted');
  for (const view of [`rollouts/${ID}`, 'rollouts']) await checkView(visitor, view);
  await visitor.turnTo('now');
  await visitor.sees('Rollout “No pool” is halted at wave 1 of 2');
  await visitor.visit('dc1');
}
