import { expect, test } from 'vitest';
import { federationStatus } from './testing/fake-answers.js';
import { FakeHost } from './testing/fake-host.js';

const own = federationStatus({
  Datacenter: 'dc2',
  Role: 'secondary',
  Primary: 'dc1',
  Epoch: 3,
  Members: ['dc1', 'dc2', 'dc3'],
  State: 'level',
  Lag: '1s',
  ProofAge: '2s',
  LastError: '',
});

test('datacenter list shows members of the federation that cannot be reached', async () => {
  const host = new FakeHost({
    'GET /v1/catalog/datacenters': ['dc2'],
    'GET /v1/operator/federation': own,
    'GET /v1/operator/federation?dc=dc2&overview=true': own,
  });
  const { code, stdout } = await host.run('datacenter', 'list', '-format=json');
  expect(code).toBe(0);
  expect(JSON.parse(stdout)).toMatchObject([
    { Datacenter: 'dc2', Role: 'secondary', State: 'level', Epoch: '3', Proven: '2s ago' },
    { Datacenter: 'dc1', Role: 'primary', State: 'unreachable' },
    { Datacenter: 'dc3', Role: 'secondary', State: 'unreachable' },
  ]);
});

test('datacenter list names the federation that should join the other one', async () => {
  const emptied = { ...own, Datacenter: 'dc1', Role: 'primary', Epoch: 1, Members: ['dc1'] };
  const whole = { ...own, Role: 'primary', Primary: 'dc2', Epoch: 2, Members: ['dc1', 'dc2'] };
  const host = new FakeHost({
    'GET /v1/catalog/datacenters': ['dc1', 'dc2'],
    'GET /v1/operator/federation': { ...emptied, Federation: 'f' },
    'GET /v1/operator/federation?dc=dc1&overview=true': { ...emptied, Federation: 'f' },
    'GET /v1/operator/federation?dc=dc2&overview=true': { ...whole, Federation: 'g' },
  });
  const { stdout } = await host.run('datacenter', 'list');
  expect(stdout).toMatch(/^dc1 .*"datacenter federate -primary=dc2" at dc1$/m);
  expect(stdout).toMatch(/^dc2 .* -$/m);
});

test('datacenter list gives the reason why a datacenter does not answer', async () => {
  const unready = { status: 500, text: 'the leader has yet to set up access control: lost' };
  const host = new FakeHost({
    'GET /v1/catalog/datacenters': ['dc1', 'dc2', 'dc3'],
    'GET /v1/operator/federation?dc=dc3&overview=true': unready,
    'GET /v1/operator/federation?dc=dc1&overview=true': { status: 403, text: 'ACL not found' },
    'GET /v1/operator/federation?dc=dc2&overview=true': {
      status: 500,
      text: 'No path to datacenter',
    },
  });
  const { stdout } = await host.run('datacenter', 'list');
  expect(stdout).toMatch(/^dc1 +unknown +refused .*ACL not found/m);
  expect(stdout).toMatch(/^dc2 +unknown +unreachable .*No path/m);
  expect(stdout).toMatch(/^dc3 +unknown +unready .*access control: lost/m);
});

test('datacenter list fails if it can read no row', async () => {
  const denied = { status: 403, text: 'Permission denied' };
  const host = new FakeHost({
    'GET /v1/catalog/datacenters': ['dc1', 'dc2'],
    'GET /v1/operator/federation': denied,
    'GET /v1/operator/federation?dc=dc1&overview=true': denied,
    'GET /v1/operator/federation?dc=dc2&overview=true': denied,
  });
  expect(await host.run('datacenter', 'list')).toMatchObject({
    code: 1,
    stdout: expect.stringMatching(/^dc2 +unknown +refused/m),
    stderr: expect.stringContaining('no datacenter could be read'),
  });
});

test('datacenter list shows a datacenter without a leader, but changes are refused there', async () => {
  const leaderless = { ...own, State: 'leaderless', LastError: 'No cluster leader' };
  const host = new FakeHost({
    'GET /v1/catalog/datacenters': ['dc2'],
    'GET /v1/operator/federation': leaderless,
    'GET /v1/operator/federation?dc=dc2&overview=true': leaderless,
    'GET /v1/operator/federation?consistent=true': { status: 500, text: 'No cluster leader' },
  });
  const { stdout } = await host.run('datacenter', 'list');
  expect(stdout).toMatch(/^dc2 +secondary +leaderless +3 .*No cluster leader/m);
  const refused = await host.run('datacenter', 'promote', '-yes');
  expect(refused.code).toBe(1);
  expect(refused.stderr).toContain('No cluster leader');
});
