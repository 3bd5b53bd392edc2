import type { Condition, ConditionName } from '../../../telemetry/condition-kinds.js';

interface TaggedMember {
  readonly status: string;
  readonly tags: Readonly<Record<string, string>>;
}

/** The time over which agents spread their reports, so that this many send 50 a second. */
export function reportSpreadMs(memberCount: number): number {
  return memberCount * 20;
}

/** An agent repeats its report at this interval, because a new leader has none. */
export function reportIntervalMs(memberCount: number): number {
  return Math.max(10_000, reportSpreadMs(memberCount));
}

/** The leader forgets a report that was not repeated for this long. */
export function reportLifetimeMs(memberCount: number): number {
  return 3 * reportIntervalMs(memberCount);
}

/**
 * The gossip tag of an agent whose report does not reach the leader: a word for the reason, then
 * the names of its conditions. Gossip has no access control, so the tag holds no more than that.
 */
export const FAILING_TAG = 'failing';

/**
 * An agent does not set the tag if it sees this many members with it. Each tag is a broadcast to
 * the whole pool, and one for each agent would crowd out failure detection.
 */
export const ANNOUNCING_COUNT_MAX = 32;

export const OUT_OF_DATE: ConditionName = 'health-out-of-date';

/** All tags of a member share 512 bytes. */
const TAG_LENGTH_MAX = 100;

export function encodeFailingTag(reason: string, conditions: readonly Condition[]): string {
  const names = conditions.map(({ name }) => name);
  const urgent = names.filter((name) => name === OUT_OF_DATE);
  const words = [reason, ...new Set([...urgent, ...names])];
  while (words.join().length > TAG_LENGTH_MAX) words.pop();
  return words.join();
}

/** Whether a living member has the tag. A failed member keeps its last tags. */
export function isAnnouncing({ status, tags }: TaggedMember): boolean {
  return status === 'alive' && tags[FAILING_TAG] !== undefined;
}

/** Whether one more member may set the tag. Lesser conditions take no room from outdated health. */
export function hasRoomFor(tag: string, members: readonly TaggedMember[]): boolean {
  const others = members.filter(isAnnouncing).map(({ tags }) => tags[FAILING_TAG] ?? '');
  const rivals = others.filter(
    (other) => other.includes(OUT_OF_DATE) || !tag.includes(OUT_OF_DATE),
  );
  return rivals.length < ANNOUNCING_COUNT_MAX;
}

export function announcedConditions({ tags }: TaggedMember): readonly Condition[] {
  const [reason, ...names] = (tags[FAILING_TAG] ?? '').split(',');
  const why =
    reason === 'denied'
      ? 'the servers refuse its agent token (acl.tokens.agent)'
      : `its calls to the server port fail (${reason})`;
  const evidence = `the agent says so by gossip, since ${why}; its log has the details`;
  return names.map((name) => ({ name, subject: '', service: '', evidence, sinceWallMs: 0 }));
}
