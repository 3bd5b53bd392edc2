// Measures what global writes and changing services cost a hub; see ../README.md.
import { randomBytes } from 'node:crypto';
import { resolve } from 'node:path';
import { useOf } from '../../test/support/load/machine.mjs';
import { readOptions } from '../../test/support/load/options.mjs';
import { median, rounded } from '../../test/support/load/statistics.mjs';
import { ownCheckout } from '../../test/support/processes/agent-process.mjs';
import { withRealHub } from '../../test/support/processes/real-hub.mjs';
import { isInOwnNetwork } from '../../test/support/processes/separate-network.mjs';
import { withSimulatedHub } from './simulated-hub.mjs';
import { FEDERATION, must } from './steps.mjs';

const ROWS = { writes: simulatedWrites, services: simulatedServices, 'real-cpu': realCpu };

const options = readOptions(
  {
    rows: Object.keys(ROWS),
    before: '',
    sides: ['ours', 'before'],
    spokes: [10, 25],
    rate: 10,
    secs: 20,
    delay: 25,
    /** Set by `isInOwnNetwork`. */
    'in-own-network': false,
  },
  {
    before: [
      'Another built checkout, which is measured in the same run. The real spokes then run it',
      'on both sides.',
    ],
    rate: 'Global writes per second.',
    delay: 'The delay of each simulated link in each direction, in milliseconds.',
    rows: [
      'writes: The bytes of steady global writes, on virtual time.',
      'services: The same for changes of health.',
      "real-cpu: The hub's CPU time under those writes, with real agents and TLS in network",
      '  namespaces.',
    ],
  },
);
const SETTLE_MS = 10_000;
const LAST_BATCH_MS = 1_000;
const VALUE_BYTES = 100;
const KEY_COUNT = 100;
/** Health changes are this far apart, so that each one travels by itself. */
const CHANGE_INTERVAL_MS = 4_000;
const CHANGE_COUNT = 4;
const checkouts = { ours: ownCheckout, before: options.before && resolve(options.before) };
const durationMs = options.secs * 1000;

const pause = (hub) => hub.sleep(durationMs);

/** Writes at the hub, without waiting for earlier answers. Returns how many it has refused. */
async function writeSteadily(hub) {
  const startMs = hub.nowMs();
  const writes = [];
  for (let count = 1; count <= options.rate * options.secs; count += 1) {
    const value = randomBytes(VALUE_BYTES).toString('base64').slice(0, VALUE_BYTES);
    const write = must(hub, 'dc1', `PUT /v1/kv/global/${count % KEY_COUNT}`, value);
    writes.push(write.catch(() => false));
    await hub.sleep(Math.max(0, startMs + (count * 1000) / options.rate - hub.nowMs()));
  }
  return (await Promise.all(writes)).filter((isDone) => !isDone).length;
}

async function registerService(hub) {
  const service = { Name: 'web', Check: { TTL: '1h', Status: 'passing' } };
  await must(hub, 'dc2', 'PUT /v1/agent/service/register', JSON.stringify(service));
  await hub.sleep(SETTLE_MS);
}

async function changeHealth(hub) {
  for (let count = 0; count < CHANGE_COUNT; count += 1) {
    await must(hub, 'dc2', `PUT /v1/agent/check/${count % 2 === 0 ? 'fail' : 'pass'}/service:web`);
    await hub.sleep(CHANGE_INTERVAL_MS);
  }
}

/** Returns how much each of the counters rises in a millisecond of `work`, and the result of that. */
async function ratesDuring(hub, counters, work) {
  const [before, startMs] = [counters(), hub.nowMs()];
  const result = await work(hub);
  const rates = counters().map((count, at) => (count - before[at]) / (hub.nowMs() - startMs));
  return { rates, result };
}

async function simulatedWrites(checkout, spokeCount, print) {
  await withSimulatedHub({ checkout, spokeCount, delayMs: options.delay }, async (hub) => {
    await hub.sleep(SETTLE_MS);
    const counters = () => hub.federation.datacenters.map(hub.bytes);
    const { rates, result } = await ratesDuring(hub, counters, writeSteadily);
    const [all, ...links] = rates;
    print({
      'the median link, kB/s': median(links),
      'the busiest link, kB/s': Math.max(...links),
      'the hub, kB/s': all,
      'refused writes': result,
    });
  });
}

async function simulatedServices(checkout, spokeCount, print) {
  await withSimulatedHub({ checkout, spokeCount, delayMs: options.delay }, async (hub) => {
    await registerService(hub);
    const counters = () => ['dc1', 'dc2'].map(hub.bytes);
    const idle = await ratesDuring(hub, counters, pause);
    const busy = await ratesDuring(hub, counters, changeHealth);
    const kilobytes = (at) => ((busy.rates[at] - idle.rates[at]) * CHANGE_INTERVAL_MS) / 1000;
    print({
      'one health change at the hub, kB': kilobytes(0),
      'on the link of its spoke': kilobytes(1),
    });
  });
}

/** The spokes run the other checkout on both sides, so that only the hub differs. */
async function realCpu(checkout, spokeCount, print) {
  const spokes = Array.from({ length: spokeCount }, (_, at) => `dc${at + 2}`);
  const all = [checkout, ...spokes.map(() => checkouts.before || checkout)];
  await withRealHub({ checkouts: all }, async (hub) => {
    const counters = () => [useOf(hub.agent('dc1').pid).cpuS * 1000];
    await hub.sleep(SETTLE_MS);
    // Node compiles the code of writes meanwhile.
    await writeSteadily(hub);
    const writing = await ratesDuring(hub, counters, writeSteadily);
    const states = await Promise.all(spokes.map((name) => must(hub, name, `GET ${FEDERATION}`)));
    await hub.sleep(LAST_BATCH_MS);
    const [idle] = (await ratesDuring(hub, counters, pause)).rates;
    print({
      'idle, % of a core': idle * 100,
      'writes, % above idle': (writing.rates[0] - idle) * 100,
      'refused writes': writing.result,
      'spokes in sync': states.filter(({ State }) => State === 'level').length,
    });
  });
}

async function measure(row) {
  console.log(`== ${row}`);
  for (const spokeCount of options.spokes) {
    for (const side of options.sides.filter((name) => checkouts[name])) {
      await ROWS[row](checkouts[side], spokeCount, (figures) => {
        const cells = Object.entries(figures).map(([name, value]) => `${name}: ${rounded(value)}`);
        console.log(`${side}, ${spokeCount} spokes: ${cells.join('; ')}`);
      });
    }
  }
}

const unknown = options.rows.find((name) => !Object.hasOwn(ROWS, name));
if (unknown !== undefined) {
  console.error(`there is no row "${unknown}"; there are ${Object.keys(ROWS).join(', ')}`);
  process.exit(1);
}
if (!options.rows.includes('real-cpu') || isInOwnNetwork()) {
  for (const row of options.rows) await measure(row);
} else process.exitCode ??= 1;
