import { randomBelow } from '@konsul/runtime/internal';
import { indexOf, isRead, outcomeOf, pairsOf, toBase64 } from '../call.js';
import { checkView, PREFIX, type Transaction, type View } from '../checks/transactions.js';
import type { Workload, WorkloadContext } from '../workload.js';

const PAIR_COUNT = 8;
/** Two of these values exceed one answer to a pull. Their keys lie between those of each pair. */
const MASS = toBase64('x'.repeat(140_000));
/**
 * No difference may come near the 5 MiB of the guide, even if it is sent twice. So large transactions
 * are few, and use new keys: the history would also hold each value that they replace.
 */
const LARGE_COUNT_MAX = 6;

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
    const large = { count: 0, dueAtMs: 0 };
    const takeLarge = (): boolean => {
      if (large.count === LARGE_COUNT_MAX || context.nowMs() < large.dueAtMs) return false;
      large.count += 1;
      large.dueAtMs = context.nowMs() + randomBelow(context.rng, 2500);
      return true;
    };
    const writers = context.datacenters.map((name) => writeFrom(context, name, written, takeLarge));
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
  takeLarge: () => boolean,
): Promise<void> {
  const { rng } = context;
  const writes: Promise<void>[] = [];
  const write = async (name: string): Promise<void> => {
    const chosen = [...new Set([0, 1, 2, 3].map(() => randomBelow(rng, PAIR_COUNT)))];
    const [deleted, ...pairs] = chosen;
    const isLarge = takeLarge();
    const masses = isLarge ? [1, 2].map((at) => `${PREFIX}mass/${name}/${at}`) : [];
    const operations = [
      ...sidesOf(deleted ?? 0).map((Key) => ({ Verb: 'delete', Key })),
      ...pairs.flatMap(sidesOf).map((Key) => ({ Verb: 'set', Key, Value: toBase64(name) })),
      ...masses.map((Key) => ({ Verb: 'set', Key, Value: MASS })),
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
  for (let index = 0; !isEnded();) {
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
