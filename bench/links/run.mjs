// Measures federation on thin links and with many sites; see ../README.md.
import { resolve } from 'node:path';
import { readOptions } from '../../test/support/load/options.mjs';
import { median, rounded } from '../../test/support/load/statistics.mjs';
import { ownCheckout } from '../../test/support/processes/agent-process.mjs';
import { withRealHub } from '../../test/support/processes/real-hub.mjs';
import { isInOwnNetwork } from '../../test/support/processes/separate-network.mjs';
import { BURSTS, measureBurst, measureFall, withLookups } from './bursts.mjs';
import { measureBesideDownload } from './download.mjs';
import { measureChanges, measureDelays } from './mirrors.mjs';
import { measureFlaps, measureRestart } from './recovery.mjs';
import { withSimulatedHub } from './simulated-hub.mjs';
import { idleRates } from './steps.mjs';
import { measureTransfer, switchPrimary, timeFirstCopy } from './transfer.mjs';

const ROWS = {
  transfer: () =>
    transfers((checkout, spokeCount, use) =>
      withSimulatedHub({ checkout, spokeCount, delayMs: options.delay }, use),
    ),
  'real-transfer': () =>
    transfers((checkout, spokeCount, use) =>
      withRealHub({ checkouts: Array(spokeCount + 1).fill(checkout), delayMs: options.delay }, use),
    ),
  bursts: () => bursts(simulated),
  'real-bursts': () => bursts(real),
  fall: () => falls(simulated),
  'real-fall': () => falls(real),
  'real-download': downloads,
  hub: hubs,
  'mirror-changes': mirrorChanges,
  'mirror-delays': mirrorDelays,
  'real-idle': realIdle,
  'real-first-copy': firstCopies,
};

const options = readOptions(
  {
    rows: Object.keys(ROWS),
    before: '',
    sides: ['ours', 'before'],
    paths: ['direct', 'relayed'],
    kbits: [256, 1000],
    values: [1000, 500_000],
    bursts: Object.keys(BURSTS),
    mixed: false,
    spokes: [10, 50, 99],
    keys: [1000, 100_000],
    delay: 25,
    secs: 30,
    tcp: 'cubic',
    megabytes: 10,
    rounds: 3,
    /** Set by `isInOwnNetwork`. */
    'in-own-network': false,
  },
  {
    before: 'Another built checkout, which is measured in the same run.',
    mixed: "In real-bursts and real-fall, the hub runs the other side's checkout.",
    keys: 'The sizes of the source in mirror-changes.',
    delay: 'The delay of each link in each direction, in milliseconds.',
    secs: 'The seconds for which an idle link is measured.',
    tcp: 'The congestion control in real-download. Cubic keeps a queue full, and BBR does not.',
    rows: [
      'These rows run on virtual time:',
      'transfer: Global data on thin links.',
      'bursts: Many small calls at once.',
      'fall: A bandwidth that falls.',
      'mirror-changes, mirror-delays: The cost and the delay of mirrors.',
      'hub: A hub that is idle, restarts or has a spoke that flaps.',
      'The rows real-* run real agents with TLS in network namespaces. real-download runs',
      "  beside another program's download.",
    ],
  },
);
const SETTLE_MS = 15_000;
/** All calls of a burst come from one address. */
const CONNECTION_COUNT_MAX = 10_000;
const sides = Object.entries({
  ours: ownCheckout,
  before: options.before && resolve(options.before),
}).filter(([side, checkout]) => checkout !== '' && options.sides.includes(side));

function print(title, figures) {
  const cells = Object.entries(figures).map(
    ([name, value]) => `${name}: ${rounded(value) ?? 'never'}`,
  );
  console.log(`${title}: ${cells.join('; ')}`);
}

async function transfers(withHub) {
  const cases = options.paths.flatMap((path) =>
    options.kbits.flatMap((kbitPerS) =>
      options.values.map((valueBytes) => ({ path, kbitPerS, valueBytes })),
    ),
  );
  for (const { path, kbitPerS, valueBytes } of cases) {
    const [from, to, spokeCount] = path === 'direct' ? ['dc1', 'dc2', 1] : ['dc2', 'dc3', 2];
    for (const [side, checkout] of sides) {
      const figures = await withHub(checkout, spokeCount, async (hub) => {
        await switchPrimary(hub, from);
        return await measureTransfer(hub, { from, to, kbitPerS, valueBytes });
      });
      print(`${side}, ${path}, ${kbitPerS} kbit/s, values of ${valueBytes} B`, figures);
    }
  }
}

function simulated(checkout, spokeCount, use) {
  return withSimulatedHub(
    {
      checkout,
      spokeCount,
      delayMs: options.delay,
      config: () => `limits { http_max_conns_per_client = ${CONNECTION_COUNT_MAX} }`,
    },
    use,
  );
}

function real(checkout, spokeCount, use) {
  const other = checkout === ownCheckout ? resolve(options.before) : ownCheckout;
  const checkouts = [options.mixed ? other : checkout, ...Array(spokeCount).fill(checkout)];
  const config = { limits: { http_max_conns_per_client: CONNECTION_COUNT_MAX } };
  const shape = { checkouts, delayMs: options.delay, hasRouters: true, config };
  return withRealHub(shape, (hub) => use(withLookups(hub)));
}

/** The callers are in dc2. They read at the hub, or through it in dc3. */
async function eachPath(withHub, measure) {
  for (const path of options.paths) {
    const [to, spokeCount] = path === 'direct' ? ['dc1', 1] : ['dc3', 2];
    for (const [side, checkout] of sides)
      await withHub(checkout, spokeCount, (hub) => measure(hub, to, `${side}, ${path}`));
  }
}

async function bursts(withHub) {
  for (const name of options.bursts) {
    await eachPath(withHub, async (hub, to, title) =>
      print(`${title}, ${name}`, await measureBurst(hub, to, BURSTS[name])),
    );
  }
}

function falls(withHub) {
  return eachPath(withHub, async (hub, to, title) => print(title, await measureFall(hub, to)));
}

async function downloads() {
  const links = { delayMs: options.delay, hasRouters: true, tcp: options.tcp };
  for (const [side, checkout] of sides) {
    const shape = { checkouts: [checkout, checkout], ...links };
    print(side, await withRealHub(shape, measureBesideDownload));
  }
}

async function hubs() {
  for (const spokeCount of options.spokes) {
    for (const [side, checkout] of sides) {
      await withSimulatedHub({ checkout, spokeCount, delayMs: options.delay }, async (hub) => {
        const title = `${side}, ${spokeCount} spokes`;
        hub.limit(1000);
        await hub.sleep(SETTLE_MS);
        const [all, one] = await idleRates(hub, ['dc1', 'dc2'], options.secs * 1000);
        print(`${title}, idle`, { 'one link, kB/s': one, 'the hub, kB/s': all });
        if (spokeCount !== options.spokes.at(-1)) return;
        print(`${title}, a spoke flaps`, await measureFlaps(hub, all));
        print(`${title}, the hub restarts`, await measureRestart(hub));
      });
    }
  }
}

async function mirrorChanges() {
  const shape = { checkout: ownCheckout, spokeCount: 1, delayMs: options.delay };
  for (const keyCount of options.keys)
    print(
      `${keyCount} keys`,
      await withSimulatedHub(shape, (hub) => measureChanges(hub, keyCount)),
    );
}

async function mirrorDelays() {
  const shape = {
    checkout: ownCheckout,
    spokeCount: options.spokes.at(-1),
    delayMs: options.delay,
  };
  const figures = await withSimulatedHub(shape, (hub) => measureDelays(hub, options.rounds));
  print(`${shape.spokeCount} shops`, figures);
}

async function realIdle() {
  for (const [side, checkout] of sides) {
    await withRealHub({ checkouts: [checkout, checkout] }, async (hub) => {
      await hub.sleep(SETTLE_MS);
      const [rate] = await idleRates(hub, ['dc2'], options.secs * 1000);
      print(side, { 'kB/s on the wire': rate });
    });
  }
}

async function firstCopies() {
  const { megabytes, delay: delayMs } = options;
  for (const valueBytes of options.values) {
    const times = {};
    for (let round = 0; round < options.rounds; round += 1) {
      for (const [side, checkout] of round % 2 === 0 ? sides : [...sides].reverse()) {
        const shape = { checkouts: [checkout, checkout], delayMs, joins: false };
        const ms = await withRealHub(shape, (hub) => timeFirstCopy(hub, { valueBytes, megabytes }));
        times[side] = [...(times[side] ?? []), ms];
      }
    }
    const medians = sides.map(([side]) => [`${side}, ms`, median(times[side])]);
    print(`${megabytes} MB in values of ${valueBytes} B`, Object.fromEntries(medians));
  }
}

const unknown = options.rows.find((name) => !Object.hasOwn(ROWS, name));
if (unknown !== undefined) {
  console.error(`there is no row "${unknown}"; there are ${Object.keys(ROWS).join(', ')}`);
  process.exit(1);
}
if (!options.rows.some((name) => name.startsWith('real-')) || isInOwnNetwork()) {
  for (const name of options.rows) {
    console.log(`== ${name}`);
    await ROWS[name]();
  }
} else process.exitCode ??= 1;
