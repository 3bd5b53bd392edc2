import { test } from 'vitest';
import { fleetOfThisFile } from './fleet.js';

const fleet = await fleetOfThisFile(128);

test('the machines of a backup keep no agent from a cluster in which none enrols', async () => {
  await fleet.init('-datacenter=dc1');
  const former = [await fleet.server(), await fleet.start('web', 2)];
  await fleet.hasNode('web', 2);
  const backup = (await fleet.http('GET /v1/snapshot')).bytes;
  for (const { agent } of former) await agent.stop();

  const plain = { security_file: undefined };
  await fleet.server('server-1', 1, plain);
  await fleet.hasNode('server-1', 1, ['consul']);
  await fleet.call('PUT /v1/snapshot', { body: backup });
  await fleet.start('web', 3, plain);
  await fleet.hasNode('web', 3);
});
