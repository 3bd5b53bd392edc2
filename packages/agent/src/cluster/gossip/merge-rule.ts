import { formatEndpoint } from '@konsul/runtime/internal';
import { consulVersionOf, decodeServerTags, POOL_TAG, segmentEndpoint } from './member-tags.js';
import type { PoolMember } from './pool-member.js';

/** Why a pool does not take a member. `konsul explain` finds the cause by the code. */
export interface MemberRefusal {
  readonly code:
    | 'MEMBER_RUNS_CONSUL'
    | 'MEMBER_OF_OTHER_POOL'
    | 'MEMBER_OF_OTHER_DATACENTER'
    | 'MEMBER_OF_OTHER_SEGMENT'
    | 'MEMBER_OF_OTHER_CLUSTER'
    | 'DATACENTER_NAME_CONFLICT'
    | 'NODE_ID_TAKEN';
  readonly reason: string;
}

/**
 * Returns the reason why a member does not belong in the LAN pool of a datacenter and segment, or
 * undefined if it belongs there. The texts are Consul's, because operators and their scripts look
 * for them.
 */
export function lanRefusal(
  member: PoolMember,
  pool: { readonly datacenter: string; readonly segment: string },
): MemberRefusal | undefined {
  const consul = consulRefusal(member);
  if (consul !== undefined) return consul;
  if (isOfWidePool(member)) {
    const reason = `Member '${member.name}' is of a pool between datacenters, this is the LAN pool; join its LAN port`;
    return { code: 'MEMBER_OF_OTHER_POOL', reason };
  }
  const datacenter = member.tags['dc'];
  if (datacenter !== pool.datacenter) return datacenterRefusal(member, datacenter ?? '');
  const reason = segmentProblem(member, pool.segment);
  return reason === undefined ? undefined : { code: 'MEMBER_OF_OTHER_SEGMENT', reason };
}

function datacenterRefusal({ name }: PoolMember, datacenter: string): MemberRefusal {
  const reason = `Member '${name}' part of wrong datacenter '${datacenter}'`;
  return { code: 'MEMBER_OF_OTHER_DATACENTER', reason };
}

function segmentProblem(member: PoolMember, wanted: string): string | undefined {
  const segment = member.tags['segment'] ?? '';
  if (segment === wanted) return undefined;
  const refusal = `Member '${member.name}' part of wrong segment '${segment}' (expected '${wanted}')`;
  if (decodeServerTags(member.tags) === undefined) return refusal;
  // A server belongs to the default segment, but may also be in the pools of other segments. Its
  // tags then contain an address for each of these pools.
  const listener = segmentEndpoint(member.tags, wanted);
  if (listener === undefined) return `${refusal}: this server does not bridge it`;
  const isOther = listener.port > 0 && listener.port !== member.endpoint.port;
  return isOther ? `${refusal}: its port here is ${listener.port}` : undefined;
}

/** Two living members with one node id. */
export interface IdConflict {
  readonly member: PoolMember;
  readonly holder: PoolMember;
}

/** The pool of this agent. Each lookup takes constant time. */
export interface KnownMembers {
  readonly own: PoolMember;
  member(name: string): PoolMember | undefined;
  namesWith(id: string): Iterable<string>;
}

/**
 * Finds the conflict that forbids a join with a peer that lists these members. Both sides of a
 * clone's join find it. Conflicts between third parties are left to the catalogue, or one clone
 * that got in would keep everybody else from joining.
 */
export function idConflict(
  members: readonly PoolMember[],
  known: KnownMembers,
): IdConflict | undefined {
  const { own } = known;
  const living = members.filter(isLiving);
  for (const member of living) {
    const id = nodeIdOf(member);
    if (id === '' || (living.length > 1 && id !== nodeIdOf(own))) continue;
    if (isTwin(member, own)) return { member, holder: own };
    // A member that returns is no newcomer, even if its clone has joined meanwhile.
    if (isListed(member, known.member(member.name))) continue;
    const holder = [
      own,
      ...[...known.namesWith(id)].flatMap((name) => known.member(name) ?? []),
    ].find((other) => isRival(member, other) && !members.some((entry) => isListed(other, entry)));
    if (holder !== undefined) return { member, holder };
  }
  return undefined;
}

/** Describes a conflict for the condition `node-conflict`. The text begins like Consul's. */
export function idConflictFailure({ member, holder }: IdConflict): {
  readonly subject: string;
  readonly evidence: string;
} {
  const id = nodeIdOf(member);
  const places = `${formatEndpoint(member.endpoint)} and ${formatEndpoint(holder.endpoint)}`;
  return {
    subject: idSubject(id),
    evidence: `Member '${member.name}' has conflicting node ID '${id}' with member '${holder.name}' (at ${places})`,
  };
}

export function idSubject(id: string): string {
  return `node ID ${id}`;
}

/** In lower case, as the catalogue compares ids; empty: the member has none. */
export function nodeIdOf({ tags }: PoolMember): string {
  return (tags['id'] ?? '').toLowerCase();
}

export function isLiving({ status }: PoolMember): boolean {
  return status === 'alive' || status === 'leaving';
}

/** Two agents cannot listen on one port, so two such members are names of the same machine. */
export function isSamePlace(one: PoolMember, other: PoolMember): boolean {
  return one.endpoint.host === other.endpoint.host && one.endpoint.port === other.endpoint.port;
}

function isRival(member: PoolMember, other: PoolMember): boolean {
  const isOther = other.name !== member.name && !isSamePlace(member, other);
  return isOther && isLiving(other) && nodeIdOf(other) === nodeIdOf(member);
}

/**
 * Whether two members differ only in their ports. The catalogue refuses a namesake by its address,
 * and cannot tell these apart.
 */
function isTwin(member: PoolMember, own: PoolMember): boolean {
  return (
    isListed(member, own) && member.endpoint.host === own.endpoint.host && !isSamePlace(member, own)
  );
}

function isListed(member: PoolMember, entry: PoolMember | undefined): boolean {
  return entry?.name === member.name && nodeIdOf(entry) === nodeIdOf(member);
}

/**
 * Returns the reason why a member does not belong in a pool of servers, or undefined if it belongs
 * there.
 */
export function serverPoolRefusal(
  member: PoolMember,
  datacenters: ReadonlySet<string> | undefined,
): MemberRefusal | undefined {
  const consul = consulRefusal(member);
  if (consul !== undefined) return consul;
  const tags = decodeServerTags(member.tags);
  const code = 'MEMBER_OF_OTHER_POOL';
  if (tags === undefined) return { code, reason: `Member '${member.name}' is not a server` };
  if (!member.name.endsWith(`.${tags.datacenter}`) || tags.wanJoinPort !== undefined) {
    const port = tags.wanJoinPort === undefined ? '' : `, which is ${tags.wanJoinPort}`;
    const reason = `Member '${member.name}' is of a LAN pool, this one is between datacenters; join its WAN port${port}`;
    return { code, reason };
  }
  if (datacenters !== undefined && !datacenters.has(tags.datacenter)) {
    return datacenterRefusal(member, tags.datacenter);
  }
  return undefined;
}

/**
 * Consul gossips like Konsul, but its servers speak another protocol. A common pool would make each
 * leader add the other program's servers to its Raft group.
 */
function consulRefusal({ name, tags }: PoolMember): MemberRefusal | undefined {
  const version = consulVersionOf(tags);
  if (version === undefined) return undefined;
  const reason = `Member '${name}' is refused: this is Consul ${version}, whose agents cannot share a pool with Konsul's`;
  return { code: 'MEMBER_RUNS_CONSUL', reason };
}

/**
 * Whether a server's tags are those of a pool between datacenters. Consul has no tag that
 * says so. Its servers are recognised by the name `name.datacenter`, and by the absence of tags
 * that only LAN pools contain.
 */
function isOfWidePool({ name, tags }: PoolMember): boolean {
  if (tags[POOL_TAG] !== undefined) return true;
  const server = decodeServerTags(tags);
  if (server === undefined || !name.endsWith(`.${server.datacenter}`)) return false;
  return server.wanJoinPort === undefined && server.clusterId === undefined;
}
