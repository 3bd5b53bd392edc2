// `konsul kv export` of another datacenter.
import type * as api from '@konsul/client/api';
import { expect, test } from 'vitest';
import { hostAt } from '../support/agent-commands.js';
import { inFederation } from './simulated-calls.js';

test('an export reports keys that another datacenter hides from a local token', () =>
  inFederation({}, async ({ federation, dc1, dc2, inSync }) => {
    const policyOf = async (Name: string, prefix: string) => {
      await dc1.ok('PUT acl/policy', { Name, Rules: `key_prefix "${prefix}" { policy = "read" }` });
      return { Name };
    };
    await dc1.ok('PUT acl/token/00000000-0000-0000-0000-000000000002', {
      Policies: [await policyOf('anonymous', 'open/')],
    });
    const narrow = await dc1.ok<api.AclToken>('PUT acl/token', {
      Policies: [await policyOf('narrow', 'app/a')],
    });
    await inSync();
    const local = await dc2.ok<api.AclToken>('PUT acl/token', {
      Local: true,
      Policies: [{ Name: 'global-management' }],
    });
    for (const key of ['app/a', 'open/a']) await dc1.ok(`PUT kv/${key}`, 'x');
    const exported = ({ SecretID }: api.AclToken, datacenter: string, prefix: string) => {
      const host = hostAt(federation.agent('dc2'));
      host.env = { KONSUL_HTTP_TOKEN: SecretID };
      return host.run('kv', 'export', `-datacenter=${datacenter}`, prefix);
    };

    const stderr = expect.stringContaining('local token');
    expect(await exported(local, 'dc1', 'app/')).toMatchObject({ code: 1, stderr });
    expect(await exported(local, 'dc1', 'open/')).toMatchObject({ code: 0, stderr });
    expect(await exported(local, 'dc2', 'app/')).toMatchObject({ code: 0, stderr: '' });
    expect(await exported(narrow, 'dc1', 'app/')).toMatchObject({ code: 0, stderr: '' });
  }));
