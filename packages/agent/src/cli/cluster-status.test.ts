import { expect, test } from 'vitest';
import { FakeHost } from './testing/fake-host.js';

test('cluster status gives the reason why a datacenter does not answer', async () => {
  const answer = { status: 500, text: 'No cluster leader' };
  const host = new FakeHost({
    'GET /v1/operator/autopilot/health': answer,
    'GET /v1/operator/federation': answer,
  });
  const { code, stdout } = await host.run('cluster', 'status', '-format=json');
  expect(code).toBe(1);
  expect(JSON.parse(stdout)).toMatchObject([
    { Federation: 'Unexpected response code: 500 (No cluster leader)' },
  ]);
});

test('cluster status shows warnings of the servers below the table', async () => {
  const answers = {
    'GET /v1/operator/autopilot/health': {
      Healthy: true,
      FailureTolerance: 0,
      Servers: [],
      Warnings: ['elected 7 times'],
    },
    'GET /v1/operator/federation': { Datacenter: 'dc1' },
  };
  const pretty = await new FakeHost(answers).run('cluster', 'status');
  expect(pretty.stdout).toMatch(/\nWarning: dc1: elected 7 times\n$/);
  const json = await new FakeHost(answers).run('cluster', 'status', '-format=json');
  const status = { Datacenter: 'dc1', Warnings: ['elected 7 times'] };
  expect(JSON.parse(json.stdout)).toMatchObject([status]);
});
