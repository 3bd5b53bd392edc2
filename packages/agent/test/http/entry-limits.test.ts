import { afterEach, beforeEach, expect, test } from 'vitest';
import { loadConfig } from '../../src/config/load-config.js';
import { setEntry } from '../../src/features/mesh/config-entries/commands.js';
import { entryOf } from '../../src/store/command-set.js';
import { HttpHarness, parse } from './http-harness.js';

let api: HttpHarness;

beforeEach(async () => {
  api = await new HttpHarness().start();
});

afterEach(() => api.stop());

test.each([
  ['operator/autopilot/configuration', { MinQuorum: 256 }, 'from 0 to 255, got 256'],
  ['config', { Kind: 'service-defaults', Name: 'a\0b' }, 'U+0000'],
  ['config', { Kind: 'service-intentions', Name: 'db-*' }, 'partial values'],
  ['connect/intentions/exact?source=a&destination=b%00c', { Action: 'deny' }, 'U+0000'],
])('PUT %s refuses %j, as the other ways in do', async (path, body, reason) => {
  expect((await api.put(`/v1/${path}`, body)).body).toContain(reason);
});

test('a rollout cannot create a key that is too long for a plain write', async () => {
  const Changes = [{ Key: `global/${'a'.repeat(16_384)}` }];
  expect((await api.put('/v1/rollout', { Changes })).body).toContain('Key is too long');
});

test("a file is judged by the API's rules for autopilot", async () => {
  const hcl = 'autopilot { last_contact_threshold = "0s", redundancy_zone_tag = "k8s.io/zone" }';
  const { warnings } = await loadConfig({ isDev: true, hcl: [hcl] });
  expect(warnings.join()).toMatch(/redundancy_zone_tag.*has no effect.*key of node_meta/);
});

test('an entry that an earlier release stored with NUL in its name can be deleted', async () => {
  const holder = api.requester.holderOf('dc1');
  for (const name of ['a', 'a\0b']) {
    const entry = { kind: 'service-defaults', name, content: {} };
    holder.apply(
      entryOf(setEntry, { entry, isConditional: false, expectedIndex: 0 }),
      holder.appliedIndex + 1,
    );
  }
  expect((await api.send('DELETE', '/v1/config/service-defaults/a%00b')).status).toBe(200);
  expect(parse(await api.get('/v1/config/service-defaults'))).toMatchObject([{ Name: 'a' }]);
});

test('a missing subset is refused only in a failover that callers can reach', async () => {
  const Kind = 'service-resolver';
  const Failover = { old: { Targets: [{ Service: 'spare', ServiceSubset: 'v1' }] } };
  const web = { Kind, Name: 'web', Subsets: { old: {}, new: {} }, DefaultSubset: 'new', Failover };
  const write = (entry: object) => api.put('/v1/config', entry);
  expect(await write(web)).toMatchObject({
    status: 200,
    headers: { 'X-Konsul-No-Effect': expect.stringContaining('skips the subset "v1" of "spare"') },
  });
  expect((await write({ ...web, DefaultSubset: 'old' })).body).toContain('not among the Subsets');

  await write({ Kind, Name: 'spare', Subsets: { v1: {} } });
  await api.put('/v1/catalog/register', {
    Node: 'a',
    Address: '10.0.0.1',
    Service: { Service: 'spare' },
  });
  expect((await write(web)).headers).not.toHaveProperty('X-Konsul-No-Effect');
  await write({ Kind, Name: 'legacy', Redirect: { Service: 'web', ServiceSubset: 'old' } });
  expect((await write({ Kind, Name: 'spare' })).body).toContain('uses the subset "v1"');
  await write({ Kind, Name: 'legacy' });
  expect((await write({ Kind, Name: 'spare' })).status).toBe(200);
});

test('a destination without instances is noted, unless its own entries send callers on', async () => {
  const noticeOf = async (entry: object) => {
    const { status, headers } = await api.put('/v1/config', entry);
    expect(status).toBe(200);
    return headers['X-Konsul-No-Effect'] ?? '';
  };
  await noticeOf({ Kind: 'proxy-defaults', Name: 'global', Config: { protocol: 'http' } });
  const routeTo = (Service: string) =>
    noticeOf({ Kind: 'service-router', Name: 'shop', Routes: [{ Destination: { Service } }] });
  expect(await routeTo('split')).toContain('no instance of "split"');
  await noticeOf({
    Kind: 'service-splitter',
    Name: 'split',
    Splits: [{ Weight: 100, Service: 'blue' }],
  });
  expect(await routeTo('split')).not.toContain('no instance');
  await noticeOf({
    Kind: 'service-resolver',
    Name: 'far',
    Failover: { '*': { Datacenters: ['dc2'] } },
  });
  expect(await routeTo('far')).not.toContain('no instance');
});
