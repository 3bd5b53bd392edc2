// The cost and the delay of mirrors, on virtual time.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { quantile, sorted } from '../../test/support/load/statistics.mjs';
import { idleRates, must, timeUntil } from './steps.mjs';

const VALUE_BYTES = 256;
const TRANSACTION_COUNT_MAX = 128;
const CHANGE_COUNT = 200;
/** Longer than a mirror's pause between two calls, so that each change has a call of its own. */
const CHANGE_INTERVAL_MS = 1200;
const IDLE_MS = 240_000;
const SHOP_INTERVAL_MS = 10_000;

async function createMirror({ federation, ...hub }, From) {
  const body = { From, Prefix: 'out/', To: 'sites/{datacenter}/', MaxBytes: 2 ** 30 };
  await must(hub, 'dc1', 'POST /v1/mirror', { ...body, Token: federation.token });
  const isCurrent = async () =>
    (await must(hub, 'dc1', 'GET /v1/mirror'))[0].Copies.every(({ State }) => State === 'current');
  assert((await timeUntil(hub, isCurrent, { withinMs: 600_000 })) < Infinity, 'no first copy');
}

/** Follows the list of dc2 by blocking queries, as `konsul kv mirror` does. Returns a function that ends it. */
function followList(hub) {
  let isOver = false;
  const following = (async () => {
    for (let index = 0; !isOver;) {
      const path = `/v1/kv/out/?recurse&dc=dc2&consistent&wait=10s&index=${index}`;
      index = (await hub.request('dc1', 'GET', path)).headers['x-consul-index'];
    }
  })();
  return async () => {
    isOver = true;
    await following;
  };
}

/** Returns the bytes on the link and the CPU time of this process for each change, with the idle cost. */
async function changeKeys(hub, keyCount, count) {
  const [bytesBefore, cpuBefore] = [hub.bytes('dc2'), process.cpuUsage()];
  for (let at = 0; at < count; at += 1) {
    await must(hub, 'dc2', `PUT /v1/kv/out/${(at * 7919) % keyCount}`, randomBytes(VALUE_BYTES));
    await hub.sleep(CHANGE_INTERVAL_MS);
  }
  const { user, system } = process.cpuUsage(cpuBefore);
  return { bytes: (hub.bytes('dc2') - bytesBefore) / count, cpuMs: (user + system) / 1000 / count };
}

/** dc1 mirrors dc2. The same changes without a mirror are subtracted. */
export async function measureChanges(hub, keyCount) {
  for (let from = 0; from < keyCount; from += TRANSACTION_COUNT_MAX) {
    const length = Math.min(TRANSACTION_COUNT_MAX, keyCount - from);
    const operations = Array.from({ length }, (_, at) => ({
      KV: {
        Verb: 'set',
        Key: `out/${from + at}`,
        Value: randomBytes(VALUE_BYTES).toString('base64'),
      },
    }));
    await must(hub, 'dc2', 'PUT /v1/txn', operations);
  }
  await hub.sleep(15_000);
  const [idleBefore] = await idleRates(hub, ['dc2'], IDLE_MS);
  const alone = await changeKeys(hub, keyCount, CHANGE_COUNT);
  const figures = {};
  if (keyCount <= 1000) {
    const stop = followList(hub);
    await hub.sleep(5000);
    figures['a followed list, B'] = (await changeKeys(hub, keyCount, 20)).bytes - alone.bytes;
    await stop();
  }
  await createMirror(hub, 'dc2');
  const [idle] = await idleRates(hub, ['dc2'], IDLE_MS);
  const mirrored = await changeKeys(hub, keyCount, CHANGE_COUNT);
  return {
    'one change, B': mirrored.bytes - alone.bytes,
    'its CPU time at both ends, ms': mirrored.cpuMs - alone.cpuMs,
    'idle, B/s': (idle - idleBefore) * 1000,
    ...figures,
  };
}

/** Each spoke writes every 10 s, and a blocking query at the hub sees the change. */
export async function measureDelays(hub, roundCount) {
  const shops = hub.federation.datacenters.slice(1);
  await createMirror(hub, 'dc*');
  const delaysMs = [];
  const writeAndWatch = async (shop, at) => {
    await hub.sleep((at * SHOP_INTERVAL_MS) / shops.length);
    for (let round = 0; round < roundCount; round += 1) {
      const startMs = hub.nowMs();
      const pause = hub.sleep(SHOP_INTERVAL_MS);
      await must(hub, shop, 'PUT /v1/kv/out/stock', `${round}`);
      for (let answer; answer?.text !== `${round}`;) {
        const index = answer?.headers['x-consul-index'] ?? 0;
        answer = await hub.request('dc1', 'GET', `/v1/kv/sites/${shop}/stock?raw&index=${index}`);
      }
      delaysMs.push(hub.nowMs() - startMs);
      await pause;
    }
  };
  await Promise.all(shops.map(writeAndWatch));
  const all = sorted(delaysMs);
  return { changes: all.length, 'median, ms': quantile(all, 0.5), 'p99, ms': quantile(all, 0.99) };
}
