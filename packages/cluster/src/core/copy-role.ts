import { type GroupChoice, isRestored, rivalProblem, workingGroupOf } from './founding.js';
import { type GroupView, reportOf } from './group-view.js';
import { isAlive, type Member, serversOf, withoutCopies } from './member.js';

// The rules for a member with the role `copy`: a learner of Raft that keeps its log in memory. Nothing counts
// on what it holds, so it has a new id at each start, and may drop its data at any time. The `members` below
// are those with directories.

/** A copy enters a group only once that works, and so has no part in a founding. */
export function chooseGroupOfCopy(members: readonly Member[]): GroupChoice {
  const group = workingGroupOf(members);
  if (group !== undefined) return { type: 'enter', group };
  const reason =
    'this copy waits for the members with directories, which bootstrap and hold the store';
  return { type: 'wait', reason };
}

/** Says why a copy must drop its data and join again; undefined if it need not. */
export function reasonToStartAnew(view: GroupView): string | undefined {
  const { own, members } = view;
  if (rivalProblem(members, own.group)?.state === 'other-history')
    return 'another store runs, as after a restore';
  const servers = [...serversOf(members, own.group).values()].filter(isAlive);
  const count = own.recovery?.count ?? 0;
  if (servers.some(({ server }) => (server.recovery?.count ?? 0) > count))
    return 'the store was recovered';
  const isDiverged = reportOf(view, own.id)?.fault === 'diverged';
  return isDiverged ? "it holds writes that the store's leader lacks" : undefined;
}

/**
 * Whether a restore meets the gossip of a copy, which outlives all voters and goes on showing their group.
 *
 * @param all - the members, copies included.
 */
export function isRestoreBesideCopy(all: readonly Member[]): boolean {
  const restores = ({ server }: Member): boolean =>
    server?.group === undefined ? server?.backup !== undefined : isRestored(server.group);
  return all.some(({ isCopy }) => isCopy) && withoutCopies(all).filter(isAlive).some(restores);
}

/** Hides the groups that have worked, and of which no server lives. */
export function withoutDeadGroups(members: readonly Member[]): readonly Member[] {
  const working = members.filter(({ server }) => server?.stage === 'working');
  const dead = new Set(working.map(({ server }) => server?.group));
  for (const { server } of members.filter(isAlive)) dead.delete(server?.group);
  return members.filter(({ server }) => !dead.has(server?.group));
}
