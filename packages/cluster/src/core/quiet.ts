import { allVoters, type GroupView, reportOf } from './group-view.js';
import { healthOf } from './health.js';

/** The pause between the heartbeats of an idle store. With `PRESENT_MS` and a report, it makes under 5 s. */
export const QUIET_MS = 2_500;

/** Whether a server has nothing to watch closely, so that its group may be quiet. */
export function isInOrder(view: GroupView): boolean {
  const { own, log } = view;
  const health = healthOf(view);
  if (health?.isSettled !== true || health.missing.length > 0) return false;
  if (reportOf(view, own.id)?.isClosing === true) return false;
  const voters = allVoters(log);
  return !voters.includes(own.id) || voters.every((id) => reportOf(view, id) !== undefined);
}
