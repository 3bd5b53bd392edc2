// A leader creates the configured bootstrap token whenever no row has its secret. So the deletion of
// that token leaves a row without permissions, which callers do not see. Reducers must treat it like
// any other row, since all releases must decide a log entry alike.
import { emptyToken } from './built-in.js';
import type { TokenDefinition } from './model.js';

const DESCRIPTION = 'Deleted bootstrap token';

/** The row that takes the place of a deleted bootstrap token. */
export function deletedBootstrap(token: TokenDefinition): TokenDefinition {
  const { accessorId, secretId, isLocal, authMethod, createTimeMs, expirationTimeMs } = token;
  const fixed = { accessorId, secretId, isLocal, authMethod, createTimeMs, expirationTimeMs };
  return { ...emptyToken, ...fixed, description: DESCRIPTION };
}

/** Whether a row is that of a deleted bootstrap token. A token with permissions is never hidden. */
export function isDeletedBootstrap(token: TokenDefinition | undefined): boolean {
  if (token?.description !== DESCRIPTION) return false;
  const { policies, roles, serviceIdentities, nodeIdentities, templatedPolicies } = token;
  const grants = [policies, roles, serviceIdentities, nodeIdentities, templatedPolicies];
  return grants.every(({ length }) => length === 0);
}

/** The token of a row, as callers see it. */
export function unlessDeleted<Token extends TokenDefinition>(
  token: Token | undefined,
): Token | undefined {
  return isDeletedBootstrap(token) ? undefined : token;
}
