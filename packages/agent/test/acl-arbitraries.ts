import { fc } from '@fast-check/vitest';
import { anonymousToken, builtInPolicies } from '../src/features/access/acl/built-in.js';
import type { AclGrants, TokenDefinition } from '../src/features/access/acl/model.js';
import type { Command } from './support/commands.js';

/**
 * Use only a few ids, so that commands often concern the same object. The last id is reserved for a
 * built-in policy.
 */
const id = fc.constantFrom(
  '11111111-1111-4111-8111-111111111111',
  '22222222-2222-4222-8222-222222222222',
  'AAAAAAAA-AAAA-4AAA-8AAA-AAAAAAAAAAAA',
  'aaaaaaaa-aaaa-4aaa-8aaa-aaaaaaaaaaaa',
  '00000000-0000-0000-0000-000000000001',
);
const name = fc.constantFrom('web', 'Web', 'db', 'global-management', 'no name');
const description = fc.constantFrom('', 'what for');
const datacenters = fc.constantFrom([], [], ['dc1'], ['dc1', 'dc2']);
const link = fc.oneof(
  fc.record({ id, name: fc.constant('') }),
  fc.record({ id: fc.constant(''), name }),
);
const links = fc.array(link, { maxLength: 2 });
const timeMs = fc.constantFrom(0, 60_000, 120_000);

const grants: fc.Arbitrary<AclGrants> = fc.record({
  policies: links,
  serviceIdentities: fc.constantFrom([], [{ serviceName: 'web', datacenters: ['dc1'] }]),
  nodeIdentities: fc.constantFrom([], [{ nodeName: 'n1', datacenter: 'dc1' }]),
  templatedPolicies: fc.constantFrom(
    [],
    [{ templateName: 'builtin/dns', name: '', datacenters: [] }],
  ),
});

const token: fc.Arbitrary<TokenDefinition> = fc
  .record({
    accessorId: id,
    secretId: id,
    description,
    roles: links,
    isLocal: fc.boolean(),
    authMethod: fc.constantFrom('', '', 'ci'),
    createTimeMs: fc.constant(0),
    expirationTimeMs: timeMs,
  })
  .chain((own) => grants.map((given) => ({ ...own, ...given })));

const policy = { id, name, description, datacenters };
const role = fc
  .record({ id, name, description })
  .chain((own) => grants.map((given) => ({ ...own, ...given })));

const method = fc.constantFrom('ci', 'CI', 'other');
const bindingRule = {
  id,
  description,
  authMethod: fc.constantFrom('', 'ci', 'other'),
  selector: fc.constant(''),
  bindType: fc.constantFrom('service', 'role'),
  bindName: name,
  templateName: fc.constant(''),
};

/** Commands on auth methods and their rules, and logins. */
const loginCommand: fc.Arbitrary<Command> = fc.oneof(
  fc.record({
    type: fc.constant('acl-auth-method-set' as const),
    name: method,
    kind: fc.constantFrom('jwt', 'kubernetes'),
    displayName: fc.constant(''),
    description,
    maxTokenTtlMs: timeMs,
    tokenLocality: fc.constantFrom('', 'global'),
    config: fc.constant('{}'),
  }),
  fc.record({ type: fc.constant('acl-auth-method-delete' as const), name: method }),
  fc.record({
    type: fc.constantFrom(
      'acl-binding-rule-create' as const,
      'acl-binding-rule-update' as const,
      'acl-import-binding-rule' as const,
    ),
    ...bindingRule,
  }),
  fc.record({ type: fc.constant('acl-binding-rule-delete' as const), id }),
  fc.record({ type: fc.constant('acl-login' as const), token, methodIndex: fc.nat({ max: 5 }) }),
);

/** Commands on access control. */
export const aclCommand: fc.Arbitrary<Command> = fc.oneof(
  { weight: 3, arbitrary: loginCommand },
  fc.record({
    type: fc.constantFrom(
      'acl-policy-create' as const,
      'acl-policy-update' as const,
      'acl-import-policy' as const,
    ),
    ...policy,
    rules: fc.constantFrom('', 'acl = "read"'),
  }),
  fc
    .tuple(
      fc.constantFrom(
        'acl-role-create' as const,
        'acl-role-update' as const,
        'acl-import-role' as const,
      ),
      role,
    )
    .map(([type, definition]) => ({ type, ...definition })),
  {
    weight: 2,
    arbitrary: fc
      .tuple(fc.constantFrom('acl-token-create' as const, 'acl-import-token' as const), token)
      .map(([type, definition]) => ({ type, ...definition })),
  },
  fc.record({ type: fc.constant('acl-token-update' as const), token, nowMs: timeMs }),
  fc.record({
    type: fc.constantFrom('acl-policy-delete' as const, 'acl-role-delete' as const),
    id,
  }),
  fc.record({ type: fc.constant('acl-token-delete' as const), accessorId: id }),
  fc.record({
    type: fc.constant('acl-token-reap' as const),
    accessorIds: fc.array(id, { maxLength: 2 }),
    nowMs: timeMs,
  }),
  fc.constant({
    type: 'acl-built-ins' as const,
    policies: builtInPolicies,
    tokens: [anonymousToken],
  }),
  fc.record({
    type: fc.constant('acl-bootstrap' as const),
    token,
    resetIndex: fc.nat({ max: 5 }),
  }),
);
