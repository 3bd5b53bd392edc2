import { isRpcError } from '@konsul/rpc';
import type { Clock } from '@konsul/runtime';
import type { ClusterStatus } from '../cluster.js';
import type { GroupKind } from '../core/group-kind.js';
import { isAlive, type Member } from '../core/member.js';
import type { Place } from '../core/placement/place.js';
import { reasonOf } from '../errors.js';
import type { GroupStatus } from '../group.js';
import { DEFAULT_TIMEOUT_MS, OWN_PREFIX } from '../options.js';
import { textOfBytes } from '../wire/json.js';
import type { Links } from './links.js';
import type { Membership } from './membership.js';
import { within } from './waiting.js';

/** The request is empty. The answer is a {@link MemberStatus} as JSON. */
const STATUS_METHOD = `${OWN_PREFIX}status`;
/**
 * The member asks all members for their status, since an operator may reach only one of them. The
 * request is the time limit in milliseconds, and the answer a list of {@link ListedMember}, as JSON.
 */
export const STATUS_OF_ALL_METHOD: string = `${OWN_PREFIX}statusOfAll`;

/** The status of one member, by its own account. Later releases may add fields, but change none. */
export interface MemberStatus extends ClusterStatus {
  /** Undefined without `replicate`. */
  readonly server: ServerSummary | undefined;
  /** Undefined without `openStore`. */
  readonly store?: ServerSummary | undefined;
  readonly place?: Place | undefined;
}

/** A member's part in its group. */
export interface ServerSummary extends Omit<GroupStatus, 'raft'> {
  readonly expect: number | undefined;
  readonly term: number | undefined;
  readonly commitIndex: number | undefined;
  readonly appliedIndex: number | undefined;
}

/** A member with its status, or with the reason why that is not known. */
export type ListedMember = { readonly name: string } & (
  | { readonly state: 'answered'; readonly status: MemberStatus }
  | { readonly state: 'silent'; readonly reason: string }
  | { readonly state: 'failed' }
);

export interface StatusParts {
  readonly links: Links;
  readonly membership: Membership;
  readonly place: Place | undefined;
  readonly clock: Clock;
  readonly wake: () => Promise<void>;
  readonly clusterStatus: () => ClusterStatus;
  readonly groupStatus: (kind: GroupKind) => GroupStatus | undefined;
}

/** Answers `konsul-cluster status`. */
export function serveStatus(parts: StatusParts): void {
  const { links, membership } = parts;
  links.handle(STATUS_METHOD, async ({ deadlineMs }) => {
    // Waking waits for a silent voter, and this member must not seem silent, too.
    const waking = parts.wake().then(() => true);
    const isAwake = await within(parts.clock, (deadlineMs || DEFAULT_TIMEOUT_MS) / 2, waking);
    const status = ownStatus(parts);
    return Buffer.from(JSON.stringify(isAwake ? status : withoutTolerance(status)));
  });
  links.handle(STATUS_OF_ALL_METHOD, async (_, body) => {
    const timeoutMs = Number(textOfBytes(body)) || DEFAULT_TIMEOUT_MS;
    const asking = shownMembers(membership).map((one) => ask(links, one, timeoutMs));
    return Buffer.from(JSON.stringify(await Promise.all(asking)));
  });
}

function ownStatus(parts: StatusParts): MemberStatus {
  return {
    server: summaryOf('state', parts),
    store: summaryOf('store', parts),
    place: parts.place,
    ...parts.clusterStatus(),
  };
}

/** A store that is still waking does not know which voters are missing. */
function withoutTolerance(status: MemberStatus): MemberStatus {
  const store = status.store && { ...status.store, survives: undefined };
  return { ...status, canStop: false, store };
}

function summaryOf(
  kind: GroupKind,
  { membership, groupStatus }: StatusParts,
): ServerSummary | undefined {
  const group = groupStatus(kind);
  if (group === undefined) return undefined;
  const own = membership
    .ofGroup(kind)
    .all()
    .find(({ name }) => name === membership.name);
  return {
    id: group.id,
    groupId: group.groupId,
    problem: group.problem,
    leader: group.leader,
    isLeader: group.isLeader,
    voters: group.voters,
    missingVoters: group.missingVoters,
    survives: group.survives,
    placementWarnings: group.placementWarnings,
    expect: own?.server?.expect,
    term: group.raft?.term,
    commitIndex: group.raft?.commitIndex,
    appliedIndex: group.raft?.appliedIndex,
  };
}

/** Leaves out other members that have left, and failed ones whose directory runs at another address. */
function shownMembers(membership: Membership): readonly Member[] {
  const members = membership.all();
  const storeIds = new Map(
    membership
      .ofGroup('store')
      .all()
      .map(({ name, server }) => [name, server?.id]),
  );
  const idOf = ({ name, server }: Member): string | undefined => server?.id ?? storeIds.get(name);
  const runningIds = new Set(members.filter(isAlive).flatMap((member) => idOf(member) ?? []));
  return members.filter(
    (member) =>
      member.name === membership.name ||
      member.status === 'alive' ||
      (member.status === 'failed' && !runningIds.has(idOf(member) ?? '')),
  );
}

async function ask(links: Links, member: Member, timeoutMs: number): Promise<ListedMember> {
  const { name } = member;
  if (member.status === 'failed') return { name, state: 'failed' };
  try {
    const answer = await links.call(member, STATUS_METHOD, new Uint8Array(0), { timeoutMs });
    return { name, state: 'answered', status: JSON.parse(textOfBytes(answer)) };
  } catch (error) {
    if (isRpcError(error, 'CANCELLED')) return { name, state: 'failed' };
    const isLate = isRpcError(error, 'DEADLINE_EXCEEDED');
    const reason = isLate ? `timed out after ${timeoutMs / 1000} s` : reasonOf(error);
    return { name, state: 'silent', reason };
  }
}
