import { compareVersions } from './versions.js';

/** The smallest number of voters that survives a failure. */
export const RESILIENT_VOTER_COUNT = 3;

/** A server of the Raft group, with the facts that decide whether it should vote. */
export interface Candidate {
  readonly id: string;
  /** Empty if the server has no redundancy zone. It then counts as a zone of its own. */
  readonly zone: string;
  /** Empty if the server has no version, or if versions do not matter. */
  readonly version: string;
  readonly isLeader: boolean;
  readonly isVoter: boolean;
  readonly isHealthy: boolean;
  /**
   * Whether the server may hold a vote: a voter until it has failed, a non-voter once it is stable.
   * The gap between the two conditions keeps a short disturbance from moving a vote.
   */
  readonly isFit: boolean;
}

/** The newest version of the fit servers; empty if there is none. */
export function targetVersionOf(servers: readonly Candidate[]): string {
  const versions = servers.filter(({ isFit }) => isFit).map(({ version }) => version);
  return versions.sort((one, other) => compareVersions(other, one))[0] ?? '';
}

/**
 * Chooses the servers that should vote: one in each zone, and at least `countMin`. A group of
 * three or more voters never shrinks below three.
 *
 * The servers of the newest version are chosen before all others, once they can replace the voters.
 * Until then they get only the votes that no other server can take. A voter that is not fit keeps
 * its vote while no server can replace it, since it may return.
 */
export function chooseVoters(servers: readonly Candidate[], countMin: number): Candidate[] {
  const fit = servers.filter(({ isFit }) => isFit);
  const voters = servers.filter(({ isVoter }) => isVoter);
  const target = targetVersionOf(servers);
  const newest = ofVersion(fit, target);
  const older = fit.filter((server) => !newest.includes(server));
  const olderZoneCount = Math.max(
    0,
    ...older.map(({ version }) => zoneCountOf(ofVersion(older, version))),
  );
  const neededCount = Math.min(Math.max(countMin, RESILIENT_VOTER_COUNT), oddPartOf(voters.length));
  const canTakeOver =
    older.length === 0 ||
    (newest.length >= neededCount &&
      zoneCountOf(newest) >= Math.min(olderZoneCount, voters.length));
  const zoneCount = canTakeOver
    ? zoneCountOf(newest)
    : Math.max(olderZoneCount, zoneCountOf(voters.filter(({ isFit }) => isFit)));
  const resilientCount = voters.length >= RESILIENT_VOTER_COUNT ? RESILIENT_VOTER_COUNT : 0;
  const count = Math.max(countMin, zoneCount, resilientCount);
  const tiers = canTakeOver ? [newest, older] : [[...older, ...newest]];
  // An odd number of voters does not shrink by one: the quorum would be as large as before.
  const seatCount = count % 2 === 0 && voters.length === count + 1 ? voters.length : count;
  return fillSeats([...tiers, voters.filter(({ isFit }) => !isFit)], seatCount);
}

/** Keeps all fit voters, and only replaces the others and fills the group up to `countMin`. */
export function repairVoters(servers: readonly Candidate[], countMin: number): Candidate[] {
  const voters = servers.filter(({ isVoter }) => isVoter);
  const standbys = servers.filter(({ isVoter, isFit }) => !isVoter && isFit);
  const isLikeVoters = ({ version }: Candidate): boolean => ofVersion(voters, version).length > 0;
  const tiers = [
    voters.filter(({ isFit }) => isFit),
    [...standbys.filter(isLikeVoters), ...standbys.filter((server) => !isLikeVoters(server))],
    voters.filter(({ isFit }) => !isFit),
  ];
  return fillSeats(tiers, Math.max(countMin, voters.length));
}

/**
 * Takes servers from one tier after the other. Within a tier, the zone with the fewest votes comes
 * first, then the server whose choice changes least, then the order of the tier.
 */
function fillSeats(tiers: readonly (readonly Candidate[])[], seatCount: number): Candidate[] {
  const chosen: Candidate[] = [];
  const votesIn = ({ zone }: Candidate): number =>
    zone === '' ? 0 : chosen.filter((server) => server.zone === zone).length;
  const byPreference = (one: Candidate, other: Candidate): number =>
    votesIn(one) - votesIn(other) ||
    Number(other.isLeader) - Number(one.isLeader) ||
    Number(other.isVoter) - Number(one.isVoter) ||
    Number(other.isHealthy) - Number(one.isHealthy);
  for (const tier of tiers) {
    while (chosen.length < seatCount) {
      const [next] = tier.filter((server) => !chosen.includes(server)).sort(byPreference);
      if (next === undefined) break;
      chosen.push(next);
    }
  }
  return chosen;
}

function ofVersion(servers: readonly Candidate[], version: string): Candidate[] {
  return servers.filter((server) => compareVersions(server.version, version) === 0);
}

function zoneCountOf(servers: readonly Candidate[]): number {
  const named = servers.map(({ zone }) => zone).filter((zone) => zone !== '');
  return new Set(named).size + servers.length - named.length;
}

/** The largest odd number up to `count`. So many voters tolerate as many failures as `count` do. */
function oddPartOf(count: number): number {
  return count % 2 === 0 ? count - 1 : count;
}
