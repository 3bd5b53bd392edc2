import {
  allVoters,
  type GroupView,
  isQuorum,
  type Link,
  type LogView,
  placeOf,
  reportOf,
} from '../group-view.js';
import { isPresent } from '../health.js';
import { type Loss, mayShareRegion, mayShareZone, type Place } from './place.js';

/**
 * The largest loss after which the group would go on, whichever member, zone or region it hits. Spares
 * do not count, since they get a vote only from a majority. Undefined if this server cannot know.
 */
export function survivedLoss(view: GroupView): Loss | undefined {
  const { own, log } = view;
  if (log.leaderId !== own.id) return reportOf(view, log.leaderId ?? '')?.survives;
  const present = allVoters(log).filter((id) => isPresent(view, id));
  // Nobody measures the link between two followers that have not reported.
  const isUnmeasured = (id: string): boolean => reportOf(view, id) === undefined;
  if (present.filter(isUnmeasured).length > 1) return undefined;
  const broken = brokenLinks(view);
  const survivesEach = (fallTogether: (one: string, other: string) => boolean): boolean =>
    present.every((lost) => {
      const rest = present.filter((id) => !fallTogether(lost, id));
      return hasLinkedQuorum(view.log, rest, rest.includes(own.id) ? [] : broken);
    });
  const survivesEachPlace = (mayShare: (one: Place, other: Place) => boolean): boolean =>
    survivesEach((one, other) => mayShare(placeOf(view, one), placeOf(view, other)));
  if (present.length === 0 || !survivesEach((one, other) => one === other)) return 'nothing';
  if (!survivesEachPlace(mayShareZone)) return 'member';
  return survivesEachPlace(mayShareRegion) ? 'region' : 'zone';
}

/** On a leader: the pairs of voters that both answer it, while one does not hear the other. */
export function brokenLinks(view: GroupView): readonly Link[] {
  const followers = allVoters(view.log).filter((id) => id !== view.own.id && isPresent(view, id));
  const misses = (one: string, other: string): boolean =>
    reportOf(view, one)?.heardVoters.includes(other) === false;
  return followers
    .flatMap((one, at) => followers.slice(at + 1).map((other): Link => [one, other]))
    .filter(([one, other]) => misses(one, other) || misses(other, one));
}

/** Any voter may have the newest log, so an election is sure only if a majority all reach each other. */
export function hasLinkedQuorum(
  log: LogView,
  ids: readonly string[],
  broken: readonly Link[],
): boolean {
  if (!isQuorum(log, (id) => ids.includes(id))) return false;
  const link = broken.find((ends) => ends.every((id) => ids.includes(id)));
  const without = (end: string): string[] => ids.filter((id) => id !== end);
  return link === undefined || link.some((end) => hasLinkedQuorum(log, without(end), broken));
}
