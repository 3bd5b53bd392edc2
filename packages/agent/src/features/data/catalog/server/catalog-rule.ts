import { ADDRESS_LOST_TAG } from '../../../../cluster/gossip/agent-tags.js';
import { decodeServerTags } from '../../../../cluster/gossip/member-tags.js';
import type { PoolMember } from '../../../../cluster/gossip/pool-member.js';
import { tableKey } from '../../../../store/byte-string.js';

export const SERF_HEALTH_NAME = 'Serf Health Status';
export const SERF_ALIVE_OUTPUT = 'Agent alive and reachable';
export const SERF_FAILED_OUTPUT = 'Agent not live or unreachable';

/** The data about a node in the catalogue that is compared with gossip. */
export interface CatalogView {
  readonly id: string;
  readonly address: string;
  readonly serfStatus: 'passing' | 'critical' | undefined;
  /** The port in the registered `consul` service; undefined: this service is not registered. */
  readonly serverPort: number | undefined;
}

export type CatalogAction =
  /** Register the node, its passing check and, for a server, its service. */
  | {
      readonly type: 'register-alive';
      readonly member: PoolMember;
      readonly serverPort: number | undefined;
    }
  /** Keep the node and set its `serfHealth` check to critical. */
  | { readonly type: 'register-failed'; readonly member: PoolMember }
  /** Remove the `consul` service of a node that is not a server any more. */
  | { readonly type: 'deregister-server'; readonly node: string }
  /** Remove the node with everything on it. */
  | { readonly type: 'deregister'; readonly node: string };

/**
 * The change to the catalogue that the state of one member requires; undefined: none.
 *
 * Gossip changes the catalogue, never the other way round. A leader never removes itself.
 */
export function catalogActionFor(
  member: PoolMember,
  current: CatalogView | undefined,
  leaderName: string,
): CatalogAction | undefined {
  switch (member.status) {
    case 'alive':
    case 'leaving': {
      // Such a member refutes its failure again and again, although nobody reaches it.
      if (ADDRESS_LOST_TAG in member.tags && current?.serfStatus === 'critical') return undefined;
      const serverPort = decodeServerTags(member.tags)?.rpcPort;
      const isInSync =
        current !== undefined &&
        current.serfStatus === 'passing' &&
        current.address === member.endpoint.host &&
        current.id === (member.tags['id'] ?? '') &&
        (serverPort === undefined || current.serverPort === serverPort);
      if (!isInSync) return { type: 'register-alive', member, serverPort };
      const isLeftOver = serverPort === undefined && current.serverPort !== undefined;
      return isLeftOver ? { type: 'deregister-server', node: member.name } : undefined;
    }
    case 'failed':
      // A member that failed before it was registered is not added to the catalogue.
      if (current === undefined || current.serfStatus === 'critical') return undefined;
      return { type: 'register-failed', member };
    case 'left':
      if (current === undefined || member.name === leaderName) return undefined;
      return { type: 'deregister', node: member.name };
  }
}

/**
 * Whether a living member has the name of a node with another id. That is another machine, or the
 * same one after it lost its data. The old node must be removed first: otherwise its name stays
 * reserved, and it keeps services that no machine runs.
 */
export function isSuccessor(member: PoolMember, current: CatalogView | undefined): boolean {
  const id = member.tags['id'] ?? '';
  const isAlive = member.status === 'alive' || member.status === 'leaving';
  return isAlive && id !== '' && current !== undefined && current.id !== '' && current.id !== id;
}

/**
 * Finds the nodes that gossip registered and that the pool does not list any more, because the pool
 * dropped them while there was no leader. Nodes without the `serfHealth` check were registered by
 * other programs and are kept. The generator yields undefined for each member and each node that
 * is kept, so that the caller can pause.
 */
export function* reapedNodes(
  catalogNodes: Iterable<{ readonly node: string; readonly hasSerfCheck: boolean }>,
  members: readonly PoolMember[],
  leaderName: string,
): Generator<string | undefined> {
  const known = new Set([tableKey(leaderName)]);
  for (const { name } of members) {
    known.add(tableKey(name));
    yield undefined;
  }
  for (const found of catalogNodes) {
    yield !known.has(tableKey(found.node)) && found.hasSerfCheck ? found.node : undefined;
  }
}
