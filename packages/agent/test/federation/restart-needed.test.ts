import { expect, test } from 'vitest';
import { start, stopAgentsAfterEach } from './agents.js';

stopAgentsAfterEach();

test('a restart stays needed through the reload that follows the renewal of a certificate', async () => {
  const { agent, log } = await start();
  const former = { ...agent.config };
  const ended = /condition has ended.*restart-needed/;
  await agent.reload({ ...former, settings: { ...former.settings, datacenter: 'other' } });
  expect(log()).toContain('restart-needed');
  await agent.reload(agent.config);
  expect(log()).not.toMatch(ended);
  await agent.reload(former);
  expect(log()).toMatch(ended);
});
