import type { RolloutJson } from '../../rollouts/rollout-json.js';
import { type Call, indexOf, jsonOf } from '../call.js';
import { statusAt } from '../operator.js';
import type { Timeline } from '../timeline.js';
import type { Ending, Violation, WorkloadContext } from '../workload.js';
import { Course } from './course.js';
import { checkEnd } from './end-checks.js';
import type { Observers, View } from './observers.js';
import { broken } from './promises.js';
import type { Trial } from './trial.js';
import {
  checkAbort,
  checkFinalWrite,
  checkRestores,
  checkRivals,
  checkTogether,
} from './value-checks.js';
import {
  checkArrival,
  checkHolds,
  checkReason,
  checkRollback,
  checkSilence,
  checkWatched,
} from './wave-checks.js';

/** All that the clients of the workload learned. */
export interface Evidence {
  readonly context: WorkloadContext;
  readonly trials: readonly Trial[];
  readonly observers: Observers;
  readonly recoveredAtMs: number;
  readonly end: Ending;
}

/**
 * Checks the rules of docs/guides/rollouts.md.
 *
 * | rule | checks |
 * | --- | --- |
 * | 1 | `checkArrival` |
 * | 2 | `checkTogether` |
 * | 3, 4 | `checkRollback`, `checkHolds`, `checkReason` |
 * | 5 | `checkEnd`, `checkReason` |
 * | 6 | `checkSilence` |
 * | 7 | `checkHolds` |
 * | 8 | `checkWatched` |
 * | 9 | `checkRivals`, `checkReason`, `checkEnd` |
 * | 10 | needs a write that no primary accepts: `test/rollouts/inner-state.test.ts` |
 * | 11 | `checkAbort`, `checkEnd` |
 * | 12, 13 | `checkRivals` |
 * | 14 | `checkIndexes`, `checkFinalWrite` |
 * | 15 | concerns cost: `test/rollouts/inner-state.test.ts` |
 */
export async function checkRollouts(evidence: Evidence): Promise<readonly Violation[]> {
  const { context, trials, observers, recoveredAtMs, end } = evidence;
  const client = context.client('rollout checker');
  const call = await client.get('/v1/rollouts?consistent');
  const seen = {
    keyViews: observers.keyViews,
    rolloutViews: [...observers.rolloutViews, { call, items: jsonOf<RolloutJson[]>(call) ?? [] }],
    lastPrimary: (await statusAt(client))?.Primary ?? '',
  };
  const violations = [seen.keyViews, observers.rolloutViews].flatMap((views) => [
    ...checkIndexes(views, context.timeline),
  ]);
  for (const trial of trials) {
    const course = new Course(context, trial, seen);
    context.count(`rollouts ${course.final?.record.State ?? 'not recorded'}`);
    const found = [
      checkArrival(course),
      checkTogether(course),
      checkRollback(course),
      checkReason(course, trials),
      checkSilence(course),
      checkHolds(course),
      checkWatched(course),
      checkRivals(course),
      checkAbort(course),
      checkFinalWrite(course),
      checkRestores(course, recoveredAtMs),
      await checkEnd(course, end, client),
    ].flatMap((some) => [...some]);
    // Observers see the same fault again and again, so one violation of each promise is enough.
    const firsts = found.filter(
      (one) => one === found.find(({ promise }) => promise === one.promise),
    );
    violations.push(...firsts.map((one) => ({ ...one, detail: `${trial.name}: ${one.detail}` })));
  }
  return violations;
}

function* checkIndexes(views: readonly View<unknown>[], timeline: Timeline): Iterable<Violation> {
  const last = new Map<string, Call>();
  for (const { call } of views) {
    const before = last.get(call.datacenter) ?? call;
    last.set(call.datacenter, call);
    if (indexOf(call) >= indexOf(before)) continue;
    if (timeline.isRestored(call.datacenter, before.calledAtMs, call.returnedAtMs)) continue;
    yield broken(14, `an index fell in ${call.datacenter}`, before, call);
  }
}
