import { type Rng, randomBetween, seededRng } from '@konsul/runtime';
import { simulateFederation } from '../../../src/testing/index.js';
import type { RunResult } from '../run-script.js';
import { chooser } from '../story-run.js';
import { ALL, HUB, QUOTA_KEY_COUNT, SHOPS, Shops } from './shops.js';

type Fault = 'cut' | 'long cut' | 'crash' | 'hide' | 'flood' | 'restore' | 'rebuild' | 'accept';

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
const FOLDERS = ['', 'a/', 'a/b/', 'c/'];

export function drawMirrors(seed: number): MirrorStory {
  const oneOf = chooser(seededRng(seed));
  const serverCount = oneOf(1, 1, 1, 1, 1, 1, 1, 3);
  const kinds = [
    'cut',
    'cut',
    'crash',
    'hide',
    'flood',
    'restore',
    'restore',
    'rebuild',
    'rebuild',
    'accept',
  ] as const;
  const drawn = Array.from({ length: 5 }, (_, at) => {
    const fault =
      at === 2 && serverCount === 1 ? oneOf('long cut', 'rebuild', 'restore') : oneOf(...kinds);
    return [fault, fault === 'rebuild' ? oneOf(HUB, SHOPS[1], SHOPS[1]) : oneOf(...ALL)] as const;
  });
  const rebuildCount = drawn.filter(([fault, at]) => fault === 'rebuild' && at !== HUB).length;
  // A second rebuild with the same ids could pass the index of the first unnoticed.
  const hasFixedIds = rebuildCount === 1 && serverCount === 1 && oneOf(true, false);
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
    for (const datacenter of ALL) await shops.save(datacenter);
    let isOver = false;
    const watching = ALL.map(async (reader) => {
      while (!isOver) await Promise.all([shops.look(reader), federation.sleep(1500)]);
    });
    try {
      for (const [fault, datacenter] of story.faults) {
        onLine?.(`--- ${fault} at ${datacenter}, at ${Math.round(shops.nowMs)} ms`);
        await steps.inflict(fault, datacenter);
        await steps.writeFor(6000);
      }
      await shops.converge();
    } finally {
      isOver = true;
      await Promise.all(watching);
      shops.history.check(QUOTA_KEY_COUNT);
    }
  });
}

class Steps {
  readonly #shops: Shops;
  readonly #rng: Rng;
  readonly #oneOf: ReturnType<typeof chooser>;
  #serial = 0;

  constructor(shops: Shops, rng: Rng) {
    this.#shops = shops;
    this.#rng = rng;
    this.#oneOf = chooser(rng);
  }

  async inflict(fault: Fault, datacenter: string): Promise<void> {
    const shops = this.#shops;
    const { world, namesIn } = shops.federation;
    if (fault === 'cut' || fault === 'long cut') {
      const heal = world.partition([
        namesIn(datacenter),
        namesIn(...ALL.filter((name) => name !== datacenter)),
      ]);
      await this.writeFor(fault === 'cut' ? 8000 : 150_000);
      // The tombstones of the last deletions expire, too.
      await shops.federation.sleep(this.#oneOf(1000, 25_000));
      heal();
      shops.count(`${fault}s`);
    } else if (fault === 'hide') {
      await shops.setHidden(datacenter === HUB ? 'sites/shop-2/a/' : 'out/a/');
      await this.writeFor(8000);
      if (this.#oneOf(true, true, false)) await shops.setHidden(undefined);
    } else if (fault === 'flood') await this.#flood(datacenter === HUB ? SHOPS[1] : datacenter);
    else if (fault === 'crash')
      await shops.crashLeader(datacenter, randomBetween(this.#rng, 100, 8000));
    else if (fault === 'accept') await shops.acceptAll();
    else await shops[fault](datacenter);
  }

  /** The shops write, and somebody tries to write to a copy. */
  async writeFor(durationMs: number): Promise<void> {
    const shops = this.#shops;
    for (const endMs = shops.nowMs + durationMs; shops.nowMs < endMs; ) {
      const shop = this.#oneOf(...SHOPS);
      await shops.write(
        shop,
        Array.from({ length: this.#oneOf(1, 2, 5) }, () => this.#operation(shop)),
      );
      await shops.federation.sleep(randomBetween(this.#rng, 0, durationMs / 6));
    }
    const line = this.#oneOf(
      'PUT kv/sites/shop-2/k',
      'DELETE kv/sites/?recurse',
      'DELETE kv/sites/shop-2/',
    );
    await shops.tryToWrite(this.#oneOf(...ALL), line, [
      { KV: { Verb: 'delete-tree', Key: 'sites/shop-2/' } },
    ]);
  }

  /** Puts a log so far ahead that a rebuilt one does not pass it. */
  async lengthenLog(shop: string): Promise<void> {
    const agent = this.#shops.federation.agent(shop);
    for (let count = 0; count < 300; count += 1)
      await agent.request('PUT', '/v1/kv/other', { body: `${count}` });
  }

  #operation(shop: string): object {
    const names = Object.keys(this.#shops.history.keysOf(shop));
    const kind =
      names.length < 3
        ? 'add'
        : this.#oneOf('add', 'add', 'add', 'add', 'set', 'set', 'delete', 'delete', 'tree');
    if (kind === 'tree')
      return { Verb: 'delete-tree', Key: `out/${this.#oneOf('a', 'a/b/', 'c/', 'k')}` };
    if (kind === 'delete') return { Verb: 'delete', Key: `out/${this.#oneOf(...names)}` };
    return this.#set(
      kind === 'set' ? this.#oneOf(...names) : `${this.#oneOf(...FOLDERS)}k${this.#serial}`,
    );
  }

  #set(name: string): object {
    this.#serial += 1;
    return { Verb: 'set', Key: `out/${name}`, Value: btoa(`v${this.#serial}`) };
  }

  async #flood(shop: string): Promise<void> {
    const some = () => Array.from({ length: 60 }, () => this.#set(`flood/${this.#serial}`));
    for (let count = 0; count < 3; count += 1) {
      await this.#shops.write(shop, some());
      await this.#shops.federation.sleep(2000);
    }
    await this.#shops.write(shop, [{ Verb: 'delete-tree', Key: 'out/flood/' }]);
  }
}
