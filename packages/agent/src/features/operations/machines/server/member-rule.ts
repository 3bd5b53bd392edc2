import { ENROLS_TAG } from '../../../../cluster/gossip/agent-tags.js';
import { decodeServerTags } from '../../../../cluster/gossip/member-tags.js';
import { isLiving, nodeIdOf } from '../../../../cluster/gossip/merge-rule.js';
import type { PoolMember } from '../../../../cluster/gossip/pool-member.js';
import { tableKey } from '../../../../store/byte-string.js';
import { type State, treeOf } from '../../../../store/state.js';
import { canonicalAddress } from '../../../data/catalog/address-owner.js';
import type { CatalogNode } from '../../../data/catalog/model.js';
import { SEGMENT_META_KEY } from '../../../data/catalog/node-claims.js';
import { catalogViewOf } from '../../../data/catalog/server/catalog-reconciler.js';
import type { CatalogView } from '../../../data/catalog/server/catalog-rule.js';
import { nodeTable } from '../../../data/catalog/table.js';
import { enrolmentOf, machineNamed, machineWithId } from '../table.js';

/** Whether a member says that it enrols. It then counts as a node only once it has. */
export function isEnrolling({ tags }: PoolMember): boolean {
  return tags[ENROLS_TAG] !== undefined;
}

/** Whether a member has this node id and address. */
export function isSameMachine(member: PoolMember, nodeId: string, address: string): boolean {
  return (
    nodeIdOf(member) === nodeId.toLowerCase() &&
    canonicalAddress(member.endpoint.host) === canonicalAddress(address)
  );
}

/**
 * The member as the catalogue may follow it; undefined: not at all. Every client has the gossip
 * key, so gossip may report the health of an enrolled node, but never its id or address.
 *
 * @param isBelieved - whether a living member has proven that it is a server.
 */
export function followedMember(
  member: PoolMember,
  state: State,
  isBelieved: (member: PoolMember) => boolean,
): PoolMember | undefined {
  if (enrolmentOf(state) === undefined && !isEnrolling(member)) return member;
  const isServer = decodeServerTags(member.tags) !== undefined;
  if (isServer && isLiving(member) && isBelieved(member)) return member;
  const machine = machineNamed(state, member.name);
  if (machine?.kind === 'enrolled') {
    return isSameMachine(member, machine.nodeId, machine.address)
      ? member
      : displaced(member, machine.nodeId);
  }
  if (machine?.kind === 'revoked' || machineWithId(state, nodeIdOf(member))) return undefined;
  const node = catalogViewOf(state, member.name);
  if (node !== undefined && isExternal(node)) return undefined;
  if (isServer) return member;
  if (machine === undefined && !isEnrolling(member))
    return hasReservedId(member, state) ? undefined : member;
  if (node?.serfStatus === undefined) return undefined;
  // An agent that restarts with its new security file keeps its health until it has enrolled.
  const isRestarted = machine === undefined && isSameMachine(member, node.id, node.address);
  return isRestarted && node.serfStatus === 'passing' ? member : displaced(member, node.id);
}

/** Whether a program has registered a node, and no agent. */
function isExternal({ node, serfStatus }: CatalogView & { readonly node: CatalogNode }): boolean {
  return serfStatus === undefined && node.meta[SEGMENT_META_KEY] === undefined;
}

/** Whether a member has the id of a server or an external node, which the catalogue would rename. */
function hasReservedId(member: PoolMember, state: State): boolean {
  const name = treeOf(state, nodeTable, 'id').get(tableKey(nodeIdOf(member)))?.node;
  const node = name === undefined ? undefined : catalogViewOf(state, name);
  if (name === undefined || node === undefined) return false;
  return isExternal(node) || machineNamed(state, name)?.kind === 'server';
}

/** Gossip lists another machine under the name, so the node's own machine counts as failed. */
function displaced(member: PoolMember, nodeId: string): PoolMember | undefined {
  if (member.status === 'left') return undefined;
  return { ...member, status: 'failed', tags: { id: nodeId } };
}
