import { type Call, isDone, isRead, jsonOf, outcomeOf, pairsOf } from '../call.js';
import type { Violation } from '../workload.js';
import type { Course } from './course.js';
import { broken } from './promises.js';
import { hasIntention, NEW, type Rival } from './trial.js';

const NAMES_A_ROLLOUT = /rollout \\?"[^"]+" /;

export function actionOf(read: Call): string | undefined {
  return jsonOf<{ Action: string }>(read)?.Action;
}

/** Whether a rival's write of an item may have happened before a read. */
function mayBeOverwritten({ trial }: Course, item: Rival['item'], read: Call): boolean {
  return trial.rivals.some(
    (one) =>
      one.item === item &&
      outcomeOf(one.call) !== 'refused' &&
      one.call.calledAtMs < read.returnedAtMs,
  );
}

export function* checkTogether(course: Course): Iterable<Violation> {
  const { trial, doneAtMs } = course;
  for (const { call, a, b } of course.sightings) {
    if ((a?.value === NEW) === (b !== undefined)) continue;
    if (doneAtMs < call.returnedAtMs && mayBeOverwritten(course, 'a', call)) continue;
    yield broken(2, `${call.datacenter} has a = ${a?.value} and b = ${b?.value}`, call);
  }
  for (const [before, item, after] of trial.samples) {
    const [first, last] = [before, after].map((call) => pairsOf(call)[0]?.modifyIndex);
    if (first === undefined || first !== last || !isRead(item)) continue;
    if (course.timeline.isRestored(item.datacenter, before.calledAtMs, after.returnedAtMs))
      continue;
    const isNew = hasIntention(trial) ? actionOf(item) === 'allow' : item.status === 404;
    if (isNew || mayBeOverwritten(course, 'web', item)) continue;
    yield broken(2, `${item.datacenter} has the new keys, but not the rest`, before, item, after);
  }
}

export function* checkRivals(course: Course): Iterable<Violation> {
  const { trial, endedAtMs, doneAtMs, mayHaveForked } = course;
  for (const { call, item, result, echo } of trial.rivals) {
    if (result === 'deny') {
      if (NAMES_A_ROLLOUT.test(call.text))
        yield broken('denial', `the denial of ${item} was refused`, call);
      if (echo && isRead(echo) && actionOf(echo) !== 'deny' && !course.timeline.mayBeUndone(call))
        yield broken('denial', `the denial of ${item} does not show`, call, echo);
    } else if (mayHaveForked) continue;
    else if (isDone(call) && call.returnedAtMs < endedAtMs) {
      yield broken(9, `a write of ${item} was acknowledged before the end`, trial.start, call);
    } else if (isDone(call) && result === `${NEW}+` && call.returnedAtMs < doneAtMs) {
      yield broken(9, 'a value of the rollout was written back, although it was never done', call);
    } else if (!NAMES_A_ROLLOUT.test(call.text) && isStagedThroughout(course, call)) {
      yield broken(9, `${call.datacenter} shows the rollout, but did not refuse with its id`, call);
    }
  }
  for (const { rule, call } of trial.bystanders) {
    if (NAMES_A_ROLLOUT.test(call.text)) yield broken(rule, 'a rollout refused this', call);
  }
  for (const { rule, call } of trial.trespasses) {
    if (isDone(call)) yield broken(rule, 'this was accepted', call);
  }
}

/** Whether a working datacenter showed the values of the active rollout during a whole call. */
function isStagedThroughout(
  course: Course,
  { datacenter, calledAtMs, returnedAtMs }: Call,
): boolean {
  const shown = course.shownIn(datacenter);
  const before = shown.filter(({ call }) => call.returnedAtMs < calledAtMs).at(-1);
  const after = shown.find(({ call }) => call.calledAtMs > returnedAtMs);
  return (
    after !== undefined &&
    before?.b?.modifyIndex === after.b?.modifyIndex &&
    returnedAtMs < course.doneAtMs &&
    course.isSound(datacenter, calledAtMs, returnedAtMs)
  );
}

export function* checkAbort({ trial, timeline, final }: Course): Iterable<Violation> {
  for (const call of trial.steering.filter(({ path }) => path.endsWith('abort'))) {
    if (isDone(call)) {
      if (final?.record.State !== 'done' || timeline.mayBeUndone(call)) continue;
      yield broken(11, 'the rollout is done after its abort', call, final.call);
    } else if (timeline.isCalm(trial.start.calledAtMs, call.returnedAtMs)) {
      if (/was changed after|is changing/.test(call.text)) continue;
      yield broken(11, 'the abort failed, although nothing had gone wrong', call);
    }
  }
}

export function* checkFinalWrite(course: Course): Iterable<Violation> {
  if (course.mayHaveForked) return;
  for (const datacenter of course.context.datacenters) {
    const own = course.sightings.filter(({ call }) => call.datacenter === datacenter);
    for (const [at, { call, b }] of own.entries()) {
      const before = own[at - 1];
      if (b === undefined || before?.b === undefined || before.b.modifyIndex === b.modifyIndex)
        continue;
      // The observer may have missed a rollback in between.
      if (!course.isSound(datacenter, before.call.calledAtMs, call.returnedAtMs)) continue;
      yield broken(14, `the same value got a new index in ${datacenter}`, before.call, call);
    }
  }
}

/** A record keeps its index in a backup, so an unchanged index shows that no rollback happened. */
export function* checkRestores(course: Course, recoveredAtMs: number): Iterable<Violation> {
  for (const { targets, fromMs, untilMs } of course.timeline.of('restore')) {
    if (untilMs >= recoveredAtMs) continue;
    const shown = course.shownIn(targets[0] ?? '');
    const indexes = shown
      .filter(({ call }) => call.returnedAtMs < fromMs)
      .map(({ b }) => b?.modifyIndex);
    const late = shown.find(
      ({ call, b }) => call.calledAtMs > untilMs && indexes.includes(b?.modifyIndex),
    );
    if (late === undefined || course.doneAtMs < late.call.returnedAtMs) continue;
    yield broken(
      'restore',
      `it shows the values after its restore at ${untilMs.toFixed(0)} ms`,
      late.call,
    );
  }
}
