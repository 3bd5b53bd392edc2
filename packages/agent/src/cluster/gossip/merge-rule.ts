import { consulVersionOf, decodeServerTags, POOL_TAG, segmentEndpoint } from './member-tags.js';
import type { PoolMember } from './pool-member.js';

/**
 * Returns the reason why a member does not belong in the LAN pool of a datacenter and segment, or
 * undefined if it belongs there. The texts are Consul's, because operators and their scripts look
 * for them.
 */
export function lanRefusal(
  member: PoolMember,
  pool: { readonly datacenter: string; readonly segment: string },
): string | undefined {
  const consul = consulRefusal(member);
  if (consul !== undefined) return consul;
  if (isOfWidePool(member)) {
    return `Member '${member.name}' is of a pool between datacenters, this is the LAN pool; join its LAN port`;
  }
  const datacenter = member.tags['dc'];
  if (datacenter !== pool.datacenter) {
    return `Member '${member.name}' part of wrong datacenter '${datacenter ?? ''}'`;
  }
  const segment = member.tags['segment'] ?? '';
  if (segment === pool.segment) return undefined;
  const refusal = `Member '${member.name}' part of wrong segment '${segment}' (expected '${pool.segment}')`;
  if (decodeServerTags(member.tags) === undefined) return refusal;
  // A server belongs to the default segment, but may also be in the pools of other segments. Its
  // tags then contain an address for each of these pools.
  const listener = segmentEndpoint(member.tags, pool.segment);
  if (listener === undefined) return `${refusal}: this server does not bridge it`;
  const isOther = listener.port > 0 && listener.port !== member.endpoint.port;
  return isOther ? `${refusal}: its port here is ${listener.port}` : undefined;
}

/**
 * Checks that no two of the joining members, or one of them and this agent, have the same node id.
 * Returns the reason if they do, and otherwise undefined.
 */
export function idConflict(
  members: readonly PoolMember[],
  own: { readonly name: string; readonly id: string },
): string | undefined {
  const nameById = new Map([[own.id, own.name]]);
  for (const { name, tags, status } of members) {
    const id = tags['id'] ?? '';
    if (id === '' || status === 'left' || status === 'failed') continue;
    const holder = nameById.get(id);
    if (holder !== undefined && holder !== name) {
      return `Member '${name}' has conflicting node ID '${id}' with member '${holder}'`;
    }
    nameById.set(id, name);
  }
  return undefined;
}

/**
 * Returns the reason why a member does not belong in a pool of servers, or undefined if it belongs
 * there.
 */
export function serverPoolRefusal(
  member: PoolMember,
  datacenters: ReadonlySet<string> | undefined,
): string | undefined {
  const consul = consulRefusal(member);
  if (consul !== undefined) return consul;
  const tags = decodeServerTags(member.tags);
  if (tags === undefined) return `Member '${member.name}' is not a server`;
  if (!member.name.endsWith(`.${tags.datacenter}`) || tags.wanJoinPort !== undefined) {
    const port = tags.wanJoinPort === undefined ? '' : `, which is ${tags.wanJoinPort}`;
    return `Member '${member.name}' is of a LAN pool, this one is between datacenters; join its WAN port${port}`;
  }
  if (datacenters !== undefined && !datacenters.has(tags.datacenter)) {
    return `Member '${member.name}' part of wrong datacenter '${tags.datacenter}'`;
  }
  return undefined;
}

/**
 * Consul gossips like Konsul, but its servers speak another protocol. A common pool would make each
 * leader add the other program's servers to its Raft group.
 */
function consulRefusal({ name, tags }: PoolMember): string | undefined {
  const version = consulVersionOf(tags);
  if (version === undefined) return undefined;
  return `Member '${name}' is refused: this is Consul ${version}, whose agents cannot share a pool with Konsul's`;
}

/**
 * Whether a server's tags are those of a pool between datacenters. Older releases have no tag that
 * says so. Their servers are recognised by the name `name.datacenter`, and by the absence of tags
 * that only LAN pools contain.
 */
function isOfWidePool({ name, tags }: PoolMember): boolean {
  if (tags[POOL_TAG] !== undefined) return true;
  const server = decodeServerTags(tags);
  if (server === undefined || !name.endsWith(`.${server.datacenter}`)) return false;
  return server.wanJoinPort === undefined && server.clusterId === undefined;
}
