import { randomBelow } from '@konsul/runtime/internal';
import { isHeld, jsonOf, outcomeOf } from '../call.js';
import { checkRepair, type Repair } from '../checks/undo.js';
import type { Workload, WorkloadContext } from '../workload.js';

/** Somebody writes a bad value, and an operator undoes it at once, often in another datacenter. */
export const undo: Workload = {
  name: 'undo',
  allowsFallback: true,
  async run(context) {
    const rounds: Promise<Repair | undefined>[] = [];
    while (!context.isOver()) {
      rounds.push(repair(context, `global/undo/${rounds.length}`));
      await context.sleep(200, 800);
    }
    const repairs = (await Promise.all(rounds)).filter((one) => one !== undefined);
    return (end) => repairs.flatMap((one) => checkRepair(one, end, context.timeline));
  },
};

async function repair(context: WorkloadContext, key: string): Promise<Repair | undefined> {
  const operator = context.client('repairer');
  const good = await operator.put(`/v1/kv/${key}`, 'good');
  if (!isHeld(good)) return undefined;
  const history = await operator.get(`/v1/global/history/${key}`);
  const revision = jsonOf<{ Revision: number }[]>(history)?.[0]?.Revision;
  if (revision === undefined) return undefined;
  const bad = await context.client('spoiler').put(`/v1/kv/${key}`, 'bad');
  await context.sleep(0, randomBelow(context.rng, 2) * 300);
  const query = randomBelow(context.rng, 2) === 0 ? `?to=${revision}` : '';
  const call = await operator.put(`/v1/global/undo/${key}${query}`);
  context.count(`undos ${outcomeOf(call)}`);
  return { key, good, bad, undo: call };
}
