import { beforeEach, describe, expect, it } from 'vitest';
import type { Command } from '../../../../test/support/commands.js';
import { StateLog } from '../../../../test/support/state-log.js';
import type { CommandResult } from '../../../store/command-failure.js';
import { anonymousToken, builtInPolicies, emptyToken, managementPolicy } from './built-in.js';
import type { TokenDefinition } from './model.js';

const first = '11111111-1111-4111-8111-111111111111';
const second = '22222222-2222-4222-8222-222222222222';
const third = '33333333-3333-4333-8333-333333333333';
const fourth = '44444444-4444-4444-8444-444444444444';
const noGrants = { policies: [], serviceIdentities: [], nodeIdentities: [], templatedPolicies: [] };

let log: StateLog;

function refusal(command: Command): string {
  const before = log.state;
  const result = log.apply(command);
  expect(result).toMatchObject({ type: 'failure', code: 'INVALID' });
  expect(log.state).toBe(before);
  return result.type === 'failure' ? result.message : '';
}

function policy(changes: object = {}): Extract<Command, { type: 'acl-policy-create' }> {
  const definition = { id: first, name: 'web', description: '', rules: '', datacenters: [] };
  return { type: 'acl-policy-create', ...definition, ...changes };
}

function role(changes: object = {}): Extract<Command, { type: 'acl-role-create' }> {
  return {
    type: 'acl-role-create',
    id: first,
    name: 'ops',
    description: '',
    ...noGrants,
    ...changes,
  };
}

function token(changes: Partial<TokenDefinition> = {}): TokenDefinition {
  return { ...emptyToken, accessorId: first, secretId: second, createTimeMs: 1000, ...changes };
}

function created(changes: Partial<TokenDefinition> = {}): Command {
  return { type: 'acl-token-create', ...token(changes) };
}

beforeEach(() => {
  log = new StateLog();
  log.apply({ type: 'acl-built-ins', policies: builtInPolicies, tokens: [anonymousToken] });
});

describe('policies', () => {
  it('have unique names in any letter case, and keep their first index', () => {
    log.apply(policy());
    expect(refusal(policy({ id: second, name: 'WEB' }))).toBe(
      'Invalid Policy: A Policy with Name "WEB" already exists',
    );
    log.apply(policy({ id: second, name: 'db' }));
    const update = { ...policy({ id: second }), type: 'acl-policy-update' } as const;
    expect(refusal({ ...update, name: 'web' })).toBe(
      'Invalid Policy: A policy with name "web" already exists',
    );
    expect(log.apply({ ...update, name: 'DB', rules: 'acl = "read"' })).toMatchObject({
      value: { name: 'DB', createIndex: 4, modifyIndex: 6 },
    });
    // Repeating the update leaves the state object unchanged, so no blocking query is woken.
    const before = log.state;
    log.apply({ ...update, name: 'DB', rules: 'acl = "read"' });
    expect(log.state).toBe(before);
  });

  it.each([
    [{ name: '' }, 'Invalid Policy: no Name is set'],
    [{ name: 'a b' }, /^Invalid Policy: invalid Name. Only alphanumeric characters/],
    [{ name: '/a' }, /invalid Name/],
    [{ name: 'builtin/mine' }, /invalid Name/],
    [{ name: 'x'.repeat(129) }, /invalid Name/],
    [{ id: 'web' }, 'Invalid Policy: not a valid UUID'],
    [{ id: managementPolicy.id }, /are reserved$/],
    [{ datacenters: ['a b'] }, /datacenter must be 1 to 63 .* got "a b"/],
  ])('are refused with the reason: %j', (changes, reason) => {
    expect(refusal(policy(changes))).toMatch(reason);
  });

  it('that are built in can be renamed, but not changed otherwise', () => {
    const update = { type: 'acl-policy-update', ...managementPolicy } as const;
    expect(log.apply({ ...update, name: 'root' })).toMatchObject({ value: { name: 'root' } });
    expect(refusal({ ...update, rules: '' })).toBe(
      'Changing the Rules for the builtin root policy is not permitted',
    );
    expect(refusal({ ...update, datacenters: ['dc1'] })).toBe(
      'Changing the Datacenters of the builtin root policy is not permitted',
    );
    expect(refusal({ type: 'acl-policy-delete', id: managementPolicy.id })).toBe(
      'Delete operation not permitted on the builtin root policy',
    );
    // Applying the built-in policies again does not undo the renaming.
    const before = log.state;
    log.apply({ type: 'acl-built-ins', policies: builtInPolicies, tokens: [anonymousToken] });
    expect(log.state).toBe(before);
  });

  it('report at a deletion whether the policy existed', () => {
    log.apply(policy());
    expect(log.apply({ type: 'acl-policy-delete', id: first })).toEqual({
      type: 'value',
      value: true,
    });
    expect(log.apply({ type: 'acl-policy-delete', id: first })).toEqual({
      type: 'value',
      value: false,
    });
    expect(refusal({ ...policy(), type: 'acl-policy-update' })).toBe(`cannot find policy ${first}`);
  });
});

describe('the policies and roles that give rights', () => {
  it('are stored by id, each once', () => {
    log.apply(policy());
    const links = [
      { id: '', name: 'WEB' },
      { id: first, name: '' },
    ];
    expect(log.apply(role({ policies: links }))).toMatchObject({
      value: { policies: [{ id: first, name: '' }] },
    });
    const identity = { serviceName: 'web', datacenters: ['dc1'] };
    const serviceIdentities = [identity, { ...identity, datacenters: ['DC2'] }];
    expect(
      log.apply(created({ roles: [{ id: '', name: 'ops' }], serviceIdentities })),
    ).toMatchObject({
      value: {
        roles: [{ id: first }],
        serviceIdentities: [{ serviceName: 'web', datacenters: ['dc1', 'dc2'] }],
      },
    });
  });

  it.each<[Partial<TokenDefinition>, string | RegExp]>([
    [{ policies: [{ id: '', name: 'x' }] }, 'No such ACL policy with name "x"'],
    [{ roles: [{ id: third, name: '' }] }, `No such ACL role with ID "${third}"`],
    [{ serviceIdentities: [{ serviceName: 'Web', datacenters: [] }] }, /"Web" has an invalid name/],
    [
      { isLocal: true, serviceIdentities: [{ serviceName: 'web', datacenters: ['dc1'] }] },
      /cannot specify a list of datacenters on a local token/,
    ],
    [{ nodeIdentities: [{ nodeName: 'n', datacenter: '' }] }, /missing the datacenter field/],
    [
      { templatedPolicies: [{ templateName: 'x', name: '', datacenters: [] }] },
      'no such ACL templated policy with Name "x"',
    ],
    [
      { templatedPolicies: [{ templateName: 'builtin/node', name: 'a"b', datacenters: [] }] },
      /^validation error for templated policy "builtin\/node": it needs the variable Name/,
    ],
  ])('is refused with the reason: %j', (changes, reason) => {
    expect(refusal(created(changes))).toMatch(reason);
  });
});

describe('tokens', () => {
  it('have unique ids', () => {
    log.apply(created());
    expect(refusal(created({ secretId: third }))).toBe(
      'Invalid Token: AccessorID is already in use',
    );
    expect(refusal(created({ accessorId: third }))).toBe(
      'Invalid Token: SecretID is already in use',
    );
    expect(refusal(created({ accessorId: second, secretId: third }))).toMatch(
      'AccessorID is already',
    );
    const other = { accessorId: third };
    expect(refusal(created({ ...other, secretId: 'me' }))).toMatch('SecretID - not a valid UUID');
    expect(refusal(created({ ...other, secretId: third }))).toMatch('must not be the AccessorID');
  });

  it('keep secret, locality and creation time at an update, and lose the rights that the update does not list', () => {
    log.apply(policy());
    log.apply(created({ policies: [{ id: first, name: '' }], expirationTimeMs: 61_000 }));
    const update = (changes: Partial<TokenDefinition>, nowMs = 2000): Command => ({
      type: 'acl-token-update',
      token: { ...emptyToken, accessorId: first, ...changes },
      nowMs,
    });
    expect(refusal(update({ secretId: third }))).toBe(
      "Changing a token's SecretID is not permitted",
    );
    expect(refusal(update({ isLocal: true }))).toBe(`Cannot toggle local mode of ${first}`);
    expect(refusal(update({ expirationTimeMs: 70_000 }))).toBe(
      `Cannot change expiration time of ${first}`,
    );
    expect(refusal(update({}, 61_000))).toBe(`Cannot find token "${first}"`);
    expect(log.apply(update({ description: 'x' }))).toMatchObject({
      value: {
        ...token({ description: 'x', expirationTimeMs: 61_000 }),
        createIndex: 3,
        modifyIndex: 8,
      },
    });
  });

  it('live for at least a minute and at most a day', () => {
    expect(refusal(created({ expirationTimeMs: 60_999 }))).toBe(
      'ExpirationTime cannot be less than 1m0s in the future (was 59.999s)',
    );
    expect(refusal(created({ expirationTimeMs: 86_401_001 }))).toMatch(
      'ExpirationTime cannot be more than 24h0m0s in the future (was 24h0m0.001s)',
    );
    expect(refusal(created({ expirationTimeMs: 1 }))).toMatch('before CreateTime');
  });

  it('are deleted once they have expired, and not earlier', () => {
    log.apply(created({ expirationTimeMs: 61_000 }));
    const before = log.state;
    log.apply({ type: 'acl-token-reap', accessorIds: [first, third], nowMs: 60_999 });
    expect(log.state).toBe(before);
    log.apply({ type: 'acl-token-reap', accessorIds: [first, third], nowMs: 61_000 });
    expect(log.apply({ type: 'acl-token-delete', accessorId: first })).toMatchObject({
      value: false,
    });
  });

  it('cannot be deleted if they are the anonymous token', () => {
    const { accessorId } = anonymousToken;
    expect(refusal({ type: 'acl-token-delete', accessorId })).toBe(
      'Delete operation not permitted on the anonymous token',
    );
  });
});

describe('the first token, which may do everything', () => {
  const policies = [{ id: managementPolicy.id, name: '' }];
  const ask = (accessorId: string, secretId: string, resetIndex = 0): CommandResult =>
    log.apply({
      type: 'acl-bootstrap',
      token: token({ accessorId, secretId, policies }),
      resetIndex,
    });

  it('is created once, and again only for a request with the index of the last creation', () => {
    expect(ask(first, second)).toMatchObject({ value: { token: { policies }, resetIndex: 2 } });
    const before = log.state;
    expect(ask(third, third)).toEqual({
      type: 'value',
      value: { token: undefined, resetIndex: 2 },
    });
    expect(ask(third, third, 1)).toMatchObject({ value: { token: undefined } });
    expect(log.state).toBe(before);
    expect(ask(third, fourth, 2)).toMatchObject({ value: { token: {}, resetIndex: 5 } });
  });

  it('counts as created if the configuration names it', () => {
    const named = token({ secretId: 'any text', policies });
    log.apply({ type: 'acl-built-ins', policies: builtInPolicies, tokens: [named] });
    expect(ask(third, third)).toMatchObject({ value: { token: undefined, resetIndex: 2 } });
  });

  it('cannot have a secret that is in use', () => {
    log.apply(created());
    const before = log.state;
    expect(ask(third, second)).toMatchObject({
      message: 'Invalid Token: SecretID is already in use',
    });
    expect(log.state).toBe(before);
  });
});
