import { expect, test } from 'vitest';
import { FakeHost } from './testing/fake-host.js';

const instance = (datacenter: string, node: string, status: string): object => ({
  Node: { Node: node, Address: '10.0.0.1', Datacenter: datacenter },
  Service: { ID: 'api-1', Service: 'api', Address: '', Port: 80 },
  Checks: [{ Status: 'passing' }, { Status: status }],
});

test('service get asks for the own datacenter, a named one, all, or the first that has any', async () => {
  const host = new FakeHost({
    'GET /v1/health/service/api': [instance('us-east', 'a', 'passing')],
    'GET /v1/catalog/datacenters': ['us-east', 'eu-central'],
    'GET /v1/health/service/api?dc=us-west': [instance('us-west', 'b', 'warning')],
    'GET /v1/health/service/api?dc=*': [
      instance('us-east', 'a', 'passing'),
      instance('us-west', 'b', 'critical'),
    ],
    'GET /v1/health/service/api?failover=us-west%2Ceu-central': [
      instance('eu-central', 'c', 'passing'),
    ],
  });
  const get = async (...flags: string[]): Promise<string[]> => {
    const { code, stdout } = await host.run('service', 'get', 'api', ...flags);
    expect(code).toBe(0);
    host.out = '';
    return stdout.trim().split('\n').slice(1);
  };
  expect(await get()).toEqual([expect.stringMatching(/^us-east +a +api-1 +10.0.0.1:80 +passing$/)]);
  expect(await get('--datacenter', 'us-west')).toEqual([
    expect.stringMatching(/^us-west .*warning$/),
  ]);
  expect(await get('--all-datacenters')).toEqual([
    expect.stringMatching(/^us-east .*passing$/),
    expect.stringMatching(/^us-west .*critical$/),
  ]);
  expect(await get('--failover', 'us-west,eu-central')).toEqual([
    expect.stringMatching(/^eu-central /),
  ]);
  const { stderr } = await host.run('service', 'get', 'api', '-failover=us-west,eu-central');
  expect(stderr).toMatch(/-failover names unknown datacenters: us-west\n$/);
});

test('service get exits with 1 if there is no instance, and refuses contradictions', async () => {
  const host = new FakeHost({ 'GET /v1/health/service/api': [] });
  const { code, stdout } = await host.run('service', 'get', 'api');
  expect([code, stdout]).toEqual([1, 'No instance of "api" was found.\n']);
  const both = await host.run('service', 'get', '-all-datacenters', '-failover=dc2', 'api');
  expect(both.code).not.toBe(0);
  expect(both.stderr).toContain('Use only one of -all-datacenters, -failover');
  expect((await host.run('service', 'get')).stderr).toContain('Name a service');
});
