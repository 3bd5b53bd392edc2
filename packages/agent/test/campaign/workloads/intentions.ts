import { pick, randomBelow } from '@konsul/runtime/internal';
import { isHeld, jsonOf, outcomeOf } from '../call.js';
import { checkPermits, type Permit } from '../checks/intentions.js';
import type { Workload, WorkloadContext } from '../workload.js';

const DESTINATION = 'billing';

interface EntryJson {
  readonly Sources?: readonly { readonly Name: string; readonly Action: string }[];
}

/** Bursts of writers, each with a source of its own, change the intentions of one destination. */
export const intentions: Workload = {
  name: 'intentions',
  async run(context) {
    const permits: Permit[] = [];
    const writers: Promise<void>[] = [];
    while (!context.isOver()) {
      for (let left = pick(context.rng, [2, 3, 4, 24]) ?? 0; left > 0; left -= 1) {
        writers.push(write(context, `source${writers.length}`, permits));
      }
      await context.sleep(1000, 2500);
    }
    await Promise.all(writers);
    return async (end) => {
      const read = await context
        .client('intender')
        .get(`/v1/config/service-intentions/${DESTINATION}`);
      const listed = end.setAside
        .filter(({ key }) => key.startsWith('config-entry/') && key.includes(DESTINATION))
        .flatMap(({ value = '{}' }) => allowedBy(JSON.parse(value) as EntryJson));
      const allowed = { present: new Set(allowedBy(jsonOf(read) ?? {})), listed: new Set(listed) };
      return checkPermits(permits, allowed, context.timeline);
    };
  },
};

async function write(context: WorkloadContext, source: string, permits: Permit[]): Promise<void> {
  const client = context.client('intender');
  const path = `/v1/connect/intentions/exact?source=${source}&destination=${DESTINATION}`;
  const permit: Permit = { source, allow: await client.put(path, { Action: 'allow' }) };
  permits.push(permit);
  context.count(`allows ${outcomeOf(permit.allow)}`);
  if (!isHeld(permit.allow) || randomBelow(context.rng, 2) === 0) return;
  await context.sleep(0, 4000);
  if (context.isOver()) return;
  const isDenial = randomBelow(context.rng, 2) === 0;
  permit.revocation = await (isDenial ? client.put(path, { Action: 'deny' }) : client.delete(path));
  context.count(`revocations ${outcomeOf(permit.revocation)}`);
}

function allowedBy({ Sources = [] }: EntryJson): readonly string[] {
  return Sources.filter(({ Action }) => Action === 'allow').map(({ Name }) => Name);
}
