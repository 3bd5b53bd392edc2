// One of three processes that use the store and its adapters from the tarball. It prints "checked",
// closes at SIGTERM, and must then end by itself.
import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import { startCluster } from '@konsul/cluster';
import { keyvStore } from '@konsul/cluster/keyv';
import { rateLimitStore } from '@konsul/cluster/rate-limit';
import { sessionStore } from '@konsul/cluster/session';
import { clusterAdapter } from '@konsul/cluster/socket.io';
import { Adapter } from 'socket.io-adapter';

const { own, directory, ...options } = JSON.parse(process.env.MEMBER);
const ALL = ['a', 'b', 'c'];

async function until(isTrue) {
  while (!(await isTrue())) await delay(50);
}

const cluster = await startCluster(options);
const store = await cluster.openStore({ directory, expect: 3 });
const [values, counts, turns, runs] = ['values', 'counts', 'turns', 'runs'].map((name) =>
  store.map(name),
);
const sample = (name) => ({ name, at: new Date(0), bytes: Buffer.of(255), big: 2n ** 70n });
await values.set(own, sample(own), { timeoutMs: 60_000 });

await store.transaction((tx) => {
  tx.set(counts, 'from', (tx.get(counts, 'from') ?? 0) - 10);
  tx.set(counts, 'to', (tx.get(counts, 'to') ?? 0) + 10);
});
await store.lock('turn', async (_, token) => {
  await turns.set('tokens', [...((await turns.get('tokens')) ?? []), token]);
});
const queue = store.queue('jobs');
queue.work((name) => runs.increment(`job ${name}`));
await queue.add(own);
const tick = (at) => runs.increment(`tick ${at.getTime()}`);
store.schedule('second', '* * * * * *', tick, { timeZone: 'Europe/Berlin' });

const sessions = sessionStore(store);
const cache = keyvStore(store, { bytesMax: 2 ** 20 });
const limits = rateLimitStore(store, { name: 'limits' });
limits.init({ windowMs: 3_600_000 });
await promisify(sessions.set)(own, { user: own });
await cache.set(own, own);
await limits.increment('client');
assert.ok(clusterAdapter(cluster).prototype instanceof Adapter);

await counts.increment('written');
await until(async () => (await counts.get('written')) === ALL.length);
const runsOf = async (prefix) => (await runs.list({ prefix })).map(([, count]) => count);
await until(async () => (await runsOf('job')).length === 3 && (await runsOf('tick')).length >= 2);

assert.deepEqual(new Set(await runsOf('')), new Set([1]));
assert.deepEqual([await counts.get('from'), await counts.get('to')], [-30, 30]);
const [first, second, third] = await turns.get('tokens');
assert.ok(first < second && second < third);
for (const name of ALL) {
  assert.deepEqual(await values.get(name), sample(name));
  assert.deepEqual(await promisify(sessions.get)(name), { user: name });
}
assert.deepEqual(await cache.getMany(ALL), ALL);
assert.equal((await limits.get('client')).totalHits, 3);

process.once('SIGTERM', () => cluster.close());
console.log('checked');
