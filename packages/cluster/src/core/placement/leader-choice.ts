import { type GroupView, isClosing, isSettled, placeOf, reportOf } from '../group-view.js';
import { isPresent } from '../health.js';
import { isAlive, isCopy } from '../member.js';
import { planExchange } from '../voters.js';
import { rankOf } from './place.js';

/** A server is not reached if it has not answered within this time. */
export const REACH_MS = 1_500;

/** By the id of the leader and of each candidate: the servers that have answered it. */
export type Reach = ReadonlyMap<string, readonly string[]>;

export interface LeaderChoice {
  readonly id: string;
  readonly reason: 'reach' | 'place';
}

/** The servers that a leader should reach. */
export function serversToReach(view: GroupView): readonly string[] {
  return [...view.servers]
    .filter(([id, member]) => isAlive(member) && !isCopy(member.server) && !isClosing(view, id))
    .map(([id]) => id);
}

/** On a leader: the servers that may be better leaders, so that their reach must be measured. */
export function leaderCandidates(view: GroupView): readonly string[] {
  if (!isSettled(view.log) || isClosing(view, view.own.id)) return [];
  const reachesAll = serversToReach(view).every((id) => !isSilent(view, id));
  return [...new Set([...(reachesAll ? [] : ableVoters(view)), ...betterPlaced(view)])];
}

/**
 * On a leader: the server that should lead in its place. Reach counts before the place, or the
 * leadership would return to a broken link.
 *
 * @param flapping - candidates that have lately missed a server which this leader reached.
 */
export function betterLeader(
  view: GroupView,
  reach: Reach,
  flapping: readonly string[],
): LeaderChoice | undefined {
  const { own, log } = view;
  const lastMove = reportOf(view, own.id)?.lastMove;
  // A move of the present term has failed, and may be tried again.
  const hasMoved = (lastMove?.term ?? log.term) !== log.term;
  // A broken link stops reads, so a move that was only a preference does not hold up its repair.
  if (hasMoved && lastMove?.reason !== 'place') return undefined;
  const wanted = serversToReach(view);
  // A blocked server may have woken between the leader's question and a candidate's.
  const reaches = (from: string, to: string): boolean =>
    reach.get(from)?.includes(to) === true || (from === own.id && !isSilent(view, to));
  const countOf = (from: string): number => wanted.filter((to) => reaches(from, to)).length;
  const rank = (id: string): number => rankOf(placeOf(view, id));
  const placed = hasMoved ? [] : betterPlaced(view).filter((id) => !flapping.includes(id));
  const ownCount = countOf(own.id);
  const [id] = leaderCandidates(view)
    .filter((one) => countOf(one) >= ownCount + Number(!placed.includes(one)))
    .sort((a, b) => countOf(b) - countOf(a) || rank(a) - rank(b));
  return id === undefined ? undefined : { id, reason: countOf(id) > ownCount ? 'reach' : 'place' };
}

/** The voters that come earlier in `home`, or may lead while the leader's own vote moves. */
function betterPlaced(view: GroupView): readonly string[] {
  const { own, log, servers, steady } = view;
  const ownPlace = placeOf(view, own.id);
  const heir = planExchange(view, [own.id])?.to;
  if (log.voters.length === 1) return heir !== undefined && canLead(view, heir) ? [heir] : [];
  const better = ableVoters(view).filter((id) => {
    const place = placeOf(view, id);
    if (heir !== undefined) return rankOf(place) <= rankOf(ownPlace);
    // While a deployment changes `home`, the candidate's own list must prefer it, too.
    return rankOf(place) < Math.min(rankOf(ownPlace), rankOf({ ...ownPlace, home: place.home }));
  });
  if (better.length === 0) return [];
  // The votes move first, or the one move of this minute could go to the second best region.
  const followers = log.voters.filter((id) => id !== own.id);
  const coming = planExchange({ ...view, steady: new Set(servers.keys()) }, followers);
  return coming === undefined ? better.filter((id) => steady.has(id)) : [];
}

function ableVoters(view: GroupView): readonly string[] {
  return view.log.voters.filter((id) => id !== view.own.id && canLead(view, id));
}

function canLead(view: GroupView, id: string): boolean {
  const report = reportOf(view, id);
  return isPresent(view, id) && report?.differs === false && report.failedAt === undefined;
}

function isSilent({ log }: GroupView, id: string): boolean {
  return (log.progress.get(id)?.lastContactMs ?? 0) >= REACH_MS;
}
