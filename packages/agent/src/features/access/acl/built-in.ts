import { AGENT_SERVICES } from '../../../config/agent-services.js';
import { plainPart } from '../../../config/plain-fields.js';
import { type PolicyDefinition, policyFields, type TokenDefinition, tokenFields } from './model.js';
import { namedRule, rulesOnEverything } from './rules/rule-text.js';

/** Replaces the secrets of tokens in answers to callers who may not write tokens. */
export const HIDDEN = '<hidden>';

/** Ids with this prefix are reserved for built-in policies and tokens. */
export const RESERVED_ID_PREFIX = '00000000-0000-0000-0000-0000000000';

/** The built-in policy that allows everything. */
export const managementPolicy: PolicyDefinition = plainPart(policyFields, {
  id: `${RESERVED_ID_PREFIX}01`,
  name: 'global-management',
  description: 'Allows everything.',
  rules: rulesOnEverything('write'),
});

/** Policies that always exist. Their rules are fixed; their names can be changed. */
export const builtInPolicies: readonly PolicyDefinition[] = [
  managementPolicy,
  plainPart(policyFields, {
    id: `${RESERVED_ID_PREFIX}02`,
    name: 'builtin/global-read-only',
    description: 'Allows reading everything.',
    rules: rulesOnEverything('read'),
  }),
];

/** The rights that agents need to keep their nodes in the catalogue, whatever the nodes are called. */
export const agentPolicy: PolicyDefinition = plainPart(policyFields, {
  id: `${RESERVED_ID_PREFIX}10`,
  name: 'agents',
  description: 'Lets agents register their nodes.',
  rules: [
    namedRule('node_prefix', '', 'write'),
    namedRule('agent_prefix', '', 'read'),
    namedRule('service_prefix', '', 'read'),
    ...AGENT_SERVICES.map((name) => namedRule('service', name, 'write')),
  ].join(''),
});

/** A token without any rights, as a base for other tokens. */
export const emptyToken: TokenDefinition = {
  ...plainPart(tokenFields, {}),
  policies: [],
  serviceIdentities: [],
  nodeIdentities: [],
  templatedPolicies: [],
  roles: [],
  isLocal: false,
  authMethod: '',
  createTimeMs: 0,
  expirationTimeMs: 0,
};

/** The token of callers who send none. */
export const anonymousToken: TokenDefinition = {
  ...emptyToken,
  accessorId: `${RESERVED_ID_PREFIX}02`,
  secretId: 'anonymous',
  description: 'Anonymous Token',
};

/** Whether the id belongs to a built-in policy. */
export function isBuiltIn(id: string): boolean {
  return builtInPolicies.some((policy) => policy.id === id);
}
