import type { Configuration } from '@konsul/raft';
import { OLDEST_PEER_RELEASE } from '../version.js';
import { buildOf, consulVersionOf, decodeServerTags } from './gossip/member-tags.js';
import { isLiving } from './gossip/merge-rule.js';
import type { PoolMember } from './gossip/pool-member.js';

const [MAJOR_MIN = 0, MINOR_MIN = 0] = OLDEST_PEER_RELEASE.split('.').map(Number);

/**
 * Returns the release of a living member if it is too old to run beside this one. A version with a
 * suffix is a development build, whose number says nothing about its age.
 */
export function oldReleaseOf(member: PoolMember): string | undefined {
  if (!isLiving(member) || consulVersionOf(member.tags) !== undefined) return undefined;
  const [release, major, minor] = /^(\d+)\.(\d+)\.\d+$/.exec(buildOf(member.tags)) ?? [];
  if (release === undefined) return undefined;
  return (Number(major) - MAJOR_MIN || Number(minor) - MINOR_MIN) < 0 ? release : undefined;
}

/** The view of a server whose data directory comes from an earlier release. */
export interface UpgradeFacts {
  readonly nodeId: string;
  readonly datacenter: string;
  readonly configuration: Configuration;
  /** The servers in the LAN pool, with any status. */
  readonly servers: readonly PoolMember[];
  /** Whether the server started so recently that gossip may not have reached the others yet. */
  readonly isStarting: boolean;
}

export type UpgradeVerdict =
  /** The server must stop if one of these is still running. */
  | { readonly type: 'skips'; readonly oldServers: readonly PoolMember[] }
  /** The server runs on, and is judged again. */
  | { readonly type: 'undecided' }
  /** The server never stops for the release of another one again. */
  | { readonly type: 'passed' };

/**
 * Judges whether an upgrade skips the oldest release that runs beside this one.
 *
 * An upgrade passes once upgraded servers are a majority. Before that, the old ones may only be
 * down or cut off. After it, the datacenter depends on the upgraded servers, so an old one that
 * returns must not stop them.
 */
export function judgeUpgrade(facts: UpgradeFacts): UpgradeVerdict {
  const { nodeId, datacenter, configuration, isStarting } = facts;
  const { voters, learners } = configuration;
  // A server without a Raft group is a new one.
  if (voters.length === 0) return { type: 'passed' };
  const others = facts.servers.filter(({ status, tags }) => {
    const server = decodeServerTags(tags);
    return status === 'alive' && server?.datacenter === datacenter && server.id !== nodeId;
  });
  const oldServers = others.filter((member) => oldReleaseOf(member) !== undefined);
  if (oldServers.length > 0) return { type: 'skips', oldServers };
  const upgraded = new Set([nodeId, ...others.map(({ tags }) => tags['id'])]);
  const isMajority = 2 * voters.filter(({ id }) => upgraded.has(id)).length > voters.length;
  // An only voter is a majority before it has met its read replicas.
  const awaitsLearners = isStarting && others.length === 0 && learners.length > 0;
  return { type: isMajority && !awaitsLearners ? 'passed' : 'undecided' };
}

/** Names the old servers, and the ways out. */
export function skippedUpgradeText(oldServers: readonly PoolMember[]): string {
  const named = oldServers.map((member) => `${member.name} runs ${buildOf(member.tags)}`);
  return `${named.sort().join(', ')}, and this release runs only beside ${OLDEST_PEER_RELEASE} or later. Start this server with its former release or with ${OLDEST_PEER_RELEASE}, and upgrade all agents to ${OLDEST_PEER_RELEASE} first. Or stop all agents, and then start them with this release`;
}
