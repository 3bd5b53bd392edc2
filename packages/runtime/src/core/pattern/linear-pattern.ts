import { PatternSyntaxError } from './pattern-node.js';
import { compileSteps, type Step } from './pattern-steps.js';

/** A compiled pattern, or the reason why the source is invalid. */
export type LinearPattern =
  | {
      readonly type: 'pattern';
      readonly test: (text: string) => boolean;
      /** The most steps that `test` takes for each character. */
      readonly stepCount?: number;
    }
  | { readonly type: 'failure'; readonly message: string };

/**
 * Compiles a regular expression in RE2's syntax. The result tests whether it matches anywhere in a text,
 * in time proportional to the text's length. Patterns and texts come from the network, so no pattern
 * may take exponential time.
 *
 * Source: Thompson, "Regular Expression Search Algorithm" (1968): all alternatives are followed at the same
 * time, each step at most once per position.
 */
export function compilePattern(source: string): LinearPattern {
  return compile(source, false);
}

/** Like {@link compilePattern}, but the pattern must match the whole text, and `.` also matches line ends. */
export function compileWholePattern(source: string): LinearPattern {
  return compile(`(?s)${source}`, true);
}

function compile(source: string, isWhole: boolean): LinearPattern {
  try {
    const steps = compileSteps(source, false);
    return {
      type: 'pattern',
      stepCount: steps.length,
      test: (text) => hasMatch(steps, text, isWhole),
    };
  } catch (error) {
    if (!(error instanceof PatternSyntaxError)) throw error;
    return { type: 'failure', message: error.detail };
  }
}

/** A position between two characters of a text. */
interface Place {
  readonly at: number;
  readonly before: number | undefined;
  readonly after: number | undefined;
}

function hasMatch(steps: readonly Step[], text: string, isWhole: boolean): boolean {
  // The position at which each step was last reached, so that each step is followed once per position.
  const reachedAt = new Int32Array(steps.length).fill(-1);
  let pending: number[] = [];
  let before: number | undefined;
  for (let at = 0; ;) {
    if (at === 0 || !isWhole) pending.push(0);
    if (pending.length === 0) return false;
    const after = text.codePointAt(at);
    const waiting = follow(steps, pending, { place: { at, before, after }, reachedAt, isWhole });
    if (waiting === 'accepted') return true;
    if (after === undefined) return false;
    pending = waiting.filter((index) => matchesAt(steps, index, after)).map((index) => index + 1);
    before = after;
    at += after > 0xffff ? 2 : 1;
  }
}

function matchesAt(steps: readonly Step[], index: number, point: number): boolean {
  const step = steps[index];
  return step?.type === 'one' && step.matches(point);
}

/**
 * Follows the steps in `pending` without consuming a character, and returns the reached steps that
 * need one. Returns `accepted` instead if the pattern has matched.
 */
function follow(
  steps: readonly Step[],
  pending: number[],
  {
    place,
    reachedAt,
    isWhole,
  }: { readonly place: Place; readonly reachedAt: Int32Array; readonly isWhole: boolean },
): number[] | 'accepted' {
  const waiting: number[] = [];
  for (let index = pending.pop(); index !== undefined; index = pending.pop()) {
    const step = steps[index];
    if (step === undefined || reachedAt[index] === place.at) continue;
    reachedAt[index] = place.at;
    if (step.type === 'accept') {
      if (!isWhole || place.after === undefined) return 'accepted';
    } else if (step.type === 'one') waiting.push(index);
    else if (step.type === 'fork') pending.push(...step.targets);
    else if (step.type === 'note' || step.holds(place.before, place.after)) pending.push(index + 1);
  }
  return waiting;
}
