import { tableKey } from '../../../store/byte-string.js';
import { type CommandFailure, commandFailure } from '../../../store/command-failure.js';
import { type State, treeOf } from '../../../store/state.js';
import type { AuthMethodDefinition } from './model.js';
import { readMethodConfig } from './proof/method-config.js';
import { authMethodTable } from './table.js';

/**
 * Whether a method trusts an OpenID Connect issuer and names no audience. The ID tokens of such an
 * issuer always name one, so the method refuses them all.
 */
function lacksAudience(method: AuthMethodDefinition): boolean {
  const config = readMethodConfig(method);
  return config.type === 'jwt' && config.keys.type === 'discovery' && config.audiences.length === 0;
}

/** The names of the stored methods that lack an audience. They come from Consul or an earlier release. */
export function methodsWithoutAudience(state: State): readonly string[] {
  return Array.from(treeOf(state, authMethodTable).entries(), ({ value }) => value)
    .filter(lacksAudience)
    .map(({ name }) => name);
}

/** Refuses a method that lacks an audience. One that is stored so can be changed, since its tokens may name none. */
export function audienceProblem(
  method: AuthMethodDefinition,
  state: State,
): CommandFailure | undefined {
  const stored = treeOf(state, authMethodTable).get(tableKey(method.name));
  if (!lacksAudience(method) || (stored !== undefined && lacksAudience(stored))) return undefined;
  return commandFailure(
    'INVALID',
    "Invalid Auth Method: 'OIDCDiscoveryURL' needs 'BoundAudiences', the claim aud of the tokens that are meant for Konsul; if they have no such claim, use 'JWKSURL'",
  );
}
