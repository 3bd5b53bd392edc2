import { rivalProblem } from './founding.js';
import { allVoters, type GroupView, isMajority, nameOf, reportOf } from './group-view.js';
import { healthOf, isUnheard } from './health.js';
import {
  compareLogs,
  isAlive,
  isRivalRecovery,
  type Recovery,
  START_ANEW,
  serversOf,
  someOf,
} from './member.js';
import { leaderLinkProblem } from './placement/leader-link.js';
import { lastResort } from './recovery.js';
import { replayProblem } from './replay.js';
import { neededDiskCount } from './stages.js';

/** The states of a server. ADR 50 has their table, and the argument for its safety. */
export type ServerState =
  | 'stopped'
  | 'no-group'
  | 'two-groups'
  | 'other-history'
  | 'disk-hangs'
  | 'command-fails'
  | 'no-link'
  | 'not-added'
  | 'no-majority'
  | 'no-leader'
  | 'few-voters'
  | 'no-progress'
  | 'replay-differs'
  | 'unrepaired'
  | 'differs'
  | 'serving';

/** The rights of a server in one state. Only a leader that is `serving` puts commands into the log. */
export interface StateRules {
  /** Its log is that of the right group: it passes commands on, reads, and chooses voters if it leads. */
  readonly takesPart: boolean;
  /** The fault is not this server's own, so it stays ready: no other member would serve better. */
  readonly staysReady: boolean;
}

export const STATES: Readonly<Record<ServerState, StateRules>> = {
  stopped: { takesPart: false, staysReady: false },
  'no-group': { takesPart: false, staysReady: false },
  'two-groups': { takesPart: false, staysReady: true },
  'other-history': { takesPart: false, staysReady: false },
  'disk-hangs': { takesPart: true, staysReady: false },
  'command-fails': { takesPart: false, staysReady: false },
  'no-link': { takesPart: true, staysReady: true },
  'not-added': { takesPart: true, staysReady: true },
  'no-majority': { takesPart: true, staysReady: true },
  'no-leader': { takesPart: true, staysReady: true },
  'few-voters': { takesPart: true, staysReady: true },
  'no-progress': { takesPart: true, staysReady: true },
  'replay-differs': { takesPart: true, staysReady: false },
  unrepaired: { takesPart: true, staysReady: false },
  differs: { takesPart: true, staysReady: true },
  serving: { takesPart: true, staysReady: true },
};

/** The state of a server, and the reason if that is not `serving`. */
export interface Condition {
  readonly state: ServerState;
  readonly problem: string | undefined;
}

/** The state of a server that has entered a group: the first row of the table that fits. */
export function conditionOf(view: GroupView): Condition {
  return (
    rivalProblem(view.members, view.own.group) ??
    otherRecovery(view) ??
    ownFault(view) ??
    commandFails(view) ??
    noLink(view) ??
    notAdded(view) ??
    noLeader(view) ??
    fewVoters(view) ??
    noProgress(view) ??
    differs(view) ?? { state: 'serving', problem: undefined }
  );
}

function otherRecovery({ own, members, log }: GroupView): Condition | undefined {
  const living = [...serversOf(members, own.group).values()].filter(isAlive);
  for (const { name, server } of living) {
    const { recovery } = server;
    if (recovery === undefined) continue;
    if (recovery.count > (own.recovery?.count ?? 0)) {
      const head = `the group of ${name} was recovered without this server`;
      const isCovered = recovery.from !== undefined && compareLogs(log.last, recovery.from) <= 0;
      const problem =
        isCovered || log.last.term >= recovery.term
          ? `${head}, which waits to catch up with it`
          : `${head}. If this lasts, this server holds commands that the recovered group lacks. ${choices(recovery)}`;
      return { state: 'other-history', problem };
    }
    if (own.recovery === undefined || !isRivalRecovery(own, server)) continue;
    if (covers(own.recovery, recovery)) continue;
    const head = `the group was recovered twice: here, and at ${name}`;
    if (covers(recovery, own.recovery)) {
      const problem = `${head}, which has all commands of this server. To join it, ${START_ANEW}`;
      return { state: 'other-history', problem };
    }
    const problem = `${head}. Each side may hold commands that the other lacks. Stop the servers of one side and keep their directories; the other side then continues`;
    return { state: 'two-groups', problem };
  }
  return undefined;
}

function choices({ from, isComplete }: Recovery): string {
  if (from !== undefined && isComplete !== true)
    return 'The recovered group has taken no command yet, so stop its servers, move their directories aside, and restart them';
  return `To keep those commands, stop the recovered group. To join that group, ${START_ANEW}`;
}

/** Whether one recovered group holds every command of another. It is never true of both. */
function covers(one: Recovery, other: Recovery): boolean {
  if (other.isComplete === true || one.from === undefined || other.from === undefined) return false;
  const order = compareLogs(one.from, other.from);
  return order === 0 ? one.isComplete === true || one.id < other.id : order > 0;
}

function ownFault(view: GroupView): Condition | undefined {
  const fault = reportOf(view, view.own.id)?.fault;
  if (fault === undefined) return undefined;
  if (fault === 'disk-hangs') {
    const problem = reportOf(view, view.own.id)?.disk?.isFull
      ? "this server's disk is full, so its log waits; make room on the volume of its directory"
      : "this server's disk does not answer; check the volume of its directory";
    return { state: 'disk-hangs', problem };
  }
  const problem =
    noMajority(view) ??
    "this server's log has a different history: it holds commands that the group's leader lacks, as when " +
      'directories were restored from different times. To keep its data, stop all other members, and read its status again. ' +
      `To keep the leader's data instead, ${START_ANEW}`;
  return { state: 'other-history', problem };
}

function commandFails(view: GroupView): Condition | undefined {
  if (reportOf(view, view.own.id)?.failedAt === undefined) return undefined;
  const problem =
    'this server cannot apply a command, and asks the others whether to skip it; see its log';
  return { state: 'command-fails', problem };
}

function noLink(view: GroupView): Condition | undefined {
  const problem = leaderLinkProblem(view);
  return problem === undefined ? undefined : { state: 'no-link', problem };
}

/** A log that does not name its server may end at voters that were replaced long ago. */
function notAdded(view: GroupView): Condition | undefined {
  const { own, log } = view;
  if ([...allVoters(log), ...log.learners].includes(own.id)) return undefined;
  if (log.leaderId !== undefined)
    return { state: 'not-added', problem: 'this server is catching up' };
  const head =
    "this server waits for the group's leader to add it. If the group has no majority, start its " +
    'voters with their directories';
  return { state: 'not-added', problem: sentences(head, lastResort(view)) };
}

function noLeader(view: GroupView): Condition | undefined {
  const { log } = view;
  if (log.leaderId !== undefined) return undefined;
  const problem = noMajority(view);
  if (problem !== undefined) return { state: 'no-majority', problem };
  const voters = allVoters(log);
  const hung = voters.filter((id) => reportOf(view, id)?.fault === 'disk-hangs');
  const cause = hung.length > 0 ? `; the disk of ${namesOf(view, hung)} does not answer` : '';
  return { state: 'no-leader', problem: `no leader is known; ${countHere(view, voters)}${cause}` };
}

function noMajority(view: GroupView): string | undefined {
  const { voters, outgoingVoters } = view.log;
  const lacking = [voters, outgoingVoters].find(
    (list) => list.length > 0 && !isMajority(list, (id) => isHere(view, id)),
  );
  if (lacking === undefined) return undefined;
  const missing = lacking
    .filter((id) => !isHere(view, id))
    .map((id) => (view.servers.has(id) ? `${id} (last at ${nameOf(view, id)})` : id));
  const head =
    `the group has no majority: ${countHere(view, lacking)}. Start the others with their ` +
    `directories, whose server.json has the id ${missing.join(' or ')}`;
  return sentences(head, lastResort(view));
}

function fewVoters(view: GroupView): Condition | undefined {
  const { stage, recovery } = view.own;
  if (stage === 'working' && (recovery === undefined || recovery.isComplete === true))
    return undefined;
  const problem = `the group takes no commands until ${neededDiskCount(view)} machines hold its log`;
  return { state: 'few-voters', problem };
}

function noProgress(view: GroupView): Condition | undefined {
  if (isUnheard(view)) {
    const problem = `this server hears its leader ${nameOf(view, view.log.leaderId ?? '')}, but gets no answers from it; check this member's address and links`;
    return { state: 'no-progress', problem };
  }
  const health = healthOf(view);
  if (health?.isStalled !== true) return undefined;
  const problem = `too few voters store commands: ${namesOf(view, health.stalled)} answers, but stores nothing. Unless it is loading a snapshot, check its disk and its status`;
  return { state: 'no-progress', problem };
}

function differs(view: GroupView): Condition | undefined {
  const { own, log } = view;
  if (reportOf(view, own.id)?.differs !== true) return undefined;
  const refusal = replayProblem(view);
  if (refusal !== undefined) return { state: 'replay-differs', problem: refusal };
  const reason = reportOf(view, own.id)?.unrepaired;
  if (typeof reason === 'string') {
    const wayOut =
      reportOf(view, log.leaderId ?? '')?.differs === true
        ? 'Start the member that has led before, with its directory. If that is lost, restart this member; after a minute, a copy with other outcomes then counts, or its status names the option that lets it count'
        : `Run the leader's program here, or this program on the leader; deploy a change of apply apart from a change of the snapshot's form. If both run the same program, let restore keep all that snapshot returns, or ${START_ANEW}`;
    const problem = `this member's copy differs from the group's, and its program cannot take the leader's: ${reason}. ${wayOut}`;
    return { state: 'unrepaired', problem };
  }
  const problem =
    "this member's copy differs from the group's, and is being replaced. If this lasts, the members run different programs, or apply is not deterministic";
  return { state: 'differs', problem };
}

/** The voters that the group cannot count on. Without a leader's judgement, those that are not here. */
export function missingVoters(view: GroupView): readonly string[] {
  const isMissing = (id: string): boolean =>
    !isHere(view, id) || reportOf(view, id)?.fault !== undefined;
  return healthOf(view)?.missing ?? allVoters(view.log).filter(isMissing);
}

function isHere({ own, servers, members }: GroupView, id: string): boolean {
  if (id === own.id || servers.get(id)?.status === 'alive') return true;
  // The first voters enter a new group only when they hear of it.
  return members.some(
    ({ status, server }) => status === 'alive' && server?.id === id && server.group === undefined,
  );
}

function countHere(view: GroupView, voters: readonly string[]): string {
  return `${voters.filter((id) => isHere(view, id)).length} of ${voters.length} voters are here`;
}

function namesOf(view: GroupView, ids: readonly string[]): string {
  return someOf(ids.map((id) => nameOf(view, id)));
}

function sentences(first: string, second: string | undefined): string {
  return second === undefined ? first : `${first}. ${second}`;
}
