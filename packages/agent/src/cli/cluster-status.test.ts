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

test.each([
  [{ Federation: 'f' }, 'in the same federation; if this lasts, run "konsul cluster reconcile"'],
  [{ Federation: 'g' }, 'in another federation; "konsul datacenter list" shows how to unite them'],
  [{ Federation: 'f', State: 'closed' }, undefined],
  [{ Federation: 'f', Role: 'secondary', State: 'level' }, undefined],
])('cluster status remarks on a second open primary: %j', async (second, remark) => {
  const health = { Healthy: true, FailureTolerance: 0, Servers: [] };
  const first = { Datacenter: 'dc1', Federation: 'f', Role: 'primary', State: 'open' };
  const { code, stdout } = await new FakeHost({
    'GET /v1/catalog/datacenters': ['dc1', 'dc2'],
    'GET /v1/operator/autopilot/health?dc=dc1&overview=true': health,
    'GET /v1/operator/autopilot/health?dc=dc2&overview=true': health,
    'GET /v1/operator/federation?dc=dc1&overview=true': first,
    'GET /v1/operator/federation?dc=dc2&overview=true': { ...first, Datacenter: 'dc2', ...second },
  }).run('cluster', 'status', '-all-datacenters');
  expect(code).toBe(0);
  expect(stdout.match(/^Warning.*/gm) ?? undefined).toEqual(
    remark && [
      `Warning: dc1: it takes global writes beside dc2, ${remark}`,
      `Warning: dc2: it takes global writes beside dc1, ${remark}`,
    ],
  );
});
