import { sleep } from '@konsul/runtime/internal';
import type { World } from '@konsul/simulation';
import type { Servers } from './product.js';

/** Begins a fault of the affected servers, which lasts until the world is closed. */
type Fault = (servers: Servers, affected: readonly string[]) => unknown;

/** Above the default timeout of 500 ms, and below a backed-off one. */
const SLOW_ROUND_TRIP_MS = 600;
const PAUSE_MS = 700;

/**
 * Gives each link between an affected server and another server a round trip in this range.
 *
 * @returns a function that ends this.
 */
function slowLinks(
  { world, names, scale }: Servers,
  affected: readonly string[],
  minMs: number,
  maxMs = minMs + 2,
): () => void {
  const oneWay = { minMs: (scale * minMs) / 2, maxMs: (scale * maxMs) / 2 };
  const undos = names.flatMap((from) =>
    names
      .filter((to) => to !== from && (affected.includes(from) || affected.includes(to)))
      .map((to) =>
        world.degrade({ latency: { type: 'uniform', ...oneWay } }, { from: [from], to: [to] }),
      ),
  );
  return () => {
    for (const undo of undos) undo();
  };
}

function stallDisks(world: World, names: readonly string[]): () => void {
  const releases = names.map((name) => world.disk(name).stallSyncs());
  return () => {
    for (const release of releases) release();
  };
}

/** Holds the syncs of some disks for a time. */
export async function stall(world: World, names: readonly string[], ms: number): Promise<void> {
  const release = stallDisks(world, names);
  await sleep(world.clock, ms);
  release();
}

interface Rhythm {
  readonly faultMs: number;
  readonly everyMs: number;
  readonly afterMs?: number;
}

/** Calls `begin` at the start of each period, and the function that it returns after `faultMs`. */
async function repeat({ clock }: World, rhythm: Rhythm, begin: () => () => void): Promise<never> {
  const { faultMs, everyMs, afterMs = 0 } = rhythm;
  await sleep(clock, afterMs);
  for (;;) {
    const end = begin();
    await sleep(clock, faultMs);
    end();
    await sleep(clock, everyMs - faultMs);
  }
}

function pauseTogether(world: World, names: readonly string[], rhythm: Rhythm): Promise<never> {
  return repeat(world, rhythm, () => {
    for (const name of names) world.pause(name);
    return () => {
      for (const name of names) world.resume(name);
    };
  });
}

function pauseInTurn({ world, scale }: Servers, names: readonly string[], everyMs: number): void {
  for (const [at, name] of names.entries()) {
    const afterMs = (at * everyMs) / names.length;
    void pauseTogether(world, [name], { faultMs: scale * PAUSE_MS, everyMs, afterMs });
  }
}

export const FAULTS: Readonly<Record<string, Fault>> = {
  disk: ({ world }, affected) =>
    repeat(world, { faultMs: 400, everyMs: 402 }, () => stallDisks(world, affected)),

  link: (servers, affected) => slowLinks(servers, affected, SLOW_ROUND_TRIP_MS),

  'far-link': (servers, affected) => slowLinks(servers, affected, 2 * SLOW_ROUND_TRIP_MS),

  /** Some answers come in time, and some do not. */
  jitter: (servers, affected) => slowLinks(servers, affected, 400, 520),

  waves: (servers, affected) =>
    repeat(servers.world, { faultMs: 5_000 * servers.scale, everyMs: 10_000 * servers.scale }, () =>
      slowLinks(servers, affected, SLOW_ROUND_TRIP_MS),
    ),

  /** After 20 s all links recover, except those of the server that leads then. */
  async 'half-healed'(servers, affected) {
    const heal = slowLinks(servers, affected, SLOW_ROUND_TRIP_MS);
    await sleep(servers.world.clock, 20_000);
    const leader = servers.leader();
    slowLinks(servers, leader === undefined ? [] : [leader], SLOW_ROUND_TRIP_MS);
    heal();
  },

  /** Bytes to a leader take 2 s, and later those from it. So old answers outlast its term. */
  async deposed({ world, names }, affected) {
    const others = names.filter((name) => !affected.includes(name));
    const slow = { latency: { type: 'uniform', minMs: 2_000, maxMs: 2_001 } } as const;
    world.degrade(slow, { from: others, to: affected });
    await sleep(world.clock, 3_500);
    world.degrade(slow, { from: affected, to: others });
  },

  /** With the timeouts at their limit, a term outlasts these cuts. */
  cuts: ({ world, machines }, affected) =>
    repeat(world, { faultMs: 4_500, everyMs: 15_000 }, () =>
      world.partition([affected, machines.filter((name) => !affected.includes(name))]),
    ),

  pauses: (servers, affected) => pauseInTurn(servers, affected, 10_000),

  starved: (servers, affected) => pauseInTurn(servers, affected, 1_600 * servers.scale),

  'joint-pauses': ({ world, scale }, affected) =>
    pauseTogether(world, affected, { faultMs: scale * PAUSE_MS, everyMs: 10_000 }),

  /** Longer than the timeouts to which a silence makes the servers back off. */
  'long-pauses': ({ world, scale }, affected) =>
    pauseTogether(world, affected, { faultMs: scale * 3_000, everyMs: 12_000 }),
};
