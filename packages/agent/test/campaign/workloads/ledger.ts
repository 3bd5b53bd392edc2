import { randomBelow } from '@konsul/runtime/internal';
import { type Call, isHeld, outcomeOf, toBase64 } from '../call.js';
import { checkLedger, type Entry } from '../checks/ledger.js';
import type { Client } from '../client.js';
import type { Workload, WorkloadContext } from '../workload.js';

/** Above 500 keys, a recursive deletion is replicated as a prefix and not key by key. */
const LARGE_TREE_KEYS = 520;
const TXN_KEYS_MAX = 128;

interface Tree {
  readonly prefix: string;
  readonly entries: readonly Entry[];
  deletion?: Call;
}

/** Each datacenter writes global keys once, and deletes some of them: singly, and as trees. */
export const ledger: Workload = {
  name: 'ledger',
  allowsFallback: true,
  async run(context) {
    const lists = await Promise.all([
      ...context.datacenters.map((datacenter) => smallTrees(context, datacenter)),
      randomBelow(context.rng, 2) === 0 ? largeTree(context) : [],
    ]);
    const entries = lists
      .flat()
      .flatMap((tree) => tree.entries.map((entry) => ({ ...entry, deletion: tree.deletion })));
    return (end) => checkLedger(entries, end, context.timeline);
  },
};

async function smallTrees(context: WorkloadContext, datacenter: string): Promise<Tree[]> {
  const trees: Tree[] = [];
  while (!context.isOver()) {
    const client = context.client('ledger', datacenter);
    const old = trees[randomBelow(context.rng, 2 * trees.length + 1)];
    if (old !== undefined && isDeletable(old)) {
      await deleteTree(context, client, old);
    } else {
      const prefix = `global/ledger/${datacenter}/${trees.length}/`;
      trees.push(await writeTree(context, client, prefix, 1 + randomBelow(context.rng, 2)));
    }
    await context.sleep(50, 500);
  }
  return trees;
}

/** Deletes a large tree in the first primary, if possible while a fault lasts. */
async function largeTree(context: WorkloadContext): Promise<Tree[]> {
  const { timeline, nowMs } = context;
  const client = context.client('ledger', context.datacenters[0]);
  const tree = await writeTree(context, client, 'global/ledger/large/', LARGE_TREE_KEYS);
  while (!context.isOver() && timeline.of('partition', nowMs()).length === 0)
    await context.sleep(200);
  if (isDeletable(tree)) await deleteTree(context, client, tree);
  return [tree];
}

function isDeletable({ entries, deletion }: Tree): boolean {
  return deletion === undefined && entries.every(({ write }) => isHeld(write));
}

async function writeTree(
  context: WorkloadContext,
  client: Client,
  prefix: string,
  keyCount: number,
): Promise<Tree> {
  const keys = Array.from({ length: keyCount }, (_, at) => prefix + at);
  const value = `written at ${context.nowMs().toFixed(0)}`;
  const entries: Entry[] = [];
  while (keys.length > 0) {
    const part = keys.splice(0, TXN_KEYS_MAX);
    const operations = part.map((Key) => ({
      KV: { Verb: 'cas', Index: 0, Key, Value: toBase64(value) },
    }));
    const write = await (keyCount === 1
      ? client.put(`/v1/kv/${part[0]}?cas=0`, value)
      : client.put('/v1/txn', operations));
    context.count(`writes ${outcomeOf(write)}`);
    entries.push(...part.map((key) => ({ key, value, write })));
  }
  return { prefix, entries };
}

async function deleteTree(context: WorkloadContext, client: Client, tree: Tree): Promise<void> {
  const { length } = tree.entries;
  tree.deletion = await client.delete(`/v1/kv/${tree.prefix}${length === 1 ? '0' : '?recurse'}`);
  const what = length === LARGE_TREE_KEYS ? 'deletions of large trees' : 'deletions';
  context.count(`${what} ${outcomeOf(tree.deletion)}`);
}
