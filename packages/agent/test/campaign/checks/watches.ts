import { type Call, indexOf, isRead, jsonOf } from '../call.js';
import type { Timeline } from '../timeline.js';
import type { Violation } from '../workload.js';

const NO_MISS = 'no blocking query misses a change';
/** A stale read at a client agent and the summaries of other datacenters are up to a second old. */
const WAKING_MS = 2500;

/** One path as one agent answered it. */
export interface Watch {
  /** Blocking queries, one after the other, each with the index of the last answer. */
  readonly answers: readonly Call[];
  /** Reads without an index, made meanwhile. The last came after all writes had settled. */
  readonly polls: readonly Call[];
}

export function checkWatch(watch: Watch, timeline: Timeline): readonly Violation[] {
  const answers = watch.answers.filter(isRead);
  const polls = watch.polls.filter(isRead);
  const violations = answers.flatMap((answer, at) => {
    const next = answers[at + 1];
    return [
      ...(next === undefined ? [] : checkStep(answer, next, timeline)),
      ...checkWaking(answer, next, polls, timeline),
    ];
  });
  const [last, truth] = [answers.at(-1), polls.at(-1)];
  // An emptied datacenter counts its indexes anew, so a query with an old one waits out its time.
  const isReset = timeline
    .of('empty', last?.calledAtMs)
    .some(({ targets }) => targets.includes(truth?.datacenter ?? ''));
  if (truth !== undefined && !isReset && (last === undefined || isChanged(last, truth))) {
    const calls = last === undefined ? [truth] : [last, truth];
    violations.push({ promise: NO_MISS, detail: 'it still waits at the end', calls });
  }
  return violations;
}

function checkStep(answer: Call, next: Call, timeline: Timeline): readonly Violation[] {
  const during = [answer.calledAtMs, next.returnedAtMs] as const;
  // A stale read may go back when its server restarts, or when another server takes over.
  if (answer.path.includes('stale') && !timeline.isCalm(...during)) return [];
  if (timeline.isRestored(answer.datacenter, ...during)) return [];
  const calls = [answer, next];
  if (indexOf(next) < indexOf(answer)) {
    return [
      { promise: 'no index falls', detail: `from ${indexOf(answer)} to ${indexOf(next)}`, calls },
    ];
  }
  if (indexOf(next) > indexOf(answer) || !isChanged(answer, next)) return [];
  return [{ promise: NO_MISS, detail: 'the answer changed, and its index did not', calls }];
}

function checkWaking(
  answer: Call,
  next: Call | undefined,
  polls: readonly Call[],
  timeline: Timeline,
): readonly Violation[] {
  const poll = polls.find(
    (one) =>
      one.calledAtMs > answer.returnedAtMs &&
      indexOf(one) >= indexOf(answer) &&
      isChanged(answer, one),
  );
  if (poll === undefined || next === undefined) return [];
  const dueAtMs = poll.returnedAtMs + WAKING_MS;
  if (next.returnedAtMs <= dueAtMs || !timeline.isCalm(answer.calledAtMs, dueAtMs)) return [];
  return [{ promise: NO_MISS, detail: 'it slept on after a change', calls: [answer, poll, next] }];
}

/** Ignores the order of a list, since datacenters are listed by their changing round-trip times. */
function isChanged(before: Call, after: Call): boolean {
  const contentOf = (call: Call): string =>
    (jsonOf<unknown[]>(call) ?? [])
      .map((entry) => JSON.stringify(entry))
      .sort()
      .join();
  return before.text !== after.text && contentOf(before) !== contentOf(after);
}
