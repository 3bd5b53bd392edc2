import type { PlainPart } from '../../../config/plain-fields.js';
import type { Indexed } from '../../../store/indexed.js';

/** Links to a policy or a role. Only the id is stored, so a renamed object shows its new name at once. */
export interface AclLink {
  readonly id: string;
  readonly name: string;
}

/**
 * A service identity, which gives a token the usual rights to register one service and to discover
 * all others.
 */
export interface ServiceIdentity {
  readonly serviceName: string;
  /** The datacenters in which these rights apply; empty: all. */
  readonly datacenters: readonly string[];
}

/**
 * A node identity, which gives a token the usual rights to register one node and to discover
 * services, in one datacenter.
 */
export interface NodeIdentity {
  readonly nodeName: string;
  readonly datacenter: string;
}

/**
 * A policy that is generated from a template. `name` fills the template's variable, if it has one.
 */
export interface TemplatedPolicy {
  readonly templateName: string;
  readonly name: string;
  readonly datacenters: readonly string[];
}

/** All sources of the rights of a token or a role. */
export interface AclGrants {
  readonly policies: readonly AclLink[];
  readonly serviceIdentities: readonly ServiceIdentity[];
  readonly nodeIdentities: readonly NodeIdentity[];
  readonly templatedPolicies: readonly TemplatedPolicy[];
}

/** The fields of a policy. To add one, add a line here; see `PlainField` for its effects. */
export const policyFields = {
  id: ['text', 'A UUID, like all ids of access control.', { number: 1 }],
  name: ['text', 'Unique among policies.', { number: 2 }],
  description: ['text', 'Human-readable notes.', { number: 3 }],
  rules: ['text', 'The permissions that it gives.', { number: 4 }],
  datacenters: [
    'texts',
    'The datacenters where it applies; empty: all.',
    { number: 5, isLeftOutEmpty: true },
  ],
} as const;

/** A named set of rules. */
export type PolicyDefinition = PlainPart<typeof policyFields>;

/** The plain fields of a role. */
export const roleFields = {
  id: ['text', 'A UUID.', { number: 1 }],
  name: ['text', 'Unique among roles.', { number: 2 }],
  description: ['text', 'Human-readable notes.', { number: 3 }],
} as const;

/** A set of rights that several tokens share. */
export interface RoleDefinition extends PlainPart<typeof roleFields>, AclGrants {}

/** The plain fields of a token. */
export const tokenFields = {
  accessorId: ['text', 'Identifies the token without revealing its secret.', { number: 1 }],
  secretId: ['text', 'The secret that callers send.', { number: 2 }],
  description: ['text', 'Human-readable notes.', { number: 3 }],
} as const;

/** A secret that callers send, and the rights that it gives them. */
export interface TokenDefinition extends PlainPart<typeof tokenFields>, AclGrants {
  readonly roles: readonly AclLink[];
  /** Whether the token is valid in this datacenter alone. */
  readonly isLocal: boolean;
  /** The auth method whose login created the token; empty: the token comes from no login. */
  readonly authMethod: string;
  readonly createTimeMs: number;
  /** When the token expires; 0: never. */
  readonly expirationTimeMs: number;
}

/** A policy in the state. */
export interface AclPolicy extends PolicyDefinition, Indexed {}
/** A role in the state. */
export interface AclRole extends RoleDefinition, Indexed {}
/** A token in the state. */
export interface AclToken extends TokenDefinition, Indexed {}

/** Whether a token has expired. */
export function isExpired({ expirationTimeMs }: TokenDefinition, nowMs: number): boolean {
  return expirationTimeMs !== 0 && expirationTimeMs <= nowMs;
}
