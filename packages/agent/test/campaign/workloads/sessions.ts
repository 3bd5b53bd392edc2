import { pick } from '@konsul/runtime';
import { type Call, isDone, jsonOf } from '../call.js';
import type { Violation, Workload, WorkloadContext } from '../workload.js';

const TTL_MS = 10_000;
const RENEWAL_MS = 3000;
const LOOK_MS = 1000;
/** A new leader, which starts every TTL anew, is elected within this time after a fault. */
const ELECTION_MS = 6000;

/** Each datacenter has a session that is renewed a few times, and then abandoned. */
export const sessions: Workload = {
  name: 'sessions',
  async run(context) {
    const lives = await Promise.all(context.datacenters.map((name) => live(context, name)));
    return () => lives.flat();
  },
};

async function live(context: WorkloadContext, datacenter: string): Promise<Violation[]> {
  const { timeline, rng } = context;
  const client = context.client('tenant', datacenter);
  const creation = await client.put('/v1/session/create', { TTL: `${TTL_MS}ms`, NodeChecks: [] });
  const id = jsonOf<{ ID: string }>(creation)?.ID;
  if (id === undefined) return [];
  let [tried, renewed] = [creation, creation];
  for (let left = pick(rng, [0, 1, 3]) ?? 0; left > 0; left -= 1) {
    await context.sleep(RENEWAL_MS);
    tried = await client.put(`/v1/session/renew/${id}`);
    if (isDone(tried)) renewed = tried;
  }
  for (;;) {
    await context.sleep(LOOK_MS);
    const read = await client.get(`/v1/session/info/${id}?consistent`);
    const broken = (promise: string): Violation[] => [
      { promise, detail: `the session in ${datacenter}`, calls: [renewed, read] },
    ];
    if (timeline.isRestored(datacenter, creation.calledAtMs, read.returnedAtMs)) return [];
    if (jsonOf<unknown[]>(read)?.length === 0) {
      context.count('sessions expired');
      const isEarly = read.returnedAtMs < renewed.calledAtMs + TTL_MS;
      return isEarly ? broken('a session lasts its TTL after each renewal') : [];
    }
    if (read.calledAtMs > dueAtMs(context, tried))
      return broken('a session ends within twice its TTL');
  }
}

/** Only faults of the datacenter's own servers prolong a session. Its role in the federation does not. */
function dueAtMs({ timeline, federation }: WorkloadContext, renewal: Call): number {
  const own = federation.namesIn(renewal.datacenter);
  const ends = timeline.disturbances
    .filter(({ fault, targets }) =>
      targets.length > 0 ? targets.some((name) => own.includes(name)) : fault && own.length > 1,
    )
    .map(({ untilMs }) => untilMs + ELECTION_MS);
  return Math.max(renewal.returnedAtMs, ...ends) + 2 * TTL_MS + LOOK_MS;
}
