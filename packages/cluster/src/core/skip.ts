import { allVoters, type GroupView, isQuorum, nameOf, reportOf } from './group-view.js';
import { isAlive, type LogPosition, someOf } from './member.js';

/** A server that has failed at a command listens this long, since the group may have skipped it. */
const LISTENING_MS = 1_500;
/** A voter that is still starting may have applied the command. */
const ABSENT_VOTER_MS = 10_000;
const SKIPPED_COUNT_MAX = 64;

/** The fate of a command at which this server has failed. */
export type SkipChoice =
  | { readonly type: 'skip' }
  | { readonly type: 'wait'; readonly reason: string }
  | { readonly type: 'stop'; readonly advice: string };

export interface FailedCommand {
  readonly position: LogPosition;
  /** The option `recover`. */
  readonly recover: string | undefined;
  readonly waitedMs: number;
}

/** The value of `recover` that skips one entry of one group. */
export function skipValue(group: string, { term, index }: LogPosition): string {
  return `skip-${group.slice(0, 6)}-t${term}-i${index}`;
}

/**
 * A command is skipped only if a majority of the voters has failed at it and no member has applied it,
 * so no caller can have got an answer from a member that is here.
 */
export function chooseSkip(view: GroupView, failed: FailedCommand): SkipChoice {
  const { own, servers, log } = view;
  const value = skipValue(own.group, failed.position);
  if (skippedCommands(view).includes(value)) return { type: 'skip' };
  const isAsked = failed.recover === value;
  const hasFailed = (id: string): boolean => reportOf(view, id)?.failedAt === value;
  const applier = [...servers.keys()].find(
    (id) => (reportOf(view, id)?.appliedIndex ?? 0) >= failed.position.index,
  );
  if (failed.waitedMs < LISTENING_MS) return { type: 'wait', reason: 'it asks the others' };
  if (applier !== undefined) {
    const refusal = isAsked ? ', so recover has no effect' : '';
    return { type: 'stop', advice: `${nameOf(view, applier)} has applied the command${refusal}` };
  }
  if (!isAsked) {
    const advice = `If every member stops at this command, restart all with the option recover: '${value}', which refuses only this command`;
    return { type: 'stop', advice };
  }
  if (!isQuorum(log, hasFailed))
    return {
      type: 'wait',
      reason: 'it is skipped once a majority of the voters runs with this value of recover',
    };
  const living = [...servers].filter(([, member]) => isAlive(member)).map(([id]) => id);
  const open = [
    ...living.filter((id) => reportOf(view, id) === undefined),
    ...(failed.waitedMs < ABSENT_VOTER_MS ? [...allVoters(log), ...living] : []),
  ].filter((id) => !hasFailed(id));
  if (open.length === 0) return { type: 'skip' };
  const names = someOf([...new Set(open)].map((id) => nameOf(view, id)));
  return { type: 'wait', reason: `${names} may have applied it` };
}

/** The newest commands that any server has skipped; `own.skipped` itself if that has them all. */
export function skippedCommands(
  { own, contacts }: GroupView,
  more: readonly string[] = [],
): readonly string[] {
  const heard = [...contacts.values()].flatMap(({ report }) => report.skipped ?? []);
  const all = [...new Set([...own.skipped, ...heard, ...more])]
    .sort((a, b) => indexOf(a) - indexOf(b))
    .slice(-SKIPPED_COUNT_MAX);
  return all.every((value) => own.skipped.includes(value)) ? own.skipped : all;
}

/** The advice for a server that has not reached a command at which others have stopped. */
export function stoppedElsewhere(view: GroupView): string | undefined {
  const appliedIndex = reportOf(view, view.own.id)?.appliedIndex ?? 0;
  const member = view.members.find(({ failedAt = '' }) => indexOf(failedAt) > appliedIndex);
  if (member === undefined) return undefined;
  return `${member.name} has stopped at a command. If every member stops there, restart all with the option recover: '${member.failedAt}'`;
}

function indexOf(value: string): number {
  return Number(value.split('-i')[1]);
}
