import { isSameSecret } from '../kit/same-secret.js';
import type { AclPermissions } from '../request/access-rule.js';
import type { AgentAuthorizer } from '../request/authorizer.js';

/** The accessor id that error texts and logs show for the agent's recovery token. */
const RECOVERY_ACCESSOR = 'agent-recovery';

/**
 * Lets the holder of the agent's recovery token control this agent and see its members, even if no
 * server answers. The wrapped authorizer decides about all other tokens.
 */
export function withRecovery(
  authorizer: AgentAuthorizer,
  options: { readonly nodeName: string; readonly token: () => string },
): AgentAuthorizer {
  const may: AclPermissions = ({ resource, name, access }) =>
    resource === 'agent' ? name === options.nodeName : resource === 'node' && access === 'read';
  const permissions = Object.assign(may, {
    bearer: { accessorId: RECOVERY_ACCESSOR, isAnonymous: false },
  });
  return {
    permissionsOf: (secret) =>
      isSameSecret(secret, options.token()) ? permissions : authorizer.permissionsOf(secret),
  };
}
