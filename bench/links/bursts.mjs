// Small calls on a thin link: many at once, and beside a transfer whose bandwidth falls.
import { randomBytes } from 'node:crypto';
import { Resolver } from 'node:dns/promises';
import { quantile, sorted } from '../../test/support/load/statistics.mjs';
import { must, timeUntil } from './steps.mjs';
import { writeData } from './transfer.mjs';

export const BURSTS = {
  reads: { method: 'GET', count: 200, valueBytes: 3500 },
  'small-reads': { method: 'GET', count: 2000, valueBytes: 300 },
  writes: { method: 'PUT', count: 200, valueBytes: 3500 },
  'small-writes': { method: 'PUT', count: 2000, valueBytes: 300 },
};
const THIN_KBIT_PER_S = 256;
const PROBE_MS = 500;
/** A resolver gives up on its first try after about this time. */
const LOOKUP_MS_MAX = 2000;
/** Lookups take turns among these, so that most cross the link. */
const SERVICE_COUNT = 50;
const TRANSACTION_COUNT_MAX = 50;
/** The calls of a burst that start in one turn. */
const START_COUNT = 20;

/** Gives a real hub the `resolve` of a simulated one. */
export function withLookups(hub) {
  const resolve = async (name, question) => {
    const resolver = new Resolver({ timeout: 2 * LOOKUP_MS_MAX, tries: 1 });
    resolver.setServers([`${hub.agent(name).address.split(':')[0]}:8600`]);
    return { answers: await resolver.resolve4(question) };
  };
  return { ...hub, resolve };
}

/** Returns the milliseconds of some work, or Infinity if it fails. */
async function timed(hub, work) {
  const startMs = hub.nowMs();
  return await work().then(
    () => hub.nowMs() - startMs,
    () => Infinity,
  );
}

async function prepareProbes(hub, to) {
  await must(hub, to, 'PUT /v1/kv/small', 'x');
  for (let at = 0; at < SERVICE_COUNT; at += 1) {
    const entry = { Node: 'far', Address: '192.0.2.1', Service: { Service: `s${at}` } };
    await must(hub, to, 'PUT /v1/catalog/register', entry);
  }
}

/** Makes a lookup and a small read in dc2 twice a second, until `work` has ended. */
async function probeDuring(hub, to, work) {
  let isOver = false;
  const ended = work.finally(() => {
    isOver = true;
  });
  const lookups = [];
  const reads = [];
  const lookUp = async (at) => {
    const { answers } = await hub.resolve('dc2', `s${at % SERVICE_COUNT}.service.${to}.consul`);
    if (answers.length === 0) throw new Error('no address');
  };
  do {
    lookups.push(timed(hub, () => lookUp(lookups.length)));
    reads.push(timed(hub, () => must(hub, 'dc2', `GET /v1/kv/small?consistent&dc=${to}`)));
    await hub.sleep(PROBE_MS);
  } while (!isOver);
  await ended;
  const [lookupsMs, readsMs] = [await Promise.all(lookups), await Promise.all(reads)];
  return {
    lookups: lookupsMs.length,
    'failed or over 2 s': lookupsMs.filter((ms) => ms > LOOKUP_MS_MAX).length,
    'slowest, ms': Math.max(...lookupsMs),
    'failed small reads': readsMs.filter((ms) => ms === Infinity).length,
    'small read, median, ms': quantile(sorted(readsMs), 0.5),
    'slowest read, ms': Math.max(...readsMs),
  };
}

export async function measureBurst(hub, to, { method, count, valueBytes }) {
  await prepareProbes(hub, to);
  const keys = Array.from({ length: count }, (_, at) => `burst/${at}`);
  const set = (Key) => ({
    KV: { Verb: 'set', Key, Value: randomBytes(valueBytes).toString('base64') },
  });
  for (const left = method === 'GET' ? [...keys] : []; left.length > 0;)
    await must(hub, to, 'PUT /v1/txn', left.splice(0, TRANSACTION_COUNT_MAX).map(set));
  hub.limit(THIN_KBIT_PER_S);
  await hub.sleep(3000);
  const call = (key) => {
    const body = method === 'PUT' ? randomBytes(valueBytes) : undefined;
    return timed(hub, () => must(hub, 'dc2', `${method} /v1/kv/${key}?dc=${to}`, body));
  };
  const startAll = async () => {
    const started = [];
    for (const key of keys) {
      // The proxy that delays real links runs in this process, and must not stall.
      if (started.push(call(key)) % START_COUNT === 0) await hub.sleep(1);
    }
    return await Promise.all(started);
  };
  const calls = startAll();
  const probes = await probeDuring(hub, to, calls);
  const doneMs = (await calls).filter((ms) => ms < Infinity);
  return { failed: count - doneMs.length, 'last, s': Math.max(...doneMs) / 1000, ...probes };
}

/** The links fall from 10 Mbit/s to 256 kbit/s for 20 s, while they carry global data. */
export async function measureFall(hub, to) {
  await prepareProbes(hub, to);
  hub.limit(THIN_KBIT_PER_S);
  const isAt = await writeData(hub, 'dc1', 100_000, 8_000_000);
  hub.limit(10_000);
  await hub.sleep(3000);
  hub.limit(THIN_KBIT_PER_S);
  const probes = await probeDuring(hub, to, hub.sleep(20_000));
  hub.limit(10_000);
  return { ...probes, 'rest of the copy, s': (await timeUntil(hub, () => isAt('dc2'))) / 1000 };
}
