import { AGENT_SERVICES } from '../../../config/agent-services.js';
import type { AclDemand, AclPermissions } from '../../../request/access-rule.js';
import { tableKey } from '../../../store/byte-string.js';
import { type State, treeOf } from '../../../store/state.js';
import { SERVER_SERVICE } from './reserved-names.js';
import { serviceTable } from './table.js';

/**
 * Lets a caller that may write a server's node register there the services that a server reports by
 * itself. An agent token with only a node identity is then enough for a server, as it is in Consul.
 */
export function withServerServices(may: AclPermissions, state: State): AclPermissions {
  const isGranted = ({ resource, name, onNode }: AclDemand): boolean =>
    resource === 'service' &&
    onNode !== undefined &&
    AGENT_SERVICES.includes(name) &&
    treeOf(state, serviceTable).get(tableKey(onNode, SERVER_SERVICE)) !== undefined &&
    may({ resource: 'node', name: onNode, access: 'write' });
  return Object.assign((demand: AclDemand) => may(demand) || isGranted(demand), may);
}
