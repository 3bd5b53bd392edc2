import type { AutopilotSettings } from '../../../../config/server-settings.js';
import {
  type AutopilotMoment,
  type HealthRecords,
  isDead,
  type ObservedServer,
  stabilizationMs,
} from './autopilot-rule.js';
import { type Candidate, chooseVoters, repairVoters } from './voter-choice.js';

/** The next step towards the voters that zones and versions call for. */
export type VoteStep =
  | { readonly type: 'none' }
  /** One change of the Raft configuration, so that no state between the two has fewer votes. */
  | {
      readonly type: 'change';
      readonly promoted: readonly string[];
      readonly demoted: readonly string[];
    }
  | { readonly type: 'transfer'; readonly to: string };

/** The zones and versions of the servers by id, and the time at which one last appeared or changed. */
export interface Labels {
  readonly byId: ReadonlyMap<string, string>;
  readonly changedAtMs: number;
}

export const NO_LABELS: Labels = { byId: new Map(), changedAtMs: 0 };

/** Whether versions decide which servers vote. */
export function isMigrationOn(settings: AutopilotSettings): boolean {
  return settings.upgradeVersionTag !== '' && !settings.disableUpgradeMigration;
}

/** Whether autopilot chooses the voters. Otherwise every stable server votes. */
export function choosesVoters(settings: AutopilotSettings): boolean {
  return settings.redundancyZoneTag !== '' || isMigrationOn(settings);
}

/** Updates the labels from new observations. */
export function followLabels(
  known: Labels,
  servers: readonly ObservedServer[],
  nowMs: number,
): Labels {
  const byId = new Map(
    servers.map(({ id, zone, upgradeVersion }) => [id, JSON.stringify([zone, upgradeVersion])]),
  );
  const isSame = [...byId].every(([id, label]) => known.byId.get(id) === label);
  return { byId, changedAtMs: isSame ? known.changedAtMs : nowMs };
}

/**
 * Judges which servers are fit to vote. A voter has failed once gossip and Raft agree that it is
 * dead, or once it has been unhealthy for the stabilization time.
 */
export function candidatesOf(
  servers: readonly ObservedServer[],
  health: HealthRecords,
  { settings, ...moment }: { readonly settings: AutopilotSettings } & AutopilotMoment,
): Candidate[] {
  return servers.map((server) => {
    const { id, zone, isLeader, isVoter, isVoteWanted, status } = server;
    const { isHealthy = false, sinceMs = moment.nowMs } = health.get(id) ?? {};
    const lastedMs = moment.nowMs - sinceMs;
    const isStable = isHealthy && lastedMs >= stabilizationMs(settings, moment);
    // A leader that has just started may not know all members yet.
    const isGone = status !== 'unknown' && isDead(server, settings);
    const hasFailed = !isHealthy && (isGone || lastedMs >= settings.serverStabilizationTimeMs);
    const version = isMigrationOn(settings) ? server.upgradeVersion : '';
    const isFit = isVoteWanted && (isVoter ? !hasFailed : isStable);
    return { id, zone, version, isLeader, isVoter, isHealthy, isFit };
  });
}

/**
 * Decides the next change of the votes.
 *
 * A failed voter is replaced at once. Every other change waits until the labels are settled, since
 * those of several servers arrive one by one, and a healthy voter gives its vote up only if all
 * chosen servers are healthy. The leader is never demoted: it hands over first, and its successor
 * comes to the same choice.
 */
export function planVotes(
  servers: readonly Candidate[],
  { countMin, isSettled }: { readonly countMin: number; readonly isSettled: boolean },
): VoteStep {
  const best = chooseVoters(servers, countMin);
  const isHealthyOneDemoted = servers.some(
    (server) => server.isVoter && server.isHealthy && !best.includes(server),
  );
  const isSafe = !isHealthyOneDemoted || best.every(({ isHealthy }) => isHealthy);
  const chosen = isSettled && isSafe ? best : repairVoters(servers, countMin);
  const leader = servers.find(({ isLeader }) => isLeader);
  if (leader === undefined) return { type: 'none' };
  if (chosen.includes(leader)) return changeTo(chosen, servers);
  const successor = chosen.find(({ isVoter, isHealthy }) => isVoter && isHealthy);
  if (successor !== undefined) return { type: 'transfer', to: successor.id };
  // The leader stands in for one chosen server, of its own zone if possible, so that the number of
  // voters and their spread over the zones hold until it has handed over.
  const waiting = chosen.find(({ zone }) => zone === leader.zone) ?? chosen.at(-1);
  const others = chosen.length > 1 ? chosen.filter((server) => server !== waiting) : chosen;
  return changeTo([leader, ...others], servers);
}

function changeTo(chosen: readonly Candidate[], servers: readonly Candidate[]): VoteStep {
  const promoted = chosen.filter(({ isVoter }) => !isVoter).map(({ id }) => id);
  const demoted = servers.filter((one) => one.isVoter && !chosen.includes(one)).map(({ id }) => id);
  const hasQuorum = chosen.filter(({ isHealthy }) => isHealthy).length * 2 > chosen.length;
  if (!hasQuorum || promoted.length + demoted.length === 0) return { type: 'none' };
  return { type: 'change', promoted, demoted };
}

/**
 * Whether a non-voter is meant to stay one, as any server can tell: it would not be chosen even if
 * all servers that are alive were stable.
 */
export function isMeantAsStandby(
  id: string,
  servers: readonly ObservedServer[],
  settings: AutopilotSettings,
): boolean {
  const candidates = servers.map((server): Candidate => {
    const isHealthy = server.status === 'alive';
    const version = isMigrationOn(settings) ? server.upgradeVersion : '';
    return { ...server, version, isHealthy, isFit: isHealthy && server.isVoteWanted };
  });
  return !chooseVoters(candidates, settings.minQuorum).some((server) => server.id === id);
}
