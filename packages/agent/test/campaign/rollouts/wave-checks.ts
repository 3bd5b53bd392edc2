import { type Call, isDone } from '../call.js';
import { TAKEOVERS } from '../timeline.js';
import type { Violation } from '../workload.js';
import type { Advance, Course } from './course.js';
import { broken } from './promises.js';
import { canaryOf, type Trial, waveOf } from './trial.js';

/** Rules 4 and 6 name this time. */
const TIMEOUT_MS = 10_000;
/** The time that a datacenter may need to notice something and to write it to its log. */
const SLACK_MS = 1000;
/** The times in a record are whole milliseconds. */
const ROUNDING_MS = 2;

/** Whether the application shows a check that is new or has no output. */
function isSuspect({ reaction }: Trial): boolean {
  return reaction === 'silent' || reaction === 'restart' || reaction === 'hiccup';
}

/** The application's report, if it certainly made the first wave unhealthy. */
function harmOf(course: Course): Call | undefined {
  const { harm, reaction } = course.trial;
  const isCertain = harm && isDone(harm) && reaction !== 'maintenance' && !course.mayHaveForked;
  return isCertain ? harm : undefined;
}

export function* checkArrival(course: Course): Iterable<Violation> {
  for (const { call, b } of course.sightings) {
    const openedAtMs = course.openedAtMs(waveOf(course.trial, call.datacenter));
    if (b === undefined || openedAtMs <= call.returnedAtMs + ROUNDING_MS) continue;
    // A promotion may have undone the opening before an observer saw the record.
    if (course.mayHaveForked) continue;
    yield broken(1, `${call.datacenter} shows it, but its wave opened at ${openedAtMs} ms`, call);
  }
}

export function* checkRollback(course: Course): Iterable<Violation> {
  const { trial, doneAtMs } = course;
  const harm = harmOf(course);
  if (harm === undefined || trial.reaction === 'hiccup') return;
  const dueAtMs = harm.returnedAtMs + (isSuspect(trial) ? TIMEOUT_MS : 0) + SLACK_MS;
  const late = course.shownIn(harm.datacenter).find(({ call }) => call.calledAtMs > dueAtMs);
  if (late === undefined || doneAtMs < late.call.returnedAtMs) return;
  if (!course.isSound(harm.datacenter, harm.calledAtMs, dueAtMs)) return;
  yield broken(isSuspect(trial) ? 4 : 3, `${harm.datacenter} keeps the bad value`, harm, late.call);
}

/** Checks that the reason of a halt is true. An application fails all rollouts in its datacenter. */
export function* checkReason(course: Course, trials: readonly Trial[]): Iterable<Violation> {
  const { trial, timeline, final } = course;
  if (final?.record.State !== 'halted') return;
  const { Reason: reason, EndedAt } = final.record;
  const endedAtMs = course.timeOf(EndedAt);
  const untrue = (rule: 3 | 4 | 5 | 9, why: string, call?: Call): Violation =>
    broken(rule, `it halted with "${reason}", but ${why}`, call, final.call);
  const culprit = trials.find(({ name }) => new RegExp(`(node|service) "${name}"`).test(reason));
  if (culprit !== undefined) {
    const { harm, reaction } = culprit;
    if (course.mayHaveForked) return;
    const openedAtMs = course.openedAtMs(waveOf(trial, canaryOf(culprit)));
    if (harm === undefined) yield untrue(3, 'that application never failed');
    else if (reaction === 'maintenance') yield untrue(4, 'that was in maintenance', harm);
    else if (isDone(harm) && harm.returnedAtMs < openedAtMs - ROUNDING_MS) {
      yield untrue(3, 'that had failed before the wave opened', harm);
    } else if (isSuspect(culprit) && endedAtMs < harm.calledAtMs + TIMEOUT_MS - ROUNDING_MS) {
      yield untrue(4, 'that check was not critical for 10 s', harm);
    }
  } else if (reason.includes('konsul-global-data')) {
    yield untrue(3, 'no value of a rollout can harm replication');
  } else if (reason.includes('written by somebody else')) {
    if (!course.mayHaveForked) yield untrue(9, 'the primary must refuse such a write');
  } else if (reason === '' || timeline.isCalm(trial.start.calledAtMs, endedAtMs)) {
    yield untrue(5, 'nothing had gone wrong');
  }
}

export function* checkSilence(course: Course): Iterable<Violation> {
  const { timeline, trial, context } = course;
  for (const { fault, fromMs, untilMs } of timeline.of('partition')) {
    const groups = fault?.type === 'partition' ? fault.groups : [];
    const [[datacenter = '', ...others] = []] = groups;
    const isAlone =
      others.length === 0 && context.datacenters.every((one) => groups.flat().includes(one));
    if (!isAlone || course.mayBePrimary(datacenter) || course.mayHaveForked) continue;
    const shown = course.shownIn(datacenter);
    const sinceMs = Math.max(fromMs, shown[0]?.call.returnedAtMs ?? 0);
    const dueAtMs = sinceMs + TIMEOUT_MS + SLACK_MS;
    const late = shown.find(({ call }) => call.calledAtMs > dueAtMs && call.returnedAtMs < untilMs);
    if (late && course.doneAtMs > fromMs && course.isSound(datacenter, sinceMs, dueAtMs)) {
      yield broken(
        6,
        `${datacenter} is cut off since ${fromMs.toFixed(0)} ms, and shows it`,
        late.call,
      );
    }
    const [primary = ''] = context.datacenters;
    const wave = waveOf(trial, datacenter);
    const haltAtMs = Math.max(fromMs, course.openedAtMs(wave)) + TIMEOUT_MS + SLACK_MS;
    const isWatched = course.final?.record.Waves[wave - 1]?.Watched.includes(datacenter) ?? false;
    const isSteady =
      timeline.of('switch').length === 0 && course.isSound(primary, fromMs, haltAtMs);
    if (isWatched && isSteady && haltAtMs < Math.min(untilMs, course.endedAtMs)) {
      const detail = `${datacenter} is cut off since ${fromMs.toFixed(0)} ms, and the primary goes on`;
      yield broken(6, detail, ...trial.steering, course.final?.call);
    }
  }
}

export function* checkHolds(course: Course): Iterable<Violation> {
  for (const advance of course.advances) {
    const { waveCount, sinceMs, atMs, holdMs, call } = advance;
    const passed = `wave ${waveCount} was passed at ${atMs.toFixed(0)} ms`;
    for (const [cause, restartMs] of [
      ['it opened', sinceMs] as const,
      ...restartsOf(course, advance),
    ]) {
      if (atMs + ROUNDING_MS >= restartMs + holdMs) continue;
      yield broken(7, `${passed}, but ${cause} at ${restartMs.toFixed(0)} ms`, call);
    }
    const { steering, relief } = course.trial;
    const pause = steering.find((one) => one.path.endsWith('pause') && isDone(one));
    const isContinued = steering.some(
      (one) => one.path.endsWith('continue') && one.calledAtMs < atMs,
    );
    if (pause && pause.returnedAtMs + ROUNDING_MS < atMs && !isContinued && !course.mayHaveForked) {
      yield broken(7, `${passed}, while the rollout was paused`, pause, call);
    }
    const harm = harmOf(course);
    const isHarmed = harm && harm.returnedAtMs < sinceMs + holdMs - ROUNDING_MS && holdMs > 0;
    if (
      isHarmed &&
      advance.watched.includes(harm.datacenter) &&
      atMs < (relief?.calledAtMs ?? Number.POSITIVE_INFINITY)
    ) {
      yield broken(
        isSuspect(course.trial) ? 4 : 3,
        `${passed}, after a failure in its hold time`,
        harm,
        call,
      );
    }
  }
}

/** The events that began the hold time again before an advance, each with its earliest time. */
function* restartsOf(
  course: Course,
  { sinceMs, atMs, holdMs, watched }: Advance,
): Iterable<readonly [cause: string, atMs: number]> {
  const { trial, timeline, context } = course;
  if (holdMs === 0 || course.mayHaveForked) return;
  const [pause, next] = trial.steering;
  if (pause?.path.endsWith('pause') && isDone(pause) && next && isDone(next)) {
    if (next.returnedAtMs + ROUNDING_MS < atMs) yield ['it was continued', next.calledAtMs];
  }
  const moves = timeline.of(['switch', ...TAKEOVERS]);
  const [move] = moves;
  if (moves.length === 1 && move?.targets.includes(course.lastPrimary) && move.untilMs < atMs) {
    yield ['the primary was switched', move.fromMs];
  }
  // With several servers, the clients do not know which one leads.
  const servers = context.federation.agents.filter(({ isServer }) => isServer);
  if (servers.length > context.datacenters.length) return;
  for (const { targets, fromMs, untilMs } of timeline.of('crash', sinceMs, atMs)) {
    const { datacenter = '' } = servers.find(({ name }) => targets.includes(name)) ?? {};
    const isPrimary = moves.length === 0 && datacenter === context.datacenters[0];
    const isInHold = watched.includes(datacenter) && fromMs < sinceMs + holdMs - ROUNDING_MS;
    if (isInHold || (isPrimary && fromMs < atMs - ROUNDING_MS))
      yield [`${datacenter} came back`, untilMs];
  }
}

export function* checkWatched({ trial, timeline, entries }: Course): Iterable<Violation> {
  for (const { call, record } of entries) {
    for (const [at, { Watched, Unwatched }] of record.Waves.slice(0, record.Wave).entries()) {
      const names = [...Watched, ...Unwatched.map(({ Datacenter }) => Datacenter)];
      const listed = names.sort().join();
      // A wave leaves out the datacenters that are no members when it opens.
      const removals = timeline.of('remove', trial.start.calledAtMs, call.returnedAtMs);
      const expected = (trial.waves[at] ?? []).filter(
        (name) => names.includes(name) || !removals.some(({ targets }) => targets.includes(name)),
      );
      if (listed !== expected.sort().join()) {
        yield broken(8, `wave ${at + 1} lists ${listed}`, call);
      } else if (at === 0 && Watched.length === 0) {
        yield broken(8, 'the first wave opened without a watched datacenter', call);
      } else if (
        Unwatched.length > 0 &&
        timeline.isCalm(trial.start.calledAtMs, call.returnedAtMs)
      ) {
        yield broken(8, `wave ${at + 1} is not watched, although nothing had gone wrong`, call);
      }
    }
  }
}
