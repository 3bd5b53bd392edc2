import type { PoolMemberStatus } from '../../../../cluster/gossip/pool-member.js';
import type { AutopilotSettings } from '../../../../config/server-settings.js';
import { type BrokenLink, isBetween } from '../endpoints.js';

/** A server of the Raft group, as its leader sees it at one moment. */
export interface ObservedServer {
  readonly id: string;
  readonly address: string;
  /** The server's name in the LAN pool; empty if no member has this id. */
  readonly name: string;
  /** The status in the gossip pool; `unknown`: no member has this id. */
  readonly status: PoolMemberStatus | 'unknown';
  readonly version: string;
  /** The metadata of the server's node in the catalogue. */
  readonly meta: Readonly<Record<string, string>>;
  /** The value of the metadata that `redundancy_zone_tag` names; empty if there is none. */
  readonly zone: string;
  /** The value of the metadata that `upgrade_version_tag` names; empty if there is none. */
  readonly upgradeVersion: string;
  readonly isLeader: boolean;
  readonly isVoter: boolean;
  /** False if the server was configured as a non-voter. */
  readonly isVoteWanted: boolean;
  /** The time since the server's last contact with the leader; 0 for the leader itself. */
  readonly lastContactMs: number;
  /** The last log entry that the server is known to hold. */
  readonly lastIndex: number;
  /** True if the server has not applied its log, as while it loads a snapshot. */
  readonly cannotServe?: boolean;
}

/** Whether a server is healthy, and since when. */
export interface ServerHealth {
  readonly isHealthy: boolean;
  readonly sinceMs: number;
}

/** The health of every server, by id. */
export type HealthRecords = ReadonlyMap<string, ServerHealth>;

/** The time of a decision, and the time at which this leader began to watch. */
export interface AutopilotMoment {
  readonly nowMs: number;
  readonly beganAtMs: number;
}

/** The changes that a leader should make to its Raft group. */
export interface AutopilotPlan {
  /** Stable non-voters. All get a vote, unless zones or versions choose the voters. */
  readonly promoted: readonly ObservedServer[];
  /** Dead servers to remove from the group. */
  readonly removed: readonly ObservedServer[];
  /** Dead voters that must stay, because too few voters would be left without them. */
  readonly kept: readonly ObservedServer[];
}

/**
 * A new leader must observe the servers for this multiple of the stabilization time before it can
 * judge which are stable.
 */
const WATCHED_SHARE = 1.1;

/** Whether a server answers, follows the leader, keeps up with its log and can serve. */
export function isHealthy(
  server: ObservedServer,
  settings: AutopilotSettings,
  leaderIndex: number,
): boolean {
  if (server.isLeader) return true;
  return (
    server.status === 'alive' &&
    server.cannotServe !== true &&
    server.lastContactMs <= settings.lastContactThresholdMs &&
    leaderIndex - server.lastIndex <= settings.trailingLogCountMax
  );
}

/**
 * Updates the health records from new observations. Records of servers that are gone are dropped.
 */
export function followHealth(
  known: HealthRecords,
  servers: readonly ObservedServer[],
  { settings, nowMs }: { readonly settings: AutopilotSettings; readonly nowMs: number },
): HealthRecords {
  const leaderIndex = Math.max(0, ...servers.map(({ lastIndex }) => lastIndex));
  return new Map(
    servers.map((server) => {
      const before = known.get(server.id);
      const healthy = isHealthy(server, settings, leaderIndex);
      const sinceMs = before?.isHealthy === healthy ? before.sinceMs : nowMs;
      return [server.id, { isHealthy: healthy, sinceMs }];
    }),
  );
}

/**
 * How long a server must have been healthy before it gets a vote. Returns 0 on a new leader, which
 * has not observed the servers long enough to judge them, and so gives healthy ones a vote without
 * a wait.
 */
export function stabilizationMs(
  { serverStabilizationTimeMs }: AutopilotSettings,
  { nowMs, beganAtMs }: AutopilotMoment,
): number {
  const isWatchedLongEnough = nowMs - beganAtMs >= serverStabilizationTimeMs * WATCHED_SHARE;
  return isWatchedLongEnough ? serverStabilizationTimeMs : 0;
}

/**
 * Decides which servers get a vote and which are removed.
 *
 * Dead voters are removed because they still count towards the quorum size. If they stayed, a group
 * that loses one voter after another would end up without a leader, although enough servers are
 * alive. At most a minority is removed at a time, and `minQuorum` voters always stay. A server that
 * still follows the leader is not dead, whatever its gossip status.
 */
export function planAutopilot(
  servers: readonly ObservedServer[],
  health: HealthRecords,
  { settings, ...moment }: { readonly settings: AutopilotSettings } & AutopilotMoment,
): AutopilotPlan {
  const waitMs = stabilizationMs(settings, moment);
  const isLasting = ({ id }: ObservedServer, ofMs: number): boolean =>
    moment.nowMs - (health.get(id)?.sinceMs ?? moment.nowMs) >= ofMs;
  const promoted = servers.filter(
    (server) =>
      !server.isVoter &&
      server.isVoteWanted &&
      health.get(server.id)?.isHealthy === true &&
      isLasting(server, waitMs),
  );
  if (!settings.cleanupDeadServers) return { promoted, removed: [], kept: [] };
  const dead = servers.filter(
    (server) =>
      isDead(server, settings) &&
      // A server that gossip does not list counts as dead only after the stabilization time: a
      // leader that has just started may not know all members yet.
      (server.status !== 'unknown' || isLasting(server, settings.serverStabilizationTimeMs)),
  );
  const deadVoters = dead.filter(({ isVoter }) => isVoter);
  const voterCount = servers.filter(({ isVoter }) => isVoter).length;
  const removableCount = Math.max(
    0,
    Math.min(Math.floor((voterCount - 1) / 2), voterCount - settings.minQuorum),
  );
  return {
    promoted,
    removed: [...dead.filter(({ isVoter }) => !isVoter), ...deadVoters.slice(0, removableCount)],
    kept: deadVoters.slice(removableCount),
  };
}

/** Whether gossip has given a server up, and the leader has no contact with it either. */
export function isDead(server: ObservedServer, settings: AutopilotSettings): boolean {
  if (server.isLeader || server.status === 'alive' || server.status === 'leaving') return false;
  return server.lastContactMs > settings.lastContactThresholdMs;
}

export function healthyVoters(
  servers: readonly ObservedServer[],
  health: HealthRecords,
): readonly ObservedServer[] {
  return servers.filter(({ id, isVoter }) => isVoter && health.get(id)?.isHealthy === true);
}

/**
 * How many more voters may fail, whichever they are, while the rest is sure to elect a leader.
 *
 * One voter that reaches a majority is not enough, since its log may be too old for their votes. An
 * election is certain in a set of voters that each reach a majority within the set: the one with
 * the newest log wins. Each failure costs such a voter at most one vote. The best set is found by
 * dropping the voter with the fewest links, again and again.
 */
export function failureTolerance(
  servers: readonly ObservedServer[],
  health: HealthRecords,
  broken: readonly BrokenLink[] = [],
): number {
  const majority = Math.floor(servers.filter(({ isVoter }) => isVoter).length / 2) + 1;
  const names = healthyVoters(servers, health).map(({ name }) => name);
  const votesFor = (one: string): number =>
    names.filter((other) => !broken.some((link) => isBetween(link, one, other))).length;
  let tolerance = 0;
  while (names.length - majority > tolerance) {
    const votes = names.map(votesFor);
    const fewest = Math.min(...votes);
    tolerance = Math.max(tolerance, fewest - majority);
    names.splice(votes.indexOf(fewest), 1);
  }
  return tolerance;
}
