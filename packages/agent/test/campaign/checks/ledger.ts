import { type Call, isDone, outcomeOf } from '../call.js';
import type { Timeline } from '../timeline.js';
import type { Ending, Violation } from '../workload.js';
import { PRESENT_OR_LISTED, REFUSED_IS_VOID } from './promises.js';

/** A global key that is written once, and perhaps deleted after its writer has read it back. */
export interface Entry {
  readonly key: string;
  readonly value: string;
  readonly write: Call;
  readonly deletion?: Call | undefined;
}

/** Checks that the last acknowledged write or deletion of each key is present or set aside. */
export function checkLedger(
  entries: readonly Entry[],
  end: Ending,
  timeline: Timeline,
): readonly Violation[] {
  const listed = new Set(end.setAside.map(({ key, value }) => `${key}=${value}`));
  return entries.flatMap(({ key, value, write, deletion }): Violation[] => {
    const found = end.keys.get(key);
    if (found !== undefined && (found !== value || outcomeOf(write) === 'refused')) {
      const detail = `${key} ends as ${found}`;
      const promise = found === value ? REFUSED_IS_VOID : 'a key holds only what was written to it';
      return [{ promise, detail, calls: [write] }];
    }
    const isDeleted = deletion !== undefined && outcomeOf(deletion) !== 'refused';
    const [last, wanted] = isDeleted ? [deletion, undefined] : [write, value];
    if (!isDone(last) || found === wanted || timeline.mayBeErased(last)) return [];
    const isListed = listed.has(`${key}=${wanted}`);
    if (isListed && timeline.mayBeSetAside(last)) return [];
    const promise = isListed
      ? 'a promotion keeps the writes that were replicated'
      : PRESENT_OR_LISTED;
    const detail = `${key} ${isDeleted ? 'is back' : 'is missing'}`;
    return [{ promise, detail, calls: isDeleted ? [write, last] : [write] }];
  });
}
