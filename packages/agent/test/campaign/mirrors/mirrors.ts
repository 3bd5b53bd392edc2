import { seededRng } from '@konsul/runtime';
import { simulateFederation } from '../../../src/testing/index.js';
import type { RunResult } from '../run-script.js';
import { chooser } from '../story-run.js';
import { ALL, HUB, QUOTA_KEY_COUNT, SHOPS, Shops } from './shops.js';
import { type Fault, REBUILDS, Steps } from './steps.js';

/** All choices of a seed, apart from the writes. */
export interface MirrorStory {
  readonly seed: number;
  readonly topology: 'wan' | 'areas';
  readonly serverCount: number;
  readonly acl: boolean;
  /** Whether a rebuilt shop has the id of the former one, so that only its index tells. */
  readonly hasFixedIds: boolean;
  readonly faults: readonly (readonly [fault: Fault, datacenter: string])[];
}

const TOMBSTONE_TTL = '10s';

const isRebuild = (fault: Fault): boolean => REBUILDS.some((one) => one === fault);

export function drawMirrors(seed: number): MirrorStory {
  const oneOf = chooser(seededRng(seed));
  const serverCount = oneOf(1, 1, 1, 1, 1, 1, 1, 3);
  const others = ['cut', 'cut', 'crash', 'hide', 'flood', 'churn', 'accept'] as const;
  const kinds = [...others, 'restore', 'restore', 'adopt', 'adopt', ...REBUILDS] as const;
  const drawn = Array.from({ length: 5 }, (_, at) => {
    const fault =
      at === 2 && serverCount === 1
        ? oneOf('long cut', 'rebuild', 'new disk', 'new disk')
        : oneOf(...kinds);
    const datacenter = isRebuild(fault) ? oneOf(HUB, SHOPS[1], SHOPS[1]) : oneOf(...ALL);
    const needsShop = fault === 'flood' || fault === 'churn';
    return [fault, needsShop && datacenter === HUB ? SHOPS[1] : datacenter] as const;
  });
  const rebuilds = drawn.filter(([fault, at]) => isRebuild(fault) && at !== HUB);
  // With the same ids, a backup or a second rebuild could pass the former index unnoticed.
  const hasFixedIds = serverCount === 1 && rebuilds.map(([fault]) => fault).join() === 'rebuild';
  return {
    seed,
    topology: oneOf('wan', 'areas'),
    serverCount,
    acl: oneOf(true, true, false),
    hasFixedIds,
    faults: drawn,
  };
}

export async function playMirrors(
  story: MirrorStory,
  onLine?: (line: string) => void,
): Promise<RunResult> {
  const { seed, topology, serverCount, acl, hasFixedIds } = story;
  const federation = await simulateFederation({
    ...{ seed, topology, serverCount, acl, datacenters: ALL, world: { tracesNetwork: false } },
    config: () => `tombstone_ttl = "${TOMBSTONE_TTL}"`,
    onLog: ({ name }, line) => onLine?.(`${name} ${line}`),
  });
  const shops = new Shops(federation, story);
  const steps = new Steps(shops, federation.world.rng('mirrors'));
  return await shops.play(story, async () => {
    await shops.start();
    if (hasFixedIds) await steps.lengthenLog(SHOPS[1]);
    await steps.writeFor(4000);
    await steps.saveAll();
    await steps.writeFor(2000);
    let isOver = false;
    const watching = ALL.map(async (reader) => {
      while (!isOver) await Promise.all([shops.look(reader), federation.sleep(1500)]);
    });
    try {
      for (const [fault, datacenter] of story.faults) {
        onLine?.(`--- ${fault} at ${datacenter}, at ${Math.round(shops.nowMs)} ms`);
        await steps.inflict(fault, datacenter);
        await steps.writeFor(5000);
      }
      await shops.converge();
    } finally {
      isOver = true;
      await Promise.all(watching);
      shops.history.check(QUOTA_KEY_COUNT);
      shops.stops.check();
    }
  });
}
