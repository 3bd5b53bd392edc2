import type { RolloutJson } from '../../rollouts/rollout-json.js';
import { isDone, jsonOf, outcomeOf } from '../call.js';
import { within } from '../operator.js';
import { checkRollouts } from '../rollouts/check-rollouts.js';
import { meddle, react } from '../rollouts/meddlers.js';
import { Observers } from '../rollouts/observers.js';
import { drawPlan, idOf, startTrial } from '../rollouts/start-trial.js';
import { keyOf, NEW, type Trial } from '../rollouts/trial.js';
import type { Workload, WorkloadContext } from '../workload.js';

/** The number of operators. Each starts one rollout after the other. */
const OPERATOR_COUNT = 2;
/** An operator starts the next rollout after this time, even if the last one has not ended. */
const TIMEOUT_MS = 4000;
/** Three waves, each of which may wait for a new critical check and for a silent datacenter. */
const END_MS = 45_000;

/**
 * Rollouts of keys, intentions and policies, which operators steer, applications fail on, and other
 * clients write into. `rollouts/check-rollouts.ts` lists the rules that are checked.
 */
export const rollouts: Workload = {
  name: 'rollouts',
  async run(context) {
    const trials: Trial[] = [];
    const reactions = new Map<string, Promise<void>>();
    const observers = new Observers(context, ({ call: { datacenter }, items }) => {
      for (const trial of trials) {
        const arrival = `${trial.name} in ${datacenter}`;
        const hasArrived = items.some(
          ({ key, value }) => key === keyOf(trial, 'b') && value === NEW,
        );
        if (!hasArrived || reactions.has(arrival)) continue;
        reactions.set(arrival, react(context, trial, datacenter));
      }
    });
    const meddling: Promise<void>[] = [];
    let planCount = 0;
    const operate = async (): Promise<void> => {
      while (!context.isOver()) {
        await context.sleep(0, 400);
        planCount += 1;
        const trial = await startTrial(context, drawPlan(context, `rollout-${planCount}`));
        if (trial === undefined) continue;
        trials.push(trial);
        context.count(`starts ${outcomeOf(trial.start)}`);
        if (!isDone(trial.start) || idOf(trial) === undefined) continue;
        meddling.push(meddle(context, trial));
        await within(context, TIMEOUT_MS, async () => hasEnded(observers, trial));
      }
    };
    await Promise.all(Array.from({ length: OPERATOR_COUNT }, operate));
    await context.recovered;
    const recoveredAtMs = context.nowMs();
    await Promise.all(meddling);
    await letAllEnd(context, trials);
    await Promise.all(reactions.values());
    observers.stop();
    return (end) => checkRollouts({ context, trials, observers, recoveredAtMs, end });
  },
};

function hasEnded({ rolloutViews }: Observers, trial: Trial): boolean {
  const id = idOf(trial);
  return (
    rolloutViews.at(-1)?.items.some(({ ID, EndedAt }) => ID === id && EndedAt !== null) ?? false
  );
}

/** Continues paused rollouts until none is under way. */
async function letAllEnd(context: WorkloadContext, trials: readonly Trial[]): Promise<void> {
  const client = context.client('rollout operator');
  const path = '/v1/rollouts?consistent';
  let list = await client.get(path);
  await within(context, END_MS, async () => {
    const all = jsonOf<RolloutJson[]>(list);
    if (all?.every(({ EndedAt }) => EndedAt !== null)) return true;
    for (const { ID } of all?.filter(({ State }) => State === 'paused') ?? []) {
      const call = await client.put(`/v1/rollout/${ID}/continue`);
      trials.find((trial) => idOf(trial) === ID)?.steering.push(call);
    }
    list = await client.get(`${path}&index=${list.headers['x-consul-index'] ?? 0}&wait=2s`);
    return false;
  });
}
