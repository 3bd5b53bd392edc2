import type { ConditionKind } from './condition-kind.js';

/** Begins the part of a condition's evidence that counts the items which a federation has set aside. */
export const SET_ASIDE = 'items set aside:';

/** The fix of a condition. It advises to drop data only if the evidence shows such data. */
export function cureOf({ cure }: Pick<ConditionKind, 'cure'>, evidence: string): string {
  return evidence.includes(SET_ASIDE)
    ? `${cure} Save the items that were set aside, and then drop them: konsul datacenter set-aside -forget.`
    : cure;
}
