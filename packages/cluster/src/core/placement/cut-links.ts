import { type GroupView, type Link, reportOf } from '../group-view.js';
import { brokenLinks } from './survival.js';

/** A shorter fault of a link moves no vote. */
const CUT_AFTER_MS = 10_000;

export interface BrokenLink {
  readonly ends: Link;
  readonly sinceMs: number;
}

/**
 * On a leader: the broken links between followers. A lasting one stays in the list until it is seen to work,
 * also after an end has lost its vote. Otherwise that vote would return for its place.
 */
export function followBrokenLinks(
  view: GroupView,
  former: readonly BrokenLink[],
  nowMs: number,
): readonly BrokenLink[] {
  if (view.log.leaderId !== view.own.id) return [];
  const broken = brokenLinks(view);
  const cut = cutLinksOf(former, nowMs);
  const kept = former.filter(
    ({ ends }) =>
      broken.some((one) => isSame(one, ends)) || (cut.includes(ends) && !isOver(view, ends)),
  );
  const fresh = broken.filter((one) => !kept.some(({ ends }) => isSame(one, ends)));
  return [...kept, ...fresh.map((ends) => ({ ends, sinceMs: nowMs }))];
}

/** The links that have been broken for long enough to move a vote. */
export function cutLinksOf(links: readonly BrokenLink[], nowMs: number): readonly Link[] {
  return links.filter(({ sinceMs }) => nowMs - sinceMs >= CUT_AFTER_MS).map(({ ends }) => ends);
}

/** The leader's cut links that have both ends among these servers. */
export function cutLinksAmong(view: GroupView, ids: readonly string[]): readonly Link[] {
  const cutLinks = reportOf(view, view.log.leaderId ?? '')?.cutLinks ?? [];
  return cutLinks.filter((ends) => ends.every((id) => ids.includes(id)));
}

function isOver(view: GroupView, [one, other]: Link): boolean {
  const hears = (from: string, to: string): boolean =>
    reportOf(view, from)?.heardVoters.includes(to) === true;
  return (
    !view.servers.has(one) || !view.servers.has(other) || hears(one, other) || hears(other, one)
  );
}

function isSame(one: Link, other: Link): boolean {
  return one.every((id) => other.includes(id));
}
