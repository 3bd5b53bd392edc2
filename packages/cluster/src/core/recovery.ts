import { abandonValue } from './founding.js';
import { FIRST_LED_INDEX, type GroupView, isQuorum, nameOf, reportOf } from './group-view.js';
import {
  compareLogs,
  isAlive,
  isCopy,
  type LogPosition,
  type OwnServer,
  someOf,
} from './member.js';
import { stoppedElsewhere } from './skip.js';

/** Members that restart together have met within this time, so nobody is given up before. */
export const MEETING_MS = 10_000;
/** `recover` waits this long for members that run, but have not told of their logs. */
const UNHEARD_WAIT_MS = 30_000;
const STOPPED_MS = 60_000;
const SPENT_COUNT_MAX = 16;

/** The answer of a server to the option `recover`. */
export type RecoveryChoice =
  | { readonly type: 'wait' }
  | { readonly type: 'recover' }
  | { readonly type: 'refuse'; readonly reason: string };

/** The value of `recover` that makes this server the only voter, as long as its log ends at `last`. */
export function recoverValue(own: OwnServer, last: LogPosition): string {
  const plain = `${own.id}-t${last.term}-i${last.index}`;
  let value = plain;
  for (let count = 2; own.spentRecovers.includes(value); count += 1) value = `${plain}-${count}`;
  return value;
}

/** Whether a value of `recover` names this server, and has been neither used nor refused. */
export function isOpenRecover(own: OwnServer, value: string): boolean {
  return value.split('-')[0] === own.id && !own.spentRecovers.includes(value);
}

/** The server's spent values, with this one. */
export function spendRecover({ spentRecovers }: OwnServer, value: string): readonly string[] {
  return [...spentRecovers, value].slice(-SPENT_COUNT_MAX);
}

/** Decides on an open value of `recover`. Every choice but `wait` spends it. */
export function chooseRecovery(view: GroupView, value: string): RecoveryChoice {
  const { own, log, leaderlessMs } = view;
  const refuse = (reason: string): RecoveryChoice => ({ type: 'refuse', reason });
  const isDiverged = reportOf(view, own.id)?.fault === 'diverged';
  if (log.leaderId !== undefined || isDiverged) return refuse('the group has a leader');
  if (value !== recoverValue(own, log.last))
    return refuse("this server's log has changed since the value was printed");
  if (log.last.index === 0) return refuse('this server has no log');
  const { newer, equal, following, unheard } = surveyOf(view);
  if (leaderlessMs < (unheard.length > 0 ? UNHEARD_WAIT_MS : MEETING_MS)) return { type: 'wait' };
  if (following !== undefined) return refuse(`${nameOf(view, following)} has a leader`);
  if (isQuorum(log, (id) => reportOf(view, id) !== undefined))
    return refuse('a majority of the voters is here');
  if (newer !== undefined) return refuse(`${nameOf(view, newer)} has a newer log`);
  const first = equal.find((id) => id < own.id && reportOf(view, id)?.wantsRecovery === true);
  if (first !== undefined) return refuse(`${nameOf(view, first)} recovers the group`);
  return { type: 'recover' };
}

/**
 * The last resort of a group without a majority, as a sentence. It names `recover` only on a
 * server from which that loses no command that a running member holds.
 */
export function lastResort(view: GroupView): string | undefined {
  if (isCopy(view.own)) return undefined;
  const stopped = stoppedElsewhere(view);
  if (stopped === undefined) return adviceFromLogs(view);
  // A member also stops at a command when its disk dies.
  return view.leaderlessMs < STOPPED_MS ? stopped : `${stopped}. ${adviceFromLogs(view)}`;
}

function adviceFromLogs(view: GroupView): string | undefined {
  const { own, log } = view;
  if (reportOf(view, own.id)?.wantsRecovery === true)
    return 'This server looks for newer logs before it continues with its own';
  if (view.leaderlessMs < MEETING_MS) return undefined;
  const { newer, following, unheard } = surveyOf(view);
  if (following !== undefined)
    return `${nameOf(view, following)} has a leader, so check this member's links`;
  if (unheard.length > 0)
    return `A newer log may be at ${someOf(unheard)}, which runs but has not reported its log. Fix that member, or stop it if its disk is lost`;
  const lost = 'If those are permanently lost';
  if (newer !== undefined) return `${lost}, the status of ${nameOf(view, newer)} says what to do`;
  if (log.last.index < FIRST_LED_INDEX) {
    return (
      `No running member holds the group's data. ${lost}, restart all members with the option ` +
      `recover: '${abandonValue(own.group)}', which bootstraps a new group with an empty state, or from the backup of restoreFrom`
    );
  }
  return (
    `${lost}, restart this server with the option recover: '${recoverValue(own, log.last)}'. ` +
    `Writes that this server never received are then lost (its log: term ${log.last.term}, index ${log.last.index})`
  );
}

/** The other members, as a server without a leader finds them. */
interface Survey {
  /** The server with the newest log, if that is newer than the own one and a leader wrote to it. */
  readonly newer: string | undefined;
  /** The servers with the same log, the lowest id first. */
  readonly equal: readonly string[];
  /** A server or a copy that has a leader. */
  readonly following: string | undefined;
  /** The names of living members that have not answered, or have not opened their directories. */
  readonly unheard: readonly string[];
}

function surveyOf(view: GroupView): Survey {
  const { own, log, servers, members } = view;
  const withLogs = [...servers].filter(([, { server }]) => !isCopy(server)).map(([id]) => id);
  const logs = withLogs.sort().flatMap((id) => {
    const report = reportOf(view, id);
    return id === own.id || report === undefined ? [] : [{ id, last: report.last }];
  });
  const [newest] = logs
    .filter(({ last }) => last.index >= FIRST_LED_INDEX && compareLogs(last, log.last) > 0)
    .sort((a, b) => compareLogs(b.last, a.last));
  const unheard = members.filter(isAlive).filter(({ server }) => {
    if (server === undefined) return true;
    return servers.has(server.id) && reportOf(view, server.id) === undefined;
  });
  return {
    newer: newest?.id,
    equal: logs.filter(({ last }) => compareLogs(last, log.last) === 0).map(({ id }) => id),
    following: [...servers.keys()]
      .sort()
      .find((id) => id !== own.id && reportOf(view, id)?.hasLeader),
    unheard: unheard.map(({ name }) => name),
  };
}
