import {
  anonymousToken,
  builtInPolicies,
  emptyToken,
} from '../../src/features/access/acl/built-in.js';
import type { TokenDefinition } from '../../src/features/access/acl/model.js';
import type { CheckStatus } from '../../src/features/data/catalog/model.js';
import type { Command } from '../support/commands.js';
import { checkWith, serviceWith } from '../support/definitions.js';

const idOf = (digit: number): string =>
  '11111111-1111-4111-8111-111111111111'.replace('1', `${digit}`);
const linkTo = (id: string): { id: string; name: string }[] => [{ id, name: '' }];

/**
 * The secrets of the tokens. `root` may do everything. The other tokens get read rights from a
 * policy or a role.
 */
export const SECRETS: Readonly<Record<'root' | 'direct' | 'byRole' | 'expiring', string>> = {
  root: idOf(1),
  direct: idOf(2),
  byRole: idOf(3),
  expiring: idOf(4),
};
/** The time that the token `expiring` has left at the start. */
const TOKEN_LIFE_MS = 1500;

const POLICY_ID = idOf(5);
const ROLE_ID = idOf(6);

/** Sets of ACL rules, from the most permissive one to the empty one. */
export const RULES: readonly string[] = [
  'key_prefix "" { policy = "read" } service_prefix "" { policy = "read" } node_prefix "" { policy = "read" }',
  'key "a" { policy = "read" } service "web" { policy = "read" } node "n1" { policy = "read" }',
  '',
];

function tokenOf(secretId: string, grants: Partial<TokenDefinition>): TokenDefinition {
  return { ...emptyToken, secretId, accessorId: secretId.replace('-1111', '-2222'), ...grants };
}

export function setPolicy(rules: string, type: 'create' | 'update' = 'update'): Command {
  const policy = { id: POLICY_ID, name: 'reader', description: '', datacenters: [] };
  return { type: `acl-policy-${type}`, ...policy, rules };
}

export function setRole(hasPolicy: boolean, type: 'create' | 'update' = 'update'): Command {
  const grants = { serviceIdentities: [], nodeIdentities: [], templatedPolicies: [] };
  const role = { id: ROLE_ID, name: 'readers', description: '', ...grants };
  return { type: `acl-role-${type}`, ...role, policies: hasPolicy ? linkTo(POLICY_ID) : [] };
}

/** Attaches the policy to the token `direct` or to the anonymous token, or detaches it. */
export function setToken(name: 'direct' | 'anonymous', hasPolicy: boolean): Command {
  const token = name === 'direct' ? tokenOf(SECRETS.direct, {}) : anonymousToken;
  const policies = hasPolicy ? linkTo(POLICY_ID) : [];
  return { type: 'acl-token-update', token: { ...token, policies }, nowMs: 0 };
}

/** Creates a token with a policy of its own. Its secret is `secretOf(number)`. */
export function addCaller(number: number, rules: string): readonly Command[] {
  const token = tokenOf(secretOf(number), { policies: linkTo(secretOf(number)) });
  return [setRulesOf(number, rules, 'create'), { type: 'acl-token-create', ...token }];
}

export function setRulesOf(
  number: number,
  rules: string,
  type: 'create' | 'update' = 'update',
): Command {
  const policy = { id: secretOf(number), name: `p${number}`, description: '', datacenters: [] };
  return { type: `acl-policy-${type}`, ...policy, rules };
}

export function secretOf(number: number): string {
  return `00000000-1111-4111-8111-${String(number).padStart(12, '0')}`;
}

export function deleteToken(secretId: string): Command {
  return { type: 'acl-token-delete', accessorId: tokenOf(secretId, {}).accessorId };
}

export function put(key: string, value: string): Extract<Command, { type: 'kv-set' }> {
  return { type: 'kv-set', key, value: Buffer.from(value), flags: 0n };
}

/** Registers an instance on the node `n<number>`, whose address is `10.0.0.<number>`. */
export function register(
  number: number,
  service: string,
  status: CheckStatus = 'passing',
): Command {
  const node = { node: `n${number}`, address: `10.0.0.${number}`, datacenter: 'dc1' };
  return {
    type: 'register',
    node: { ...node, id: '', taggedAddresses: {}, meta: {} },
    skipNodeUpdate: false,
    service: serviceWith({ service, id: service }),
    checks: [checkWith({ checkId: service, serviceId: service, node: node.node, status })],
  };
}

export function deregister(number: number, serviceId: string): Command {
  return { type: 'deregister', node: `n${number}`, serviceId, checkId: '', datacenter: 'dc1' };
}

/** The commands that build the initial state: tokens, one key and two instances. */
export function firstCommands(wallMs: number): readonly Command[] {
  const policies = linkTo(POLICY_ID);
  const tokens = [
    tokenOf(SECRETS.root, { policies: linkTo(builtInPolicies[0]?.id ?? '') }),
    tokenOf(SECRETS.direct, { policies }),
    tokenOf(SECRETS.byRole, { roles: linkTo(ROLE_ID) }),
    tokenOf(SECRETS.expiring, {
      policies,
      createTimeMs: wallMs - 60_000,
      expirationTimeMs: wallMs + TOKEN_LIFE_MS,
    }),
  ];
  return [
    { type: 'acl-built-ins', policies: builtInPolicies, tokens: [anonymousToken] },
    setPolicy(RULES[0] ?? '', 'create'),
    setRole(true, 'create'),
    ...tokens.map((token): Command => ({ type: 'acl-token-create', ...token })),
    put('a', 'first'),
    register(1, 'web'),
    register(2, 'web'),
  ];
}
