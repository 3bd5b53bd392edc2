import { randomBelow } from '@konsul/runtime';
import { indexOf, isRead, outcomeOf, pairsOf, toBase64 } from '../call.js';
import { checkView, PREFIX, type Transaction, type View } from '../checks/transactions.js';
import type { Workload, WorkloadContext } from '../workload.js';

const PAIR_COUNT = 8;
/** Two of these values exceed one answer to a pull. Their keys lie between those of each pair. */
const MASS = toBase64('x'.repeat(140_000));
/** All writes use these few keys, so that no difference comes near the 5 MiB of the guide. */
const MASS_KEY_COUNT = 4;

/**
 * Each datacenter writes large and overlapping transactions, and reads every state that it shows
 * until the federation has recovered.
 */
export const transactions: Workload = {
  name: 'transactions',
  allowsFallback: true,
  async run(context) {
    const written = new Map<string, Transaction>();
    let isEnded = false;
    const writers = context.datacenters.map((name) => writeFrom(context, name, written));
    const readers = context.datacenters.map((name) => readIn(context, name, () => isEnded));
    await Promise.all([...writers, context.recovered]);
    isEnded = true;
    const views = (await Promise.all(readers)).flat();
    context.count('states read', views.length);
    return ({ keys }) =>
      [...views, { keys, calls: [] }].flatMap((view) => checkView(view, written, context.timeline));
  },
};

async function writeFrom(
  context: WorkloadContext,
  datacenter: string,
  written: Map<string, Transaction>,
): Promise<void> {
  const { rng } = context;
  const writes: Promise<void>[] = [];
  const write = async (name: string): Promise<void> => {
    const chosen = [...new Set([0, 1, 2, 3].map(() => randomBelow(rng, PAIR_COUNT)))];
    const [deleted, ...pairs] = chosen;
    const isLarge = randomBelow(rng, 3) === 0;
    const first = randomBelow(rng, MASS_KEY_COUNT - 1);
    const operations = [
      ...sidesOf(deleted ?? 0).map((Key) => ({ Verb: 'delete', Key })),
      ...pairs.flatMap(sidesOf).map((Key) => ({ Verb: 'set', Key, Value: toBase64(name) })),
      ...(isLarge ? [first, first + 1] : []).map((at) => {
        // The name at the start makes the value differ from the last one.
        const Value = toBase64(name.padEnd(12).slice(0, 12)) + MASS;
        return { Verb: 'set', Key: `${PREFIX}mass/${at}`, Value };
      }),
    ];
    const body = operations.map((KV) => ({ KV }));
    const call = await context.client('teller', datacenter).put('/v1/txn', body);
    context.count(`${isLarge ? 'large' : 'small'} ones ${outcomeOf(call)}`);
    written.set(name, { pairs, call });
  };
  // A writer does not wait for its answers, so the next write often overtakes a transfer.
  for (; !context.isOver(); await context.sleep(10, 1200)) {
    writes.push(write(`${datacenter}-${writes.length}`));
  }
  await Promise.all(writes);
}

function sidesOf(pair: number): readonly string[] {
  return [`${PREFIX}left/${pair}`, `${PREFIX}right/${pair}`];
}

/** A transaction reads both sides in one state, and leaves out the large values between them. */
async function readIn(
  context: WorkloadContext,
  datacenter: string,
  isEnded: () => boolean,
): Promise<View[]> {
  const views: View[] = [];
  const trees = ['left/', 'right/'].map((side) => ({
    KV: { Verb: 'get-tree', Key: PREFIX + side },
  }));
  let client = context.client('auditor', datacenter);
  for (let index = 0; !isEnded(); ) {
    const change = await client.get(`/v1/kv/${PREFIX}?keys&stale&index=${index}&wait=2s`);
    if (!isRead(change)) {
      await context.sleep(200);
      client = context.client('auditor', datacenter);
    } else if (indexOf(change) !== index) {
      index = indexOf(change);
      const read = await client.put('/v1/txn?stale', trees);
      const keys = new Map(pairsOf(read).map(({ key, value }) => [key, value]));
      if (read.status === 200) views.push({ keys, calls: [read] });
    }
  }
  return views;
}
