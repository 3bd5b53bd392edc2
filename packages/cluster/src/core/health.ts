import {
  allVoters,
  type GroupView,
  type Health,
  isClosing,
  isMajority,
  isQuorum,
  isSettled,
  nameOf,
  reportOf,
} from './group-view.js';
import { isCopy, machineOf, someOf } from './member.js';

/** A server is present if it has answered the leader, and kept up with it, within this time. */
export const PRESENT_MS = 1_000;
/** A busy disk pauses for shorter times. */
const STALLED_MS = 5_000;
/** Commands would wait about a second for a voter that lacks more entries. */
const LAG_ENTRIES_MAX = 10_000;

/** On a leader: whether the group can count on a server. */
export function isPresent(view: GroupView, id: string): boolean {
  if (isClosing(view, id) || reportOf(view, id)?.fault !== undefined) return false;
  if (id === view.own.id) return true;
  const progress = view.log.progress.get(id);
  if (progress?.isReplicating !== true) return false;
  if (view.log.commitIndex - progress.matchIndex > LAG_ENTRIES_MAX) return false;
  // Where all disks are slow, one write outlasts PRESENT_MS. Heartbeats wait for no disk.
  const writeMs = Math.min(Math.max(PRESENT_MS, view.log.electionTimeoutMs ?? 0), STALLED_MS);
  return progress.lastContactMs < PRESENT_MS && progress.lastProgressMs < writeMs;
}

/** On a leader: whether a server answers, but stores no entries. */
export function isStalled(view: GroupView, id: string): boolean {
  if (reportOf(view, id)?.fault !== undefined) return true;
  const progress = view.log.progress.get(id);
  if (progress === undefined) return false;
  return progress.lastContactMs < PRESENT_MS && progress.lastProgressMs >= STALLED_MS;
}

/** The leader's judgement of the voters; undefined if this server has no recent one. */
export function healthOf(view: GroupView): Health | undefined {
  const { own, log, contacts } = view;
  if (log.leaderId === undefined) return undefined;
  if (log.leaderId !== own.id) {
    const contact = contacts.get(log.leaderId);
    return contact !== undefined && contact.ageMs <= PRESENT_MS ? contact.report.health : undefined;
  }
  const voters = allVoters(log);
  const stalled = voters.filter((id) => isStalled(view, id));
  const stores = (id: string): boolean =>
    !stalled.includes(id) && (log.progress.get(id)?.lastContactMs ?? 0) < PRESENT_MS;
  return {
    voters,
    missing: voters.filter((id) => !isPresent(view, id)),
    stalled,
    silent: [...log.progress]
      .filter(([, one]) => one.lastContactMs >= STALLED_MS)
      .map(([id]) => id),
    isSettled: isSettled(log),
    isStalled: stalled.length > 0 && !isQuorum(log, stores),
  };
}

/** Whether a follower hears its leader, while its own calls or answers have not arrived for seconds. */
export function isUnheard(view: GroupView): boolean {
  const { own, log, contacts, ledMs, readsFailingMs } = view;
  if (log.leaderId === own.id) return false;
  const ageMs = contacts.get(log.leaderId ?? '')?.ageMs ?? ledMs;
  const unansweredMs = Math.min(Math.max(ageMs, readsFailingMs), ledMs);
  return unansweredMs >= STALLED_MS || healthOf(view)?.silent.includes(own.id) === true;
}

/** Whether the group keeps its majority without this server. False if that is not known. */
export function canStop(view: GroupView): boolean {
  const health = healthOf(view);
  if (health?.isSettled !== true) return false;
  const stays = (id: string): boolean =>
    id !== view.own.id && !health.missing.includes(id) && !isClosing(view, id);
  return isMajority(health.voters, stays);
}

/**
 * Whether a server that has caught up is ready although a voter may be missing. A replacement must
 * first take the missing vote, or a rolling deployment on empty disks would go on without it. A
 * restarted server replaces nobody, and gets no vote while its machine has one.
 */
export function isReadyWithoutAllVoters({ own, log, servers }: GroupView): boolean {
  if (isCopy(own)) return true;
  if (!isSettled(log)) return false;
  const ownMember = servers.get(own.id);
  const isBeside = (id: string): boolean => {
    const member = servers.get(id);
    if (member?.status !== 'alive' || ownMember === undefined) return false;
    return machineOf(member) === machineOf(ownMember);
  };
  return log.voters.includes(own.id) || (own.hasBeenReady && log.voters.some(isBeside));
}

/**
 * On a leader: says why not all voters are present; undefined if they are. A voter may have been
 * killed just before the question, so each must have answered since.
 */
export function missingVotersProblem(view: GroupView, askedAgoMs: number): string | undefined {
  const { own, log } = view;
  if (log.leaderId !== own.id) return 'the leader has changed';
  if (!isSettled(log)) return 'the voters are changing';
  const hasAnswered = (id: string): boolean =>
    id === own.id || (log.progress.get(id)?.lastContactMs ?? askedAgoMs) < askedAgoMs;
  const missing = log.voters.filter((id) => !(isPresent(view, id) && hasAnswered(id)));
  if (missing.length === 0) return undefined;
  return `the group lacks the voter ${someOf(missing.map((id) => nameOf(view, id)))}`;
}
