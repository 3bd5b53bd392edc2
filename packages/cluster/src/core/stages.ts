import { firstVotersOf } from './founding.js';
import { FIRST_LED_INDEX, type GroupView } from './group-view.js';
import type { Recovery, Stage } from './member.js';
import { wantedVoterCount } from './voters.js';

/** The stage that a server has reached in its group. It never goes back. */
export function stageOf(view: GroupView, hasCommands: boolean): Stage {
  const { own, log, servers } = view;
  if (own.stage === 'working' || log.last.index < FIRST_LED_INDEX) return own.stage;
  const isKnownToWork = [...servers.values()].some(({ server }) => server.stage === 'working');
  return hasCommands || isKnownToWork || isOnEnoughDisks(view) ? 'working' : 'led';
}

/** The last recovery that a server has followed; the same object as before if nothing has changed. */
export function recoveryOf(view: GroupView): Recovery | undefined {
  const { own, log, servers } = view;
  const known = [...servers.values()].flatMap(({ server }) => server.recovery ?? []);
  // A log that no leader has written to holds nothing that a recovery could have given up.
  const isFollowed = ({ count, term }: Recovery): boolean =>
    count > (own.recovery?.count ?? 0) &&
    (log.last.index < FIRST_LED_INDEX || term <= log.appliedTerm);
  const recovery = known.filter(isFollowed).sort((a, b) => b.term - a.term)[0] ?? own.recovery;
  if (recovery === undefined || recovery.isComplete === true) return recovery;
  const voters = log.outgoingVoters.length > 0 ? log.outgoingVoters : log.voters;
  const isComplete =
    known.some((other) => other.isComplete === true && other.term === recovery.term) ||
    (log.appliedTerm >= recovery.term && voters.length >= neededDiskCount(view));
  return isComplete ? { ...recovery, isComplete } : recovery;
}

/** The number of machines that must hold the log before a new or a recovered group takes commands. */
export function neededDiskCount({ own, servers }: GroupView): number {
  return Math.min(firstVotersOf(own.group).length, wantedVoterCount(servers));
}

/** Whether this server leads, and enough voters hold its entries and the present configuration. */
function isOnEnoughDisks({ own, log, servers }: GroupView): boolean {
  if (log.leaderId !== own.id || log.outgoingVoters.length > 0) return false;
  const neededIndex = Math.max(FIRST_LED_INDEX, log.configurationIndex);
  const holds = (id: string): boolean =>
    id === own.id || (servers.has(id) && (log.progress.get(id)?.matchIndex ?? 0) >= neededIndex);
  return log.voters.filter(holds).length >= Math.min(firstVotersOf(own.group).length, own.expect);
}
