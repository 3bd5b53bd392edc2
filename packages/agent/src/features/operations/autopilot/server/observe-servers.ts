import type { Raft } from '@konsul/raft';
import { withoutFormerNames } from '../../../../cluster/gossip/former-names.js';
import { decodeServerTags } from '../../../../cluster/gossip/member-tags.js';
import type { PoolMember } from '../../../../cluster/gossip/pool-member.js';
import type { AutopilotSettings } from '../../../../config/server-settings.js';
import { tableKey } from '../../../../store/byte-string.js';
import { type State, treeOf } from '../../../../store/state.js';
import { nodeTable } from '../../../data/catalog/table.js';
import type { ObservedServer } from './autopilot-rule.js';
import type { ServingReports } from './serving-poll.js';

/** The sources of a server's knowledge about the others. */
export interface ServerSources {
  readonly config: { readonly datacenter: string };
  readonly raft: Raft<unknown>;
  readonly state: () => State;
  readonly lanServers: () => readonly PoolMember[];
  readonly servingReports: ServingReports;
}

/**
 * Describes the servers of the Raft group. Zones and versions come from the nodes' metadata in the
 * catalogue, so every leader sees the same ones, also of servers that are down.
 */
export function observeServers(
  { raft, lanServers, config, state, servingReports }: ServerSources,
  { redundancyZoneTag, upgradeVersionTag }: AutopilotSettings,
): ObservedServer[] {
  const {
    configuration,
    peers,
    lastIndex,
    role,
    leaderContactMs,
    fillingVoters = [],
  } = raft.status();
  const members = new Map(
    withoutFormerNames(lanServers()).flatMap((member) => {
      const tags = decodeServerTags(member.tags);
      const isOurs = tags !== undefined && tags.datacenter === config.datacenter;
      return isOurs ? [[tags.id, { member, tags }] as const] : [];
    }),
  );
  const voters = [...configuration.voters, ...configuration.votersOutgoing];
  const voterIds = new Set(voters.map(({ id }) => id));
  const addresses = new Map(
    [...configuration.learners, ...voters].map(({ id, address }) => [id, address]),
  );
  const nodes = treeOf(state(), nodeTable, 'id');
  return [...addresses].map(([id, address]) => {
    const known = members.get(id);
    const peer = peers.find((one) => one.id === id);
    const isOwn = id === raft.id;
    const serving = servingReports.stateOf(address);
    const isVoter = voterIds.has(id);
    // A voter is not doubted because a new leader has yet to ask it, but a vote must be earned.
    const isDoubted = serving === 'not-serving' || (serving === undefined && !isVoter && !isOwn);
    const meta = nodes.get(tableKey(id))?.meta ?? {};
    const label = (tag: string): string =>
      (Object.hasOwn(meta, tag) ? meta[tag]?.trim() : '') ?? '';
    return {
      id,
      address,
      name: known?.member.name ?? '',
      status: known?.member.status ?? 'unknown',
      version: known?.tags.build ?? '',
      meta,
      zone: label(redundancyZoneTag),
      upgradeVersion: label(upgradeVersionTag),
      isLeader: isOwn && role === 'leader',
      isVoter,
      isVoteWanted: known?.tags.isNonVoter !== true,
      lastContactMs: (isOwn ? leaderContactMs : peer?.lastContactMs) ?? Number.POSITIVE_INFINITY,
      lastIndex: isOwn ? lastIndex : (peer?.matchIndex ?? 0),
      cannotServe: isDoubted || fillingVoters.includes(id),
    };
  });
}
