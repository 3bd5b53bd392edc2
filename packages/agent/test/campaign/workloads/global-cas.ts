import { pick, randomBelow } from '@konsul/runtime/internal';
import { type Call, isDone, isRead, outcomeOf, type Pair, pairsOf, toBase64 } from '../call.js';
import { checkChains, type Link } from '../checks/chains.js';
import type { Client } from '../client.js';
import type { Workload, WorkloadContext } from '../workload.js';

const PREFIX = 'global/cas/';
const KEYS = ['a', 'b', 'c'].map((name) => PREFIX + name);

/** The keys as a client last saw them, in a read or in the answer to its own transaction. */
type Known = ReadonlyMap<string, Pair>;

/** Clients in all datacenters replace the same keys, by `?cas=` and by transactions. */
export const globalCas: Workload = {
  name: 'global-cas',
  allowsFallback: true,
  async run(context) {
    const links: Link[] = [];
    const places = [...context.datacenters, undefined];
    await Promise.all(
      places.map((place, at) => write(context, context.client(`cas${at}`, place), links)),
    );
    return (end) => checkChains(links, end, context.timeline);
  },
};

async function write(context: WorkloadContext, client: Client, links: Link[]): Promise<void> {
  const { rng } = context;
  for (let count = 1; !context.isOver(); count += 1) {
    // All clients begin their bursts together, so that few requests make much contention.
    await context.sleep(1000 - (context.nowMs() % 1000));
    const keys = KEYS.filter((_, at) => at === 0 || randomBelow(rng, 3) === 0);
    let known: Known | undefined;
    for (let turn = 1; turn <= 4 && !context.isOver(); turn += 1) {
      await context.sleep(0, pick(rng, [1, 20, 100]));
      known ??= await read(client);
      if (known === undefined) break;
      const value = `${client.name}.${count}.${turn}`;
      const isTxn = keys.length > 1 || randomBelow(rng, 3) > 0;
      const call = await (isTxn ? transact : checkAndSet)(client, keys, known, value);
      for (const key of keys) links.push({ key, value, over: known.get(key)?.value, call });
      context.count(`${isTxn ? 'transactions' : 'writes'} ${outcomeOf(call)}`);
      known =
        isTxn && isDone(call)
          ? new Map(pairsOf(call).map((pair) => [pair.key, { ...pair, value }]))
          : undefined;
    }
  }
}

async function read(client: Client): Promise<Known | undefined> {
  const call = await client.get(`/v1/kv/${PREFIX}?recurse`);
  return isRead(call) ? new Map(pairsOf(call).map((pair) => [pair.key, pair])) : undefined;
}

function checkAndSet(
  client: Client,
  [key = '']: readonly string[],
  known: Known,
  value: string,
): Promise<Call> {
  return client.put(`/v1/kv/${key}?cas=${known.get(key)?.modifyIndex ?? 0}`, value);
}

function transact(
  client: Client,
  keys: readonly string[],
  known: Known,
  value: string,
): Promise<Call> {
  const operations = keys.map((key) => ({
    KV: { Verb: 'cas', Key: key, Index: known.get(key)?.modifyIndex ?? 0, Value: toBase64(value) },
  }));
  return client.put('/v1/txn', operations);
}
