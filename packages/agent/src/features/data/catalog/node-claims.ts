import { tableKey } from '../../../store/byte-string.js';
import { type CommandFailure, commandFailure } from '../../../store/command-failure.js';
import { type State, treeOf } from '../../../store/state.js';
import { canonicalAddress } from './address-owner.js';
import type { NodeDefinition } from './model.js';
import { SERF_CHECK_ID } from './reserved-names.js';
import { checkTable, nodeTable } from './table.js';

/** The node metadata that holds an agent's segment. Every agent sends it. */
export const SEGMENT_META_KEY = 'consul-network-segment';

/**
 * Refuses the write of an agent whose node id belongs to an agent with another name or address. Only
 * gossip can tell a clone from a machine that was renamed or moved, so the leader's reconciler makes
 * those changes.
 */
export function claimFailure(state: State, claim: NodeDefinition): CommandFailure | undefined {
  if (claim.id === '' || !isAgent(claim)) return undefined;
  const holder = treeOf(state, nodeTable, 'id').get(tableKey(claim.id));
  if (holder === undefined) return undefined;
  if (tableKey(holder.node) === tableKey(claim.node) && !isElsewhere(holder, claim))
    return undefined;
  const gossipCheck = treeOf(state, checkTable).get(tableKey(holder.node, SERF_CHECK_ID));
  // Without that check, the reconciler may never care for the node.
  if (gossipCheck === undefined) return undefined;
  return commandFailure(
    'NODE_CONFLICT',
    `Node '${claim.node}' at ${claim.address} has conflicting node ID '${claim.id}' with node '${holder.node}' at ${holder.address}`,
  );
}

/** Whether a node is an agent's at another address. One that a program wrote proves nothing. */
export function isElsewhere(holder: NodeDefinition, claim: NodeDefinition): boolean {
  return isAgent(holder) && canonicalAddress(holder.address) !== canonicalAddress(claim.address);
}

function isAgent({ address, meta }: NodeDefinition): boolean {
  return address !== '' && meta[SEGMENT_META_KEY] !== undefined;
}
