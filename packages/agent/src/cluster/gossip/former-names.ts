import { decodeServerTags } from './member-tags.js';
import type { PoolMember, PoolMemberStatus } from './pool-member.js';

/**
 * The precedence of statuses. Of several entries for one machine, only the one whose status has the
 * highest weight is kept.
 */
const WEIGHTS: Readonly<Record<PoolMemberStatus, number>> = {
  left: 0,
  failed: 1,
  leaving: 2,
  alive: 3,
};

/**
 * Filters out the old entries of machines that rejoined under another name. Gossip keeps the old
 * name for days, as failed or left, with the same id as the living member. A machine that left
 * under its old name and failed under the new one counts as failed, since it may only be
 * restarting.
 */
export function withoutFormerNames<Member extends PoolMember>(
  members: readonly Member[],
): readonly Member[] {
  const heaviest = new Map<string, number>();
  for (const { status, tags } of members) {
    const id = tags['id'] ?? '';
    // Members without an id have no former names.
    if (id !== '') heaviest.set(id, Math.max(heaviest.get(id) ?? 0, WEIGHTS[status]));
  }
  return members.filter(
    ({ status, tags }) => WEIGHTS[status] >= (heaviest.get(tags['id'] ?? '') ?? 0),
  );
}

/**
 * Merges the members of the LAN pool and of the segments, with one entry for each name. A server is
 * in all these pools, and its first entry is kept. A client that has moved to another segment stays
 * in its old pool for days, as failed or left, so its entry with the highest weight is kept.
 *
 * @param pools - the members of each pool, beginning with the LAN pool.
 * @param isPreferred - decides between entries of equal weight.
 */
export function withoutFormerSegments<Member extends PoolMember>(
  pools: readonly (readonly Member[])[],
  isPreferred: (member: Member) => boolean = () => false,
): Member[] {
  const byName = new Map<string, Member>();
  for (const members of pools) for (const member of members) mergeInto(byName, member, isPreferred);
  return [...byName.values()];
}

/** One step of {@link withoutFormerSegments}, for a caller that pauses between members. */
export function mergeInto<Member extends PoolMember>(
  byName: Map<string, Member>,
  member: Member,
  isPreferred: (member: Member) => boolean,
): void {
  const weightOf = (one: Member): number => WEIGHTS[one.status] + (isPreferred(one) ? 0.5 : 0);
  const kept = byName.get(member.name);
  const isBetter =
    kept === undefined || (weightOf(member) > weightOf(kept) && !decodeServerTags(member.tags));
  if (isBetter) byName.set(member.name, member);
}
