import { type GroupView, nameOf, reportOf } from '../group-view.js';
import { someOf } from '../member.js';

/** A server without a leader has asked all others by then, and their answers have had time. */
const ASKED_ALL_MS = 5_000;

/** The other servers that have lately said that they hear a leader. */
export function serversWithLeader(view: GroupView): readonly string[] {
  return [...view.servers.keys()].filter(
    (id) => id !== view.own.id && reportOf(view, id)?.hasLeader === true,
  );
}

/** Names the broken link, if other servers have a leader that this one does not reach. */
export function leaderLinkProblem(view: GroupView): string | undefined {
  const { own, log, leaderlessMs } = view;
  if (leaderlessMs < ASKED_ALL_MS) return undefined;
  const reports = serversWithLeader(view).map((id) => reportOf(view, id));
  // Only a leader's report has `health`.
  if (reports.length === 0 || reports.some((one) => one?.health !== undefined)) return undefined;
  const named = new Set(reports.flatMap((one) => one?.leaderId ?? []));
  const unreached = (named.size > 0 ? [...named] : log.voters)
    .filter((id) => reportOf(view, id) === undefined)
    .map((id) => nameOf(view, id));
  if (unreached.length === 0) return undefined;
  return `this member does not reach the leader, although others do, so its reads and locks wait. Check the link between ${nameOf(view, own.id)} and ${someOf(unreached)}`;
}
