import { randomBelow } from '@konsul/runtime/internal';
import { isDone, outcomeOf, pairsOf } from '../call.js';
import { checkRecreation, type Recreation } from '../checks/recreations.js';
import type { Workload, WorkloadContext } from '../workload.js';

/**
 * Keys that serve as a mutex: `?cas=0` takes it, always with the same bytes. The first holder comes
 * back with its old index after somebody has broken the mutex and taken it.
 */
export const recreatedKeys: Workload = {
  name: 'recreated-keys',
  async run(context) {
    const recreations: Recreation[] = [];
    await Promise.all(
      context.datacenters.map(async (datacenter) => {
        for (let count = 1; !context.isOver(); count += 1) {
          const path = `/v1/kv/global/mutex/${datacenter}/${count}`;
          const recreation = await recreate(context, path, datacenter);
          if (recreation !== undefined) recreations.push(recreation);
          await context.sleep(200, 1200);
        }
      }),
    );
    return () => recreations.flatMap((one) => checkRecreation(one, context.timeline));
  },
};

async function recreate(
  context: WorkloadContext,
  path: string,
  datacenter: string,
): Promise<Recreation | undefined> {
  const first = context.client('first', datacenter);
  const second = context.client('second');
  if (!isDone(await first.put(`${path}?cas=0`, 'held'))) return undefined;
  const read = await first.get(path);
  const index = pairsOf(read)[0]?.modifyIndex;
  if (index === undefined) return undefined;
  // Replication is busy with this write meanwhile, so it carries the next two in one message.
  await second.put(`${path}/broken`, 'yes');
  const deletion = await second.delete(path);
  const creation = await second.put(`${path}?cas=0`, 'held');
  await context.sleep(0, 400);
  const lateCas = await (randomBelow(context.rng, 2) === 0
    ? first.delete(`${path}?cas=${index}`)
    : first.put(`${path}?cas=${index}`, 'renewed'));
  if (isDone(deletion) && isDone(creation)) context.count(`old indexes ${outcomeOf(lateCas)}`);
  return { read, deletion, creation, lateCas };
}
