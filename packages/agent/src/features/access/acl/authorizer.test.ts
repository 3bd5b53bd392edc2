import { createFederationRouter } from '@konsul/federation-router';
import type { ConnectionPool } from '@konsul/rpc';
import { seededRng } from '@konsul/runtime';
import { VirtualClock } from '@konsul/simulation';
import { beforeEach, describe, expect, it } from 'vitest';
import { type Command, encodeCommand } from '../../../../test/support/commands.js';
import type { AclDemand } from '../../../request/access-rule.js';
import type { Endpoint } from '../../../request/endpoint.js';
import { RequestPath } from '../../../request/request-path.js';
import type { ServerRole } from '../../../request/server-role.js';
import { StateHolder } from '../../../store/state-holder.js';
import { kvApply, kvGet, kvList } from '../../data/kv/endpoints.js';
import { snapshotSave } from '../../operations/snapshots/endpoints.js';
import { stateEndpoints } from '../../registry.js';
import { stateSchema } from '../../state-machine.js';
import { aclAuthorizer } from './authorizer.js';
import { anonymousToken, builtInPolicies, emptyToken, managementPolicy } from './built-in.js';
import type { TokenDefinition } from './model.js';

const accessorId = '11111111-1111-4111-8111-111111111111';
const secretId = '22222222-2222-4222-8222-222222222222';
const policyId = '33333333-3333-4333-8333-333333333333';
const roleId = '44444444-4444-4444-8444-444444444444';

let holder: StateHolder;
let index: number;
let wallMs: number;

function apply(command: Command): void {
  index += 1;
  const result = holder.apply(encodeCommand(command), index);
  if (result.type === 'failure') throw new Error(result.message);
}

function putPolicy(type: 'create' | 'update', rules: string, datacenters: string[] = []): void {
  const definition = { id: policyId, name: 'some', description: '', rules, datacenters };
  apply({ type: `acl-policy-${type}`, ...definition });
}

function putToken(grants: Partial<TokenDefinition>): void {
  apply({ type: 'acl-token-create', ...emptyToken, accessorId, secretId, ...grants });
}

function may(right: string, name = '', defaultPolicy: 'allow' | 'deny' = 'deny'): boolean {
  const options = { datacenter: 'dc1', defaultPolicy, wallMs: () => wallMs };
  const authorizer = aclAuthorizer({ ...options, state: () => holder.state });
  const [resource, access] = right.split(':') as [AclDemand['resource'], AclDemand['access']];
  return authorizer.permissionsOf(secretId)({ resource, access, name });
}

beforeEach(() => {
  holder = new StateHolder(stateSchema);
  index = 0;
  wallMs = 0;
  apply({ type: 'acl-built-ins', policies: builtInPolicies, tokens: [anonymousToken] });
});

describe('what a token may do', () => {
  const some = [{ id: policyId, name: '' }];

  it('follows from its policies, roles, identities and templates for this datacenter', () => {
    putPolicy('create', 'key_prefix "a/" { policy = "write" }');
    const grants = { serviceIdentities: [], nodeIdentities: [], templatedPolicies: [] };
    const role = { id: roleId, name: 'ops', description: '', policies: some, ...grants };
    apply({ type: 'acl-role-create', ...role });
    putToken({
      roles: [{ id: roleId, name: '' }],
      serviceIdentities: [
        { serviceName: 'web', datacenters: [] },
        { serviceName: 'far', datacenters: ['dc2'] },
      ],
      nodeIdentities: [
        { nodeName: 'n1', datacenter: 'DC1' },
        { nodeName: 'n2', datacenter: 'dc2' },
      ],
      templatedPolicies: [{ templateName: 'builtin/dns', name: '', datacenters: [] }],
    });
    expect(may('key:write', 'a/b')).toBe(true);
    expect(may('service:write', 'web')).toBe(true);
    expect(may('service:write', 'far')).toBe(false);
    expect(may('node:write', 'n1')).toBe(true);
    expect(may('node:write', 'n2')).toBe(false);
    expect(may('query:read', 'q')).toBe(true);
  });

  it('changes at once when a policy changes, is deleted or is limited to other datacenters', () => {
    putPolicy('create', 'key "a" { policy = "read" }');
    putToken({ policies: some });
    expect(may('key:write', 'a')).toBe(false);
    putPolicy('update', 'key "a" { policy = "write" }');
    expect(may('key:write', 'a')).toBe(true);
    putPolicy('update', 'key "a" { policy = "write" }', ['dc2']);
    expect(may('key:write', 'a')).toBe(false);
    putPolicy('update', 'key "a" { policy = "write" }', ['DC1']);
    expect(may('key:write', 'a')).toBe(true);
    apply({ type: 'acl-policy-delete', id: policyId });
    expect(may('key:write', 'a')).toBe(false);
  });

  it('is everything except access control if no rule applies and the default policy is allow', () => {
    putPolicy('create', 'node_prefix "" { policy = "read" }');
    putToken({ policies: some });
    expect(may('key:write', 'a', 'allow')).toBe(true);
    expect(may('node:write', 'a', 'allow')).toBe(false);
    expect(may('acl:read', '', 'allow')).toBe(false);
  });

  it('is nothing if one of its policies cannot be read', () => {
    putPolicy('create', 'rules of a later release');
    putToken({ policies: [...some, { id: managementPolicy.id, name: '' }] });
    expect(may('key:read', 'a', 'allow')).toBe(false);
  });

  it('is nothing after the token has expired', () => {
    putToken({ expirationTimeMs: 60_000, policies: [{ id: managementPolicy.id, name: '' }] });
    wallMs = 59_999;
    expect(may('acl:write')).toBe(true);
    wallMs = 60_000;
    expect(() => may('acl:write')).toThrow('ACL not found');
  });
});

it('is an error with the reason if access control is not set up yet', () => {
  const { state } = new StateHolder(stateSchema);
  const options = { datacenter: 'dc1', defaultPolicy: 'deny', wallMs: () => 0 } as const;
  const ask = (blocker: string | undefined) => () =>
    aclAuthorizer({ ...options, state: () => state, blocker: () => blocker }).permissionsOf('x');
  expect(ask('no way')).toThrow('the leader has yet to set up access control: no way');
  expect(ask(undefined)).toThrow(/access control$/);
});

describe('a list of keys', () => {
  it('needs the right to list them if the servers require it', () => {
    putPolicy('create', 'key_prefix "a/" { policy = "read" } key_prefix "b/" { policy = "list" }');
    putToken({ policies: [{ id: policyId, name: '' }] });
    const refusalOf = (prefix: string, isListingGuarded: boolean): string | undefined => {
      const options = { datacenter: 'dc1', defaultPolicy: 'deny' as const, wallMs: () => 0 };
      const authorizer = aclAuthorizer({ ...options, isListingGuarded, state: () => holder.state });
      const request = { prefix, separator: '' };
      return kvList.rule.authorise(request, holder.state, authorizer.permissionsOf(secretId));
    };
    expect(refusalOf('a/', false)).toBeUndefined();
    expect(refusalOf('a/', true)).toContain('key:list');
    expect(refusalOf('b/', true)).toBeUndefined();
  });
});

describe('requests under access control', () => {
  let path: RequestPath;
  const readKey = (key: string, token?: string): Promise<unknown> =>
    path.read(kvGet, { key }, token === undefined ? {} : { token });

  beforeEach(() => {
    const clock = new VirtualClock();
    const rng = seededRng(1);
    const role: ServerRole = {
      callRules: [],
      isReadyLeader: true,
      isLeaderKnown: true,
      leaderEndpoint: undefined,
      lastContactMs: 0,
      get state() {
        return holder.state;
      },
      createWatchSet: () => holder.createWatchSet(),
      propose(command) {
        index += 1;
        return Promise.resolve(holder.apply(command, index));
      },
      verifyLeadership: () => Promise.resolve(),
      serve: () => Promise.resolve([]),
      onLeaderChanged: () => () => undefined,
    };
    const options = { datacenter: 'dc1', defaultPolicy: 'deny' as const, wallMs: () => wallMs };
    path = new RequestPath({
      datacenter: 'dc1',
      endpoints: stateEndpoints as ReadonlyMap<string, Endpoint>,
      role,
      router: createFederationRouter({
        localDatacenter: 'dc1',
        ping: async () => true,
        clock,
        rng,
      }),
      connections: {} as ConnectionPool,
      holdTimeoutMs: 0,
      callTimeoutMs: () => 1000,
      usesTls: false,
      clock,
      rng,
      authorizer: aclAuthorizer({ ...options, state: () => holder.state }),
    });
    for (const key of ['a/1', 'b/1']) {
      apply({ type: 'kv-set', key, value: new Uint8Array([1]), flags: 0n });
    }
    putPolicy('create', 'key_prefix "a/" { policy = "read" }');
  });

  it('are judged by the rules of their endpoints, and a refusal names the token but not its secret', async () => {
    putToken({ policies: [{ id: policyId, name: '' }] });
    await expect(readKey('a/1', secretId)).resolves.toMatchObject({ value: { key: 'a/1' } });
    await expect(readKey('b/1', secretId)).rejects.toMatchObject({
      code: 'DENIED',
      detail: `Permission denied: token with AccessorID '${accessorId}' lacks permission 'key:read' on "b/1"`,
    });
    const write = { type: 'kv-delete-tree', prefix: 'a/' } as const;
    await expect(path.write(kvApply, write, { token: secretId })).rejects.toMatchObject({
      code: 'DENIED',
    });
    const list = await path.read(kvList, { prefix: '', separator: '' }, { token: secretId });
    expect(list.value.map(({ key }) => key)).toEqual(['a/1']);
  });

  it('without a token are judged as those of the anonymous token', async () => {
    await expect(readKey('a/1')).rejects.toMatchObject({
      detail:
        'Permission denied: anonymous token lacks permission \'key:read\' on "a/1". The anonymous ' +
        'token is used implicitly when a request does not specify a token.',
    });
    await expect(path.serve(snapshotSave, {})).rejects.toMatchObject({ code: 'DENIED' });
    const list = await path.read(kvList, { prefix: '', separator: '' });
    expect(list.value).toEqual([]);
    const policies = [{ id: policyId, name: '' }];
    const { accessorId: anonymous } = anonymousToken;
    const token = { ...emptyToken, accessorId: anonymous, policies };
    apply({ type: 'acl-token-update', token, nowMs: 0 });
    await expect(readKey('a/1')).resolves.toMatchObject({ value: { key: 'a/1' } });
  });

  it('with an unknown token are refused, lists included', async () => {
    await expect(readKey('a/1', 'x')).rejects.toMatchObject({
      code: 'DENIED',
      detail: expect.stringMatching(/^ACL system must be bootstrapped .*: ACL not found$/),
    });
    const policies = [{ id: managementPolicy.id, name: '' }];
    const token = { ...emptyToken, accessorId, secretId, policies };
    apply({ type: 'acl-bootstrap', token, resetIndex: 0 });
    const list = path.read(kvList, { prefix: '', separator: '' }, { token: '<hidden>' });
    await expect(list).rejects.toMatchObject({ code: 'DENIED', detail: 'ACL not found' });
    await expect(readKey('a/1', 'manage')).rejects.toMatchObject({
      detail: 'Permission denied: Cannot resolve root ACL',
    });
    await expect(readKey('b/1', secretId)).resolves.toMatchObject({ value: { key: 'b/1' } });
  });
});
