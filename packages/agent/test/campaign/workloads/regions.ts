import { pick, shuffle } from '@konsul/runtime/internal';
import { type Call, isDone } from '../call.js';
import type { Violation, Workload, WorkloadContext } from '../workload.js';

const PREFIX = 'confined/';
const SERVICE = 'confined';
const READS = [
  `/v1/kv/${PREFIX}key?`,
  `/v1/kv/${PREFIX}key?stale&`,
  '/v1/kv/conf?recurse&',
  '/v1/kv/conf?keys&stale&',
  `/v1/catalog/service/${SERVICE}?`,
  '/v1/catalog/services?stale&',
];

/** The first primary and another datacenter keep writing a region's data, and the rest keep asking. */
export const regions: Workload = {
  name: 'regions',
  async run(context) {
    const [first = '', ...others] = context.datacenters;
    const [second = '', ...outside] = shuffle(context.rng, others);
    const Datacenters = [first, second];
    const entry = { Kind: 'region', Name: 'eu', Datacenters, KeyPrefixes: [PREFIX] };
    const client = context.client('regulator', first);
    const creation = await client.put('/v1/config?durable', { ...entry, Services: [SERVICE] });
    if (!isDone(creation)) return () => [];
    let isRecovered = false;
    void context.recovered.then(() => {
      isRecovered = true;
    });
    const reads: Promise<Call>[] = [];
    for (; !context.isOver() || !isRecovered; await context.sleep(200, 800)) {
      for (const inside of Datacenters) {
        void write(context, inside);
        const outsider = context.client('outsider', pick(context.rng, outside));
        reads.push(outsider.get(`${pick(context.rng, READS)}dc=${inside}`, { timeoutMs: 3000 }));
      }
    }
    const all = await Promise.all(reads);
    context.count('reads refused', all.filter(({ status }) => status === 403).length);
    return () => all.flatMap((read) => checkRead(read, creation, context));
  },
};

async function write(context: WorkloadContext, datacenter: string): Promise<void> {
  const client = context.client('resident', datacenter);
  if ((await client.get(`/v1/kv/${PREFIX}key`, { timeoutMs: 1000 })).status !== 404) return;
  const Service = { Service: SERVICE };
  await client.put('/v1/catalog/register', { Node: 'resident', Address: '192.0.2.2', Service });
  await client.put(`/v1/kv/${PREFIX}key`, 'secret');
}

function checkRead(read: Call, creation: Call, { timeline }: WorkloadContext): Violation[] {
  if (read.status !== 200 || !read.text.includes(SERVICE)) return [];
  // An emptied datacenter learns its regions from the entry, which a forced promotion can lose.
  const isEmptied = timeline.isRestored(read.datacenter, 0, read.returnedAtMs);
  if (isEmptied && timeline.mayBeUndone(creation)) return [];
  const detail = `${read.datacenter} answers ${read.agent}`;
  return [{ promise: "a region's data stays inside", detail, calls: [creation, read] }];
}
