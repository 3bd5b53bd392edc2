import { expect, test } from 'vitest';
import type { MadeToken } from '../federation/global-pair.js';
import { inFederation } from '../federation/simulated-calls.js';

const SECRET = 'password 4711';

test.each([
  ['service "pay"', { ServiceID: 'pay-1' }, { AliasService: 'pay-1' }],
  ['node "dc1-client1"', {}, { AliasNode: 'dc1-client1' }],
  ['node "dc1-client1"', {}, { AliasService: 'x' }],
])('an alias copies an output only while it may read %s', async (subject, owner, Check) => {
  await inFederation({ datacenters: ['dc1'], clientCount: 1 }, async ({ federation, dc1 }) => {
    const own = 'service "x" { policy = "write" }';
    const { ID } = await dc1.ok<{ ID: string }>('PUT acl/policy', { Name: 'x', Rules: own });
    const token = await dc1.ok<MadeToken>('PUT acl/token', { Policies: [{ ID }] });
    await dc1.ok('PUT agent/service/register', { Name: 'pay', ID: 'pay-1' });
    await dc1.ok('PUT agent/check/register', { ID: 'c', Name: SECRET, TTL: '1h', ...owner });
    await dc1.as(token.SecretID).ok('PUT agent/service/register', { Name: 'x', Check });
    const outputAfter = async (Status: string) => {
      // The agent keeps the rights of a token for 30 s.
      await federation.sleep(31_000);
      await dc1.ok('PUT agent/check/update/c', { Status, Output: SECRET });
      await federation.sleep(500);
      const checks =
        await dc1.ok<Record<string, { Status: string; Output: string }>>('GET agent/checks');
      const alias = checks['service:x'];
      expect(alias?.Status).toBe(Status);
      return alias?.Output;
    };

    expect(await outputAfter('warning')).not.toContain(SECRET);
    const Rules = `${own}\n${subject} { policy = "read" }`;
    await dc1.ok(`PUT acl/policy/${ID}`, { Name: 'x', Rules });
    expect(await outputAfter('critical')).toBe(`Aliased check "${SECRET}" failing: ${SECRET}`);
    await dc1.ok(`DELETE acl/token/${token.AccessorID}`);
    expect(await outputAfter('warning')).not.toContain(SECRET);
  });
});
