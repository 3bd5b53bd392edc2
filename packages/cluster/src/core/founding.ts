import { kindOf, OPENERS } from './group-kind.js';
import {
  isAlive,
  isServer,
  type Member,
  machineOf,
  NO_BACKUP_FILE,
  type Server,
  type ServerMember,
  STAGES,
  START_ANEW,
  serversOf,
  someOf,
} from './member.js';

/** A founder waits until the members have not changed for this long. */
export const STILL_MS = 2_000;
export const ABANDON_PREFIX = 'empty-';
/**
 * Stands before each id in the name of a restored group, which directories store. It sorts before the
 * digits, so a restored group wins against an empty one.
 */
const RESTORED = '+';

/** The facts by which a server chooses its group. */
export interface FoundingView {
  readonly own: Server;
  /** Members of every status, this one included, but without copies. */
  readonly members: readonly Member[];
  /** The entries of `peers` at which no member is known. */
  readonly silentPeers: readonly string[];
  readonly stillForMs: number;
  /** The server's log holds no other configuration than that of the first voters. */
  readonly hasFirstConfiguration: boolean;
}

export type GroupChoice =
  | { readonly type: 'stay' }
  | { readonly type: 'enter'; readonly group: string }
  /** Enter this new group, once each member has confirmed that it has none. */
  | { readonly type: 'found'; readonly group: string }
  | { readonly type: 'wait'; readonly reason: string };

/** The rank of a group that takes commands, and of which a majority is here. */
const RUNNING = STAGES.length;
const WORKING = STAGES.indexOf('working');

/**
 * Decides which group a server belongs to.
 *
 * A group is named by its first voters, so it outlives its founder. It takes no command before that
 * many disks hold its log, and a disk that can be one of those leaves only for a group that works.
 * So two groups with commands need twice as many disks.
 */
export function chooseGroup(view: FoundingView): GroupChoice {
  const { own, members } = view;
  const [best, second] = rankedGroups(members);
  if (best === undefined) return found(view);
  if (own.group === undefined) {
    if (second?.rank !== best.rank || best.rank < WORKING)
      return { type: 'enter', group: best.group };
    return { type: 'wait', reason: twoGroups(members, [best.group, second.group]) };
  }
  if (own.stage === 'working' || best.group === own.group) return { type: 'stay' };
  // Its state may hold the backup, and cannot be emptied for another group.
  if (own.stage === 'led' && isRestored(own.group)) return { type: 'stay' };
  const ownRank = rankOf(members, own.group);
  const isFree = own.stage === 'new' || (best.rank === ownRank && isUncounted(view, best.group));
  const mayLeave = best.rank >= WORKING ? best.rank > ownRank : isFree;
  return mayLeave ? { type: 'enter', group: best.group } : { type: 'stay' };
}

/**
 * Whether a first voter of the own group is bound to `other`. The own group can then begin to work
 * only with another configuration, and a leader counts only the disks that hold that. Without this
 * way out, two groups could each wait for ever for the disks of the other.
 */
function isUncounted(
  { own, members, hasFirstConfiguration }: FoundingView,
  other: string,
): boolean {
  const servers = serversOf(members, other);
  const isBound = (id: string): boolean => servers.get(id)?.server.stage === 'led';
  return hasFirstConfiguration && firstVotersOf(own.group ?? '').some(isBound);
}

/** Says why a server must refuse commands because another group runs; undefined if none does. */
export function rivalProblem(
  members: readonly Member[],
  group: string,
): { readonly state: 'two-groups' | 'other-history'; readonly problem: string } | undefined {
  const rival = rankedGroups(members).find((other) => other.group !== group);
  if (rival?.rank !== RUNNING) return undefined;
  if (rankOf(members, group) === RUNNING)
    return { state: 'two-groups', problem: twoGroups(members, [group, rival.group]) };
  const problem =
    `this server's directory is of another group than the one that runs at ${namesIn(members, rival.group)}. ` +
    `To keep this server's data, stop that group. To join that group, ${START_ANEW}`;
  return { state: 'other-history', problem };
}

/** The value of `recover` that gives up a group of which no member holds the log. */
export function abandonValue(group: string): string {
  return `${ABANDON_PREFIX}${firstVotersOf(group)
    .map((id) => id.slice(0, 4))
    .join('')}`;
}

/** Hides the servers of the group that `recover` gives up, unless a living one holds its log. */
export function withoutAbandoned(
  members: readonly Member[],
  recover: string | undefined,
): readonly Member[] {
  const isAbandoned = ({ server }: Member): boolean =>
    server?.group !== undefined && abandonValue(server.group) === recover;
  const holdsLog = (member: Member): boolean => isAlive(member) && member.server?.stage !== 'new';
  if (recover === undefined || members.filter(isAbandoned).some(holdsLog)) return members;
  return members.filter((member) => !isAbandoned(member));
}

export function firstVotersOf(group: string): readonly string[] {
  return group.replaceAll(RESTORED, '').split('.');
}

/** Whether the group's log begins with a backup. Only its founder, the first of its name, writes that. */
export function isRestored(group: string): boolean {
  return group.startsWith(RESTORED);
}

/** Whether gossip shows a group, so that a server without one will found none. */
export function showsGroup(members: readonly Member[]): boolean {
  return members.some(({ server }) => server?.group !== undefined);
}

/** The group that has taken commands and has a living server. Undefined if two are equally far. */
export function workingGroupOf(members: readonly Member[]): string | undefined {
  const [best, second] = rankedGroups(members.filter(isAlive));
  return best !== undefined && best.rank >= WORKING && second?.rank !== best.rank
    ? best.group
    : undefined;
}

function found({ own, members, silentPeers, stillForMs }: FoundingView): GroupChoice {
  const wait = (reason: string): GroupChoice => ({ type: 'wait', reason });
  const present = members.filter(isAlive);
  const all = present.filter(isServer).sort((a, b) => compare(a.server.id, b.server.id));
  const expect = Math.max(...all.map(({ server }) => server.expect));
  // Also members that are gone, or the death of the one with the file would let an empty group begin.
  const restoring = members.filter(isServer).filter(({ server }) => server.backup !== undefined);
  const servers = restoring.length > 0 ? restorers(all) : all;
  const firstOnMachine = new Map<string, string>();
  for (const member of servers) {
    const machine = machineOf(member);
    if (!firstOnMachine.has(machine)) firstOnMachine.set(machine, member.server.id);
  }
  const others = present.filter((member) => !isServer(member)).map(({ name }) => name);
  if (others.length > 0) return wait(`${someOf(others)} must call ${OPENERS[kindOf(own.id)]}, too`);
  const silence = silentPeers.length > 0 ? `no member answers at ${someOf(silentPeers)}` : '';
  if (firstOnMachine.size < expect) {
    const notes = [`${firstOnMachine.size} of ${expect} expected machines are here`, silence];
    if (servers.length > firstOnMachine.size) notes.push('processes at one address count once');
    return wait(notes.filter((note) => note !== '').join('; '));
  }
  if (silence !== '')
    return wait(`${silence}, which may hold the data. Start it, or take it out of peers`);
  const problem = restoring.length > 0 ? backupProblem(restoring) : undefined;
  if (problem !== undefined) return wait(problem);
  if (servers[0]?.server.id !== own.id || stillForMs < STILL_MS)
    return wait('the group is being bootstrapped');
  const voters = [...firstOnMachine.values()].slice(0, expect);
  const mark = restoring.length > 0 ? RESTORED : '';
  return { type: 'found', group: voters.map((id) => mark + id).join('.') };
}

/** The candidates for the first voters of a restored group, those with the file first. */
function restorers(servers: readonly ServerMember[]): ServerMember[] {
  return [...servers].sort((a, b) => Number(hasFile(b)) - Number(hasFile(a)));
}

function backupProblem(restoring: readonly ServerMember[]): string | undefined {
  const namesOf = (members: readonly Member[]): string =>
    someOf(members.map(({ name }) => name).sort());
  const holders = restoring.filter(hasFile);
  const living = holders.filter(isAlive);
  if (new Set(living.map(({ server }) => server.backup)).size > 1)
    return `restoreFrom names different backups at ${namesOf(living)}. Remove the wrong files, and restart those members`;
  if (living.length > 0) return undefined;
  const head =
    holders.length > 0
      ? `the file of restoreFrom is at ${namesOf(holders)}, which is gone. Start it, or restart another member with the file`
      : `the file of restoreFrom is missing at ${namesOf(restoring)}. Restart one member with the file`;
  return `${head}. For an empty state, stop all members, and start them without the option`;
}

function hasFile({ server }: ServerMember): boolean {
  return server.backup !== undefined && server.backup !== NO_BACKUP_FILE;
}

/** The groups that gossip shows, also on members that are gone, the furthest first. */
function rankedGroups(members: readonly Member[]): { group: string; rank: number }[] {
  const groups = new Set(members.flatMap(({ server }) => server?.group ?? []));
  return [...groups]
    .map((group) => ({ group, rank: rankOf(members, group) }))
    .sort((a, b) => b.rank - a.rank || compare(a.group, b.group));
}

function rankOf(members: readonly Member[], group: string): number {
  const servers = [...serversOf(members, group).values()];
  const working = servers.filter((one) => isAlive(one) && one.server.stage === 'working');
  const expect = Math.max(1, ...working.map(({ server }) => server.expect));
  if (new Set(working.map(machineOf)).size * 2 > expect) return RUNNING;
  return Math.max(0, ...servers.map(({ server }) => STAGES.indexOf(server.stage)));
}

function twoGroups(members: readonly Member[], groups: readonly string[]): string {
  const [one, other] = groups.map((group) => namesIn(members, group));
  return (
    `there are two groups, one at ${one} and one at ${other}. Stop the servers of the group ` +
    'whose data you give up, move their directories aside, and restart them'
  );
}

function namesIn(members: readonly Member[], group: string): string {
  return someOf([...serversOf(members, group).values()].map(({ name }) => name).sort());
}

/** Unlike `localeCompare`, gives the same order on every machine. */
function compare(a: string, b: string): number {
  return Number(a > b) - Number(a < b);
}
