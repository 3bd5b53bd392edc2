import type { Configuration } from '@konsul/raft';
import type { AgentConfig } from '../config/agent-config.js';
import { decodeServerTags } from './gossip/member-tags.js';
import type { PoolMember } from './gossip/pool-member.js';

type Acl = Pick<AgentConfig['acl'], 'isEnabled' | 'defaultPolicy'>;

/**
 * The reason why a leader does not add a server to Raft, if there is one. A server without access
 * control would answer every read from its own copy of the data, and every write once it leads.
 * A leader that allows by default admits it, so that access control can be turned on and off
 * server by server.
 */
export function aclBlocker(
  server: { readonly name: string; readonly hasAcls: boolean },
  leader: Acl,
): string | undefined {
  if (server.hasAcls || leader.isEnabled !== true || leader.defaultPolicy !== 'deny') {
    return undefined;
  }
  return `${server.name} has no access control, and would serve all data without a token; give it the security_file or the block acl of the other servers`;
}

/** The facts by which a server judges whether it is kept out. */
export interface OwnAdmission {
  readonly config: { readonly datacenter: string; readonly acl: Acl };
  readonly raft: { readonly id: string; configuration(): Configuration };
  readonly lanServers: () => readonly PoolMember[];
}

/**
 * Describes that this server is outside Raft and lacks the access control of another server.
 * Gossip does not carry the default policy, so the leader may yet admit it.
 */
export function missingAcl({ config, raft, lanServers }: OwnAdmission): string | undefined {
  if (config.acl.isEnabled === true) return undefined;
  const guarded = lanServers().find(({ status, tags }) => {
    const server = decodeServerTags(tags);
    return status === 'alive' && server?.datacenter === config.datacenter && server.hasAcls;
  });
  if (guarded === undefined) return undefined;
  if (serversOf(raft.configuration()).some(({ id }) => id === raft.id)) return undefined;
  return `this server is not in the cluster, and has no access control, unlike ${guarded.name}`;
}

/** All members of a Raft group, with or without a vote. */
export function serversOf({
  voters,
  votersOutgoing,
  learners,
}: Configuration): readonly { id: string; address: string }[] {
  return [...voters, ...votersOutgoing, ...learners];
}
