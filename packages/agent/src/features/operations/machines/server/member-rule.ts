import { ENROLS_TAG } from '../../../../cluster/gossip/agent-tags.js';
import { decodeServerTags } from '../../../../cluster/gossip/member-tags.js';
import { isLiving, nodeIdOf } from '../../../../cluster/gossip/merge-rule.js';
import type { PoolMember } from '../../../../cluster/gossip/pool-member.js';
import type { State } from '../../../../store/state.js';
import { canonicalAddress } from '../../../data/catalog/address-owner.js';
import { catalogViewOf } from '../../../data/catalog/server/catalog-reconciler.js';
import { machineNamed, machineWithId } from '../table.js';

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
  const machine = machineNamed(state, member.name);
  const ofId = machineWithId(state, nodeIdOf(member));
  if (machine === undefined && ofId === undefined && !isEnrolling(member)) return member;
  const isServer = decodeServerTags(member.tags) !== undefined;
  if (isServer && isLiving(member) && isBelieved(member)) return member;
  if (machine?.kind === 'enrolled') {
    return isSameMachine(member, machine.nodeId, machine.address)
      ? member
      : displaced(member, machine.nodeId);
  }
  if (machine?.kind === 'revoked' || ofId !== undefined) return undefined;
  if (isServer) return member;
  const node = catalogViewOf(state, member.name);
  if (node === undefined) return undefined;
  // An agent that restarts with its new security file keeps its health until it has enrolled.
  const isRestarted = machine === undefined && isSameMachine(member, node.id, node.address);
  return isRestarted && node.serfStatus === 'passing' ? member : displaced(member, node.id);
}

/** Gossip lists another machine under the name, so the node's own machine counts as failed. */
function displaced(member: PoolMember, nodeId: string): PoolMember | undefined {
  if (member.status === 'left') return undefined;
  return { ...member, status: 'failed', tags: { id: nodeId } };
}
