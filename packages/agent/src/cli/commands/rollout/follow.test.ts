import { expect, test } from 'vitest';
import { FakeHost } from '../../testing/fake-host.js';

test('-wait says that a halted rollout needs no undo', async () => {
  const rollout = { ID: 'r', State: 'halted', Reason: '', Wave: 1, Waves: [] };
  const host = new FakeHost({ 'GET /v1/rollouts': [rollout], 'GET /v1/rollout/r': rollout });
  const { code, stdout } = await host.run('rollout', 'show', '-wait', 'r');
  expect(code).toBe(1);
  expect(stdout).toContain('rolled back automatically. Do not run "konsul global undo"');
});
