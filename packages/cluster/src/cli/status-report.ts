import { COPY_EXPECT, someOf } from '../core/member.js';
import type { Loss } from '../core/placement/place.js';
import type { ListedMember, MemberStatus, ServerSummary } from '../node/status-service.js';

/** The output of `status -json`. Null stands for "not known", or for a group that no member has opened. */
export interface StatusReport {
  readonly cluster: string;
  /** There are no problems. */
  readonly isHealthy: boolean;
  /** The group of `replicate`. */
  readonly group: GroupReport | null;
  readonly store: GroupReport | null;
  readonly members: readonly MemberReport[];
  readonly problems: readonly string[];
  /** Facts that are no problems. */
  readonly notes: readonly string[];
}

export interface GroupReport {
  readonly id: string | null;
  readonly leader: string | null;
  readonly term: number | null;
  readonly voters: readonly string[];
  readonly missingVoters: readonly string[];
  readonly survives: Loss | null;
}

/** A member's part in one group. */
export interface ServerReport {
  readonly role: 'leader' | 'voter' | 'spare' | 'copy' | null;
  readonly appliedIndex: number | null;
  readonly commitIndex: number | null;
  /** The entries that the group has committed, and this member has not applied. */
  readonly lag: number | null;
}

/** A member, with its part in the group of `replicate`. */
export interface MemberReport extends ServerReport {
  readonly name: string;
  readonly state: ListedMember['state'];
  readonly region: string | null;
  readonly zone: string | null;
  readonly isReady: boolean | null;
  readonly canStop: boolean | null;
  readonly store: ServerReport | null;
  readonly problem: string | null;
}

/** The facts that a report is made of. */
export interface Findings {
  readonly clusterName: string;
  readonly members: readonly ListedMember[];
  /** The number of members that should run. If it is given, failed members are no problem as such. */
  readonly wantedCount: number | undefined;
}

const FAILED = 'it has failed. If it was replaced, give the number of members with -members';
const STORE_AWAITED = 'The store is bootstrapped once every member has opened it.';

/** Puts the members' answers together, and judges them. An unknown status is a problem. */
export function reportOf({ clusterName, members, wantedCount }: Findings): StatusReport {
  const statuses = members.flatMap((member) => statusOf(member) ?? []);
  const servers = statuses.flatMap(({ server }) => server ?? []);
  const stores = statuses.flatMap(({ store }) => store ?? []);
  const [newest] = [...servers].sort(byAuthority);
  const [newestStore] = [...stores].sort(byAuthority);
  const livingCount = members.filter(({ state }) => state !== 'failed').length;
  // A deployment that adds the store must not wait for it.
  const isStoreAwaited =
    stores.length > 0 && stores.length < livingCount && stores.every(({ groupId }) => !groupId);
  const rows = members.map((member) =>
    rowOf(isStoreAwaited ? withoutStoreProblem(member) : member, {
      newest,
      newestStore,
      livingCount,
    }),
  );
  const problems = [
    ...(newest === undefined ? [] : groupProblems('group', newest, servers)),
    ...(newestStore === undefined || isStoreAwaited
      ? []
      : groupProblems('store', newestStore, stores)),
    ...(livingCount < (wantedCount ?? 0)
      ? [`only ${livingCount} of ${wantedCount} members run`]
      : []),
    ...memberProblems(rows.filter(({ state }) => state !== 'failed' || wantedCount === undefined)),
  ];
  return {
    cluster: clusterName,
    isHealthy: problems.length === 0,
    group: groupReport(newest),
    store: groupReport(newestStore),
    members: rows,
    problems,
    notes: [
      ...(isStoreAwaited ? [STORE_AWAITED] : []),
      ...warningsOf('group', newest),
      ...warningsOf('store', newestStore),
    ],
  };
}

/** A cluster in two zones has a warning for good, and must still pass a deployment's check. */
function warningsOf(title: 'group' | 'store', newest: ServerSummary | undefined): string[] {
  return (newest?.placementWarnings ?? []).map((text) => `Warning for the ${title}: ${text}.`);
}

function withoutStoreProblem(member: ListedMember): ListedMember {
  if (member.state !== 'answered' || !member.status.isReady) return member;
  return { ...member, status: { ...member.status, problem: member.status.server?.problem } };
}

function groupReport(newest: ServerSummary | undefined): GroupReport | null {
  if (newest === undefined) return null;
  return {
    id: newest.groupId ?? null,
    leader: newest.leader ?? null,
    term: newest.term ?? null,
    voters: [...newest.voters].sort(),
    missingVoters: [...newest.missingVoters].sort(),
    survives: newest.survives ?? null,
  };
}

function statusOf(member: ListedMember): MemberStatus | undefined {
  return member.state === 'answered' ? member.status : undefined;
}

/** The leader of the latest term knows the group best, and otherwise the server that is furthest. */
function byAuthority(one: ServerSummary, other: ServerSummary): number {
  return (
    Number(other.isLeader) - Number(one.isLeader) ||
    (other.term ?? 0) - (one.term ?? 0) ||
    (other.commitIndex ?? 0) - (one.commitIndex ?? 0)
  );
}

function rowOf(
  member: ListedMember,
  cluster: {
    readonly newest: ServerSummary | undefined;
    readonly newestStore: ServerSummary | undefined;
    readonly livingCount: number;
  },
): MemberReport {
  const { name, state } = member;
  const { newest, newestStore, livingCount } = cluster;
  const status = statusOf(member);
  return {
    name,
    state,
    region: status?.place?.region ?? null,
    zone: status?.place?.zone ?? null,
    isReady: status?.isReady ?? null,
    canStop: status?.canStop ?? null,
    ...serverReport(name, status?.server, newest),
    store: newestStore === undefined ? null : serverReport(name, status?.store, newestStore),
    problem: problemOf(member, livingCount) ?? null,
  };
}

function serverReport(
  name: string,
  server: ServerSummary | undefined,
  newest: ServerSummary | undefined,
): ServerReport {
  const { appliedIndex = null, commitIndex = null, groupId } = server ?? {};
  const isInGroup = groupId !== undefined && groupId === newest?.groupId;
  const spareRole = isInGroup ? 'spare' : null;
  const otherRole = server?.expect === COPY_EXPECT ? 'copy' : spareRole;
  const voterRole = newest?.leader === name ? 'leader' : 'voter';
  const groupIndex = Math.max(newest?.commitIndex ?? 0, commitIndex ?? 0);
  return {
    role: newest?.voters.includes(name) ? voterRole : otherRole,
    appliedIndex,
    commitIndex,
    lag: isInGroup && appliedIndex !== null ? Math.max(0, groupIndex - appliedIndex) : null,
  };
}

function problemOf(member: ListedMember, livingCount: number): string | undefined {
  if (member.state === 'silent') return `it does not answer: ${member.reason}`;
  if (member.state !== 'answered') return FAILED;
  const { problem, isReady, memberCount } = member.status;
  if (problem !== undefined) return problem;
  if (!isReady) return 'it is not ready';
  if (memberCount === livingCount) return undefined;
  return `it counts ${memberCount} living members, while this list has ${livingCount}`;
}

function groupProblems(
  title: 'group' | 'store',
  newest: ServerSummary,
  servers: readonly ServerSummary[],
): string[] {
  const { leader, voters, missingVoters, expect = 0 } = newest;
  const groupIds = [...new Set(servers.flatMap(({ groupId }) => groupId ?? []))];
  const isFounded = groupIds.length > 0;
  return [
    groupIds.length > 1 && `the members belong to different ${title}s: ${someOf(groupIds)}`,
    leader === undefined && `the ${title} has no leader`,
    missingVoters.length > 0 && `the ${title} lacks the voter ${someOf([...missingVoters].sort())}`,
    isFounded && voters.length < expect && `the ${title} has ${voters.length} of ${expect} voters`,
  ].filter((problem) => problem !== false);
}

/** A problem of the group is reported by every member, so equal texts share a line. */
function memberProblems(rows: readonly MemberReport[]): string[] {
  const texts = new Set(rows.flatMap(({ problem }) => problem ?? []));
  return [...texts].map((text) => {
    const names = rows.filter(({ problem }) => problem === text).map(({ name }) => name);
    return `${names.join(', ')}: ${text}`;
  });
}
