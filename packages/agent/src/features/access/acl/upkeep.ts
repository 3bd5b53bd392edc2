import { type State, treeOf } from '../../../store/state.js';
import type { BuiltIns } from './bootstrap-commands.js';
import {
  agentPolicy,
  anonymousToken,
  builtInPolicies,
  emptyToken,
  managementPolicy,
} from './built-in.js';
import { policiesOf, tokensOf } from './lookup.js';
import { isExpired, type TokenDefinition } from './model.js';
import { tokenTable } from './table.js';

/** The description with which a leader creates the configured bootstrap token. */
export const INITIAL_DESCRIPTION = 'Initial Management Token';
/** The description of a token that `acl bootstrap` has made. */
export const BOOTSTRAP_DESCRIPTION = 'Bootstrap Token (Global Management)';
const AGENT_DESCRIPTION = 'Initial Agent Token';
const DNS_DESCRIPTION = 'Initial DNS Token';

/**
 * Whether the servers have made a token for their files, a bootstrap or a login. The description tells,
 * and not the secret, since the files may have changed since, or differ between servers.
 */
export function isMadeByServers({ description, authMethod }: TokenDefinition): boolean {
  const own = [INITIAL_DESCRIPTION, BOOTSTRAP_DESCRIPTION, AGENT_DESCRIPTION, DNS_DESCRIPTION];
  return own.includes(description) || authMethod !== '';
}

/** The initial management token, whose secret the configuration names. */
export function initialToken(
  secretId: string,
  ids: Pick<TokenDefinition, 'accessorId' | 'createTimeMs'>,
): TokenDefinition {
  return {
    ...emptyToken,
    ...ids,
    secretId,
    description: INITIAL_DESCRIPTION,
    policies: [{ id: managementPolicy.id, name: '' }],
  };
}

/** The initial agent token, whose secret the configuration names. */
export function agentToken(
  secretId: string,
  ids: Pick<TokenDefinition, 'accessorId' | 'createTimeMs'>,
): TokenDefinition {
  return {
    ...emptyToken,
    ...ids,
    secretId,
    description: AGENT_DESCRIPTION,
    policies: [{ id: agentPolicy.id, name: '' }],
  };
}

/** The token for DNS queries, whose secret the security file names. */
export function dnsToken(
  secretId: string,
  ids: Pick<TokenDefinition, 'accessorId' | 'createTimeMs'>,
): TokenDefinition {
  return {
    ...emptyToken,
    ...ids,
    secretId,
    description: DNS_DESCRIPTION,
    templatedPolicies: [{ templateName: 'builtin/dns', name: '', datacenters: [] }],
  };
}

/**
 * The built-in policies and tokens that are missing or outdated, or undefined if all are up to
 * date.
 */
export function missingBuiltIns(
  state: State,
  configured: readonly TokenDefinition[],
): BuiltIns | undefined {
  const wanted = [anonymousToken, ...configured];
  const isForAgents = configured.some(({ policies: [first] }) => first?.id === agentPolicy.id);
  const missing = {
    policies: [...builtInPolicies, ...(isForAgents ? [agentPolicy] : [])].filter(
      ({ id, rules }) => policiesOf(state).byId(id)?.rules !== rules,
    ),
    tokens: wanted.filter(({ secretId }) => tokensOf(state).bySecret(secretId) === undefined),
  };
  return missing.policies.length + missing.tokens.length === 0 ? undefined : missing;
}

/**
 * The accessor ids of expired tokens, either local or global ones: the earliest expiry first, at
 * most `countMax`.
 */
export function expiredTokens(
  state: State,
  nowMs: number,
  { isLocal, countMax }: { readonly isLocal: boolean; readonly countMax: number },
): readonly string[] {
  const expired: string[] = [];
  for (const { value } of treeOf(state, tokenTable, 'expiry').entries('')) {
    if (expired.length === countMax || !isExpired(value, nowMs)) break;
    if (value.isLocal === isLocal) expired.push(value.accessorId);
  }
  return expired;
}
