import { type Call, isDone, outcomeOf } from '../call.js';
import type { Timeline } from '../timeline.js';
import type { Ending, Violation } from '../workload.js';

/** A key that got the value `good`, then `bad`, and then an undo, one after the other. */
export interface Repair {
  readonly key: string;
  readonly good: Call;
  readonly bad: Call;
  readonly undo: Call;
}

/** Checks that an undo brings the good value back, or says that it has changed nothing. */
export function checkRepair(repair: Repair, end: Ending, timeline: Timeline): readonly Violation[] {
  const { key, good, bad, undo } = repair;
  const calls = [good, bad, undo];
  if (!isDone(good) || !isDone(bad) || calls.some((call) => timeline.mayBeUndone(call))) return [];
  const allowed = { done: ['good'], refused: ['bad'], unknown: ['good', 'bad'] }[outcomeOf(undo)];
  const value = end.keys.get(key);
  if (value !== undefined && allowed.includes(value)) return [];
  const promise = 'an undo restores its revision, or is refused and changes nothing';
  return [{ promise, detail: `${key} ends as ${value}`, calls }];
}
