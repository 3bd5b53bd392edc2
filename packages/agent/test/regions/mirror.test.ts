// `konsul kv mirror` between real datacenters.
import type * as api from '@konsul/client/api';
import { expect, test } from 'vitest';
import type { SimulatedFederation } from '../../src/testing/index.js';
import { inFederation } from '../federation/simulated-calls.js';
import { hostAt } from '../support/agent-commands.js';
import { EU, inRegionScene, SECRET } from './region-scene.js';

function mirrorAt(federation: SimulatedFederation, agent: string, line: string, token?: string) {
  const host = hostAt(federation.agent(agent));
  host.env = { KONSUL_HTTP_TOKEN: token ?? federation.token };
  return host.run('kv', 'mirror', '-once', ...line.split(' '));
}

test("a region's keys are copied only to names that stay in the region", () =>
  inRegionScene({}, async ({ federation, us, eu1, eu2 }) => {
    await eu1.ok('PUT config', EU);
    await eu1.ok('PUT kv/data/eu/customer', SECRET);
    await eu1.ok('PUT kv/data/open', 'x');
    for (const line of ['-to=copy/ data/eu/', '-to=copy/ data/', '-global data/eu/']) {
      expect(await mirrorAt(federation, 'eu-2', `-from=eu-1 ${line}`), line).toMatchObject({
        code: 1,
        stderr: expect.stringContaining('the region "eu"'),
      });
    }
    for (const line of ['data/', '-to=data/eu/copy/ data/eu/', '-to=copy/open data/open']) {
      const result = await mirrorAt(federation, 'eu-2', `-from=eu-1 ${line}`);
      expect(result, line).toMatchObject({ code: 0, stderr: '' });
    }
    expect((await eu2.key('data/eu/copy/customer'))?.value).toBe(SECRET);
    const seen = await us.ok<api.KvPair[]>('GET kv/?recurse&dc=eu-2');
    expect(seen.map(({ Value }) => Value)).not.toContain(btoa(SECRET));
  }));

test('a token that may not read the regions still copies keys to another name', () =>
  inRegionScene({}, async ({ federation, until, eu1, eu2 }) => {
    await eu1.ok('PUT config', EU);
    await eu1.ok('PUT kv/data/open', 'x');
    await eu1.ok('PUT acl/policy', { Name: 'keys', Rules: 'operator = "deny"' });
    const { AccessorID, SecretID } = await eu1.ok<api.AclToken>('PUT acl/token', {
      Policies: [{ Name: 'keys' }],
    });
    await until(async () => (await eu2.ask(`GET acl/token/${AccessorID}`)).status === 200);
    const result = await mirrorAt(federation, 'eu-2', '-from=eu-1 -to=copy/ data/', SecretID);
    expect(result).toMatchObject({ code: 0, stderr: expect.stringContaining('operator:read') });
    expect((await eu2.key('copy/open'))?.value).toBe('x');
  }));

test('a local token, which the source takes for the anonymous one, deletes no hidden key', () =>
  inFederation({}, async ({ federation, dc1, dc2, inSync }) => {
    const rules = (Rules: string) => ({ Name: 'anonymous', Rules });
    const open = 'key_prefix "app/" { policy = "read" }';
    const policy = await dc1.ok<api.AclPolicy>('PUT acl/policy', rules(open));
    await dc1.ok('PUT acl/token/00000000-0000-0000-0000-000000000002', {
      Policies: [{ ID: policy.ID }],
    });
    await inSync();
    const { SecretID } = await dc2.ok<api.AclToken>('PUT acl/token', {
      Local: true,
      Policies: [{ Name: 'global-management' }],
    });
    for (const key of ['a', 'b', 'private/c']) await dc1.ok(`PUT kv/app/${key}`, 'x');
    const mirror = () => mirrorAt(federation, 'dc2', '-from=dc1 app/', SecretID);
    await mirror();
    await dc1.ok('DELETE kv/app/a');
    expect(await mirror()).toMatchObject({ code: 0, stdout: 'app/: 0 written, 1 deleted\n' });

    const hiding = `${open}\nkey_prefix "app/private/" { policy = "deny" }`;
    await dc1.ok(`PUT acl/policy/${policy.ID}`, rules(hiding));
    await dc1.ok('PUT kv/app/b', 'y');
    expect(await mirror()).toMatchObject({ code: 1, stderr: expect.stringContaining('hides') });
    expect(await dc2.key('app/private/c')).toBeDefined();
  }));
