import { pick, randomBelow, seededRng, shuffle } from '@konsul/runtime/internal';
import { simulatedStore } from '../../store/simulated-store.js';
import { Checks } from './checks.js';
import { Counter } from './counter.js';
import { LAYOUTS, linkBetween } from './layouts.js';
import { PLOTS } from './plots.js';
import { Sites } from './sites.js';

/** Runs one seed of the scene `zones`, and throws with the first breach of each promise. */
export async function runZonesSeed(seed, { onEnd = undefined } = {}) {
  const rng = seededRng(seed);
  const [title, play, layouts] = PLOTS[seed % PLOTS.length];
  const layout = pick(rng, layouts);
  const { places, expect = 3 } = LAYOUTS[layout];
  const breaches = new Map();
  const report = (rule, detail) => {
    if (!breaches.has(rule))
      breaches.set(rule, `  at ${Math.round(sim.nowMs())}, ${rule}: ${detail}`);
  };
  const counter = new Counter(() => sim.nowMs(), report);
  const placeAt = (address) =>
    sites.placeOf(sim.world.nodeNames().find((name) => sim.world.addressOf(name) === address)) ??
    {};
  const sim = await simulatedStore({
    seed,
    count: 0,
    isFounded: false,
    options: { expect },
    world: { network: { linkBetween: (from, to) => linkBetween(placeAt(from), placeAt(to)) } },
    onStore(process) {
      process.id = process.store.status().id;
      process.cluster.on('fault', (error) => process.node.fail(error));
      counter.start(process);
    },
  });
  const sites = new Sites(sim);
  const checks = new Checks({ sim, sites, counter, report });
  try {
    for (const place of shuffle(rng, [...places])) sites.add(place);
    checks.watch();
    await settle(checks, 'the votes do not spread');
    await sim.sleep(randomBelow(rng, 2_000));
    await play({ sim, sites, checks, rng, report });
    await settle(checks, 'the votes do not return to their places');
    counter.isStopped = true;
    await checks.serve('a member does not serve at the end', sim.names);
  } catch (error) {
    report('the run ends', error.message.split('\n')[0]);
  }
  onEnd?.(sim);
  if (breaches.size === 0) return;
  const head = `seed ${seed}, zones, ${title}, ${layout}:`;
  throw new Error([head, ...breaches.values(), '', ...sites.script].join('\n'));
}

async function settle(checks, rule) {
  await checks.ready();
  await checks.spread(rule);
  await checks.leaderAtHome();
  await checks.trueClaims();
}
