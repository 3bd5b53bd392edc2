import { PatternSyntaxError } from './pattern-node.js';
import { compileSteps, type Step } from './pattern-steps.js';

/** A compiled pattern that returns the texts of its groups, or the reason why the source is invalid. */
export type CapturingPattern =
  | {
      readonly type: 'pattern';
      /**
       * Returns the matched text and then the text of each group, empty for a group without a match;
       * undefined if nothing matches.
       */
      readonly match: (text: string) => readonly string[] | undefined;
    }
  | { readonly type: 'failure'; readonly message: string };

/**
 * The capture positions that a thread of the matcher has recorded so far, as a linked list, the
 * newest first.
 */
interface Note {
  readonly slot: number;
  readonly at: number;
  readonly before: Note | undefined;
}

/**
 * One thread of the matcher: a path through the pattern. Threads are ordered by preference, the
 * best first.
 */
interface Thread {
  readonly step: number;
  readonly notes: Note | undefined;
}

/**
 * Like `compilePattern`, but also returns the matched texts. It finds the first match, and of
 * several alternatives for it the one that RE2 prefers. The time is also proportional to the length
 * of the text.
 *
 * Source: Pike's virtual machine, in Cox, "Regular Expression Matching: the Virtual Machine
 * Approach" (2009).
 */
export function compileCapturingPattern(source: string): CapturingPattern {
  try {
    const steps = compileSteps(source, true);
    return { type: 'pattern', match: (text) => firstMatch(steps, text) };
  } catch (error) {
    if (!(error instanceof PatternSyntaxError)) throw error;
    return { type: 'failure', message: error.detail };
  }
}

function firstMatch(steps: readonly Step[], text: string): readonly string[] | undefined {
  const reachedAt = new Int32Array(steps.length).fill(-1);
  let threads: readonly Thread[] = [];
  let best: { readonly notes: Note | undefined; readonly end: number } | undefined;
  let before: number | undefined;
  for (let at = 0; ;) {
    // Start a new thread here only while there is no match yet: a match that begins earlier always
    // wins.
    if (best === undefined)
      threads = [...threads, { step: 0, notes: { slot: 0, at, before: undefined } }];
    const after = text.codePointAt(at);
    const { waiting, accepted } = follow(steps, threads, { at, before, after, reachedAt });
    if (accepted !== undefined) best = { notes: accepted.notes, end: at };
    if (after === undefined || (waiting.length === 0 && best !== undefined)) break;
    threads = waiting
      .filter(({ step }) => takes(steps[step], after))
      .map(({ step, notes }) => ({ step: step + 1, notes }));
    before = after;
    at += after > 0xffff ? 2 : 1;
  }
  return best && textsOf(steps, text, { slot: 1, at: best.end, before: best.notes });
}

function takes(step: Step | undefined, point: number): boolean {
  return step?.type === 'one' && step.matches(point);
}

/**
 * Advances each thread, in order of preference, until it reaches a step that consumes a character,
 * and returns those threads as `waiting`. A thread that reaches the end of the pattern is returned
 * as `accepted`, and all less preferred threads are dropped.
 */
function follow(
  steps: readonly Step[],
  threads: readonly Thread[],
  place: {
    readonly at: number;
    readonly before: number | undefined;
    readonly after: number | undefined;
    readonly reachedAt: Int32Array;
  },
): { readonly waiting: readonly Thread[]; readonly accepted: Thread | undefined } {
  const { at, before, after, reachedAt } = place;
  const waiting: Thread[] = [];
  const pending = [...threads].reverse();
  for (let thread = pending.pop(); thread !== undefined; thread = pending.pop()) {
    const { step: index, notes } = thread;
    const step = steps[index];
    if (step === undefined || reachedAt[index] === at) continue;
    reachedAt[index] = at;
    if (step.type === 'accept') return { waiting, accepted: thread };
    if (step.type === 'one') waiting.push(thread);
    else if (step.type === 'fork') {
      for (const target of [...step.targets].reverse()) pending.push({ step: target, notes });
    } else if (step.type === 'note') {
      pending.push({ step: index + 1, notes: { slot: step.slot, at, before: notes } });
    } else if (step.holds(before, after)) pending.push({ step: index + 1, notes });
  }
  return { waiting, accepted: undefined };
}

function textsOf(steps: readonly Step[], text: string, newest: Note): readonly string[] {
  const slots = steps.map((step) => (step.type === 'note' ? step.slot : 1));
  const places = new Map<number, number>();
  for (let note: Note | undefined = newest; note !== undefined; note = note.before) {
    if (!places.has(note.slot)) places.set(note.slot, note.at);
  }
  return Array.from({ length: (Math.max(...slots) + 1) / 2 }, (_, group) =>
    text.slice(places.get(2 * group) ?? 0, places.get(2 * group + 1) ?? 0),
  );
}
