import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { AclHarness } from './acl-harness.js';
import { HttpHarness, parse } from './http-harness.js';

let acl: AclHarness;

beforeEach(async () => {
  acl = await new AclHarness().start();
});

afterEach(() => acl.stop());

type Json = Readonly<Record<string, unknown>>;

async function idsIn(path: string): Promise<readonly unknown[]> {
  const all = parse(await acl.call('GET', path)) as readonly Json[];
  return all.map((one) => one['AccessorID'] ?? one['ID']);
}

test('tokens can be listed by policy, role, method or service', async () => {
  const policy = await acl.made('/v1/acl/policy', { Name: 'p' });
  const role = await acl.made('/v1/acl/role', { Name: 'r', Policies: [{ Name: 'p' }] });
  await acl.made('/v1/acl/role', { Name: 'other' });
  const [ofPolicy, ofRole, ofService] = await Promise.all(
    [
      { Policies: [{ Name: 'p' }] },
      { Roles: [{ Name: 'r' }] },
      { ServiceIdentities: [{ ServiceName: 'web' }] },
    ].map((body) => acl.made('/v1/acl/token', body)),
  );
  expect(await idsIn(`/v1/acl/roles?policy=${policy['ID']}`)).toEqual([role['ID']]);
  expect(await idsIn(`/v1/acl/tokens?policy=${policy['ID']}`)).toEqual([ofPolicy?.['AccessorID']]);
  expect(await idsIn(`/v1/acl/tokens?role=${role['ID']}`)).toEqual([ofRole?.['AccessorID']]);
  expect(await idsIn('/v1/acl/tokens?servicename=web')).toEqual([ofService?.['AccessorID']]);
  expect(await idsIn('/v1/acl/tokens?authmethod=ci')).toEqual([]);
  expect(await acl.call('GET', '/v1/acl/tokens?servicename=web&authmethod=ci')).toMatchObject({
    status: 500,
    body: 'can only filter by one of policy, role, serviceName, or methodName at a time',
  });
});

test('a token is shown with everything that gives it rights, to its holder too', async () => {
  const rules = 'key "a" { policy = "read" }';
  await acl.made('/v1/acl/policy', { Name: 'p', Rules: rules });
  const identity = [{ ServiceName: 'web', Datacenters: ['dc1'] }];
  const body = { Name: 'r', Policies: [{ Name: 'p' }], ServiceIdentities: identity };
  await acl.made('/v1/acl/role', body);
  const token = await acl.made('/v1/acl/token', { Roles: [{ Name: 'r' }] });
  const expanded = {
    ...token,
    ExpandedPolicies: [
      { Name: 'p', Rules: rules },
      { Name: expect.stringMatching(/^synthetic-policy-[0-9a-f]{32}$/), Datacenters: ['dc1'] },
    ],
    ExpandedRoles: [{ Name: 'r', Policies: [{ Name: 'p' }] }],
    NamespaceDefaultPolicyIDs: null,
    NamespaceDefaultRoleIDs: null,
    AgentACLDefaultPolicy: 'allow',
    AgentACLDownPolicy: 'extend-cache',
    ResolvedByAgent: 'node-1',
  };
  const path = `/v1/acl/token/${token['AccessorID']}?expanded`;
  const secret = String(token['SecretID']);
  expect(parse(await acl.call('GET', path))).toMatchObject(expanded);
  const self = await acl.call('GET', '/v1/acl/token/self?expanded', undefined, secret);
  expect(parse(self)).toMatchObject(expanded);
  expect((await acl.said('GET', path, undefined, secret))[0]).toBe(403);
});

describe("a request about the caller's own rights", () => {
  const path = '/v1/internal/acl/authorize';

  test('gives the same result as trying the action', async () => {
    await acl.made('/v1/acl/policy', { Name: 'p', Rules: 'key_prefix "a/" { policy = "read" }' });
    const token = await acl.made('/v1/acl/token', { Policies: [{ Name: 'p' }] });
    const asked = [
      { Resource: 'key', Segment: 'a/b', Access: 'read' },
      { Resource: 'key', Segment: 'a/b', Access: 'write' },
      { Resource: 'acl', Segment: '', Access: 'read' },
    ];
    const secret = String(token['SecretID']);
    const answers = parse(await acl.call('POST', path, asked, secret)) as readonly Json[];
    expect(answers.map((one) => one['Allow'])).toEqual([true, false, false]);
    expect(answers[0]).toEqual({ ...asked[0], Allow: true });
    const all = parse(await acl.call('POST', path, asked)) as readonly Json[];
    expect(all.map((one) => one['Allow'])).toEqual([true, true, true]);
  });

  test.each([
    ['a/', 'write', true],
    ['a/', 'WRITE', true],
    ['a/', 'write-prefix', false],
    ['a/open/', 'write-prefix', true],
    ['a/open/', 'Write-Prefix', true],
    ['b/', 'write-prefix', false],
    ['é/', 'write', true],
    ['é/', 'write-prefix', true],
    ['a/ü/', 'write', false],
  ])('for the key %s and %s equals the result of the action', async (Segment, Access, Allow) => {
    const Rules = `key_prefix "a/" { policy = "write" } key_prefix "é/" { policy = "write" }
      key_prefix "a/ü/" { policy = "read" }`;
    await acl.made('/v1/acl/policy', { Name: 'p', Rules });
    const token = await acl.made('/v1/acl/token', { Policies: [{ Name: 'p' }] });
    const secret = String(token['SecretID']);
    const asked = { Resource: 'key', Segment, Access };
    expect(parse(await acl.call('POST', path, [asked], secret))).toEqual([{ ...asked, Allow }]);
    const action = `/v1/kv/${encodeURI(Segment)}${/prefix/i.test(Access) ? '?recurse' : ''}`;
    expect((await acl.said('DELETE', action, undefined, secret))[0]).toBe(Allow ? 200 : 403);
  });

  test.each<[unknown, number, RegExp]>([
    [[{ Resource: 'node', Access: 'write-prefix' }], 400, /^Invalid access level: "write-prefix"$/],
    [Array(65).fill({ Resource: 'acl', Access: 'read' }), 400, /^Refusing to process more than 64/],
    [[{ Resource: 'x', Access: 'read' }], 400, /^Invalid ACL resource requested: "x"$/],
    [[{ Resource: 'acl', Access: 'x' }], 400, /^Invalid access level: "x"$/],
  ])('is refused with the reason', async (asked, status, reason) => {
    expect(await acl.said('POST', path, asked)).toEqual([status, expect.stringMatching(reason)]);
  });

  test('needs a valid token', async () => {
    expect(await acl.said('POST', path, [], 'nope')).toEqual([403, 'ACL not found']);
  });
});

test('the old routes from before policies are gone, with access control on or off', async () => {
  const off = await new HttpHarness().start();
  const text = 'Endpoint /v1/acl/info for the legacy ACL system was removed in Consul 1.11.';
  expect(await acl.said('GET', '/v1/acl/info/x')).toEqual([410, text]);
  expect(await off.get('/v1/acl/info/x')).toMatchObject({ status: 410, body: text });
  expect(await off.put('/v1/acl/create')).toMatchObject({ status: 410 });
  expect(await off.send('POST', '/v1/internal/acl/authorize')).toMatchObject({ status: 401 });
  await off.stop();
});
