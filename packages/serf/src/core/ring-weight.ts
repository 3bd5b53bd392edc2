import type { SerfMember } from './member.js';
import type { Tags } from './messages.js';

/** The rule by which members enter a hash ring. */
export interface RingSelection {
  readonly tags: Tags;
  readonly weightTag: string;
}

const DECIMAL = /^(?:\d{1,9}(?:\.\d{0,20})?|\.\d{1,20})$/;

/**
 * A member's weight in a hash ring: 0 if it is gone or lacks a tag of the selection, and undefined if its
 * weight tag is not a decimal number. A member that is `leaving` still counts, because no event reports
 * that status, and the member may yet refute the leave.
 */
export function ringWeight(member: SerfMember, selection: RingSelection): number | undefined {
  const { status, tags } = member;
  if (status !== 'alive' && status !== 'leaving') return 0;
  if (Object.entries(selection.tags).some(([tag, value]) => tags[tag] !== value)) return 0;
  const text = Object.hasOwn(tags, selection.weightTag) ? tags[selection.weightTag]?.trim() : '';
  if (text === undefined || text === '') return 1;
  return DECIMAL.test(text) ? Number(text) : undefined;
}
