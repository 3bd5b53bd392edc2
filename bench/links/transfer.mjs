// Copies incompressible global data over limited links, beside small calls.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { quantile, sorted } from '../../test/support/load/statistics.mjs';
import { FEDERATION, must, timeUntil } from './steps.mjs';

const TOTAL_BYTES = 2_000_000;
const TRANSACTION_BYTES = 100_000;
/** A copy counts as stuck after this multiple of the link's own time. */
const GIVE_UP_FACTOR = 4;
const ROUTE_CHANGE = 'the way to a datacenter changed';

export const routeChangeCount = (hub) => hub.log().split(ROUTE_CHANGE).length;

let prefixCount = 0;

/** Writes values under a new prefix. Returns a function that tells whether a datacenter has them. */
export async function writeData(hub, name, valueBytes, totalBytes = TOTAL_BYTES) {
  prefixCount += 1;
  const prefix = `global/${prefixCount}/`;
  const keys = Array.from({ length: totalBytes / valueBytes }, (_, at) => `${prefix}${at}`);
  const set = (Key) => ({
    KV: { Verb: 'set', Key, Value: randomBytes(valueBytes).toString('base64') },
  });
  for (const left = [...keys]; left.length > 0;) {
    const batch = left.splice(0, Math.ceil(TRANSACTION_BYTES / valueBytes));
    if (batch.length > 1) await must(hub, name, 'PUT /v1/txn', batch.map(set));
    else await must(hub, name, `PUT /v1/kv/${batch[0]}`, randomBytes(valueBytes));
  }
  return async (other) => {
    await must(hub, other, `GET /v1/kv/${keys.at(-1)}?keys`);
    return (await must(hub, other, `GET /v1/kv/${prefix}?keys`)).length === keys.length;
  };
}

/** Makes a spoke the primary, so that its data reaches the other spokes through the hub. */
export async function switchPrimary(hub, name) {
  const switched = async () => {
    const { Epoch, State } = await must(hub, name, `GET ${FEDERATION}`);
    if (State !== 'open')
      await must(hub, 'dc1', `PUT ${FEDERATION}/switch?name=${name}&epoch=${Epoch}`);
    return State === 'open';
  };
  assert((await timeUntil(hub, switched, { everyMs: 2000 })) < Infinity, 'the switch failed');
}

export async function measureTransfer(hub, { from, to, kbitPerS, valueBytes }) {
  const call = async () => {
    const startMs = hub.nowMs();
    const line = `GET /v1/kv/small?consistent&dc=${from}`;
    return await must(hub, to, line).then(
      () => hub.nowMs() - startMs,
      () => Infinity,
    );
  };
  await must(hub, from, 'PUT /v1/kv/small', 'x');
  hub.limit(kbitPerS);
  await hub.sleep(3000);
  const roundTripMs = Math.min(await call(), await call());
  const [startMs, changesBefore] = [hub.nowMs(), routeChangeCount(hub)];
  // The link of a spoke that is the primary also carries the hub's copy.
  const copyCount = from === 'dc1' ? 1 : 2;
  const ownMs = (copyCount * TOTAL_BYTES * 8) / kbitPerS;
  const isAt = await writeData(hub, from, valueBytes);
  const writeMs = hub.nowMs() - startMs;
  const calls = [];
  const hasArrived = () => {
    calls.push(call());
    return isAt(to);
  };
  const copyMs = await timeUntil(hub, hasArrived, { withinMs: GIVE_UP_FACTOR * ownMs });
  return {
    "time / the link's own": (writeMs + copyMs) / ownMs,
    'round trip, ms': roundTripMs,
    'small call, p99, ms': quantile(sorted(await Promise.all(calls)), 0.99),
    'route changes': routeChangeCount(hub) - changesBefore,
  };
}

/** Returns the milliseconds in which dc2, which is only linked, joins and copies all data. */
export async function timeFirstCopy(hub, { valueBytes, megabytes }) {
  let isAt;
  for (let written = 0; written < megabytes * 1e6; written += TOTAL_BYTES)
    isAt = await writeData(hub, 'dc1', valueBytes);
  await hub.sleep(2000);
  const startMs = hub.nowMs();
  await must(hub, 'dc2', `PUT ${FEDERATION}/join?name=dc1`);
  const isInSync = async () => (await must(hub, 'dc2', `GET ${FEDERATION}`)).State === 'level';
  await timeUntil(hub, isInSync, { everyMs: 20 });
  const ms = hub.nowMs() - startMs;
  assert(await isAt?.('dc2'), 'the copy is not whole');
  return ms;
}
