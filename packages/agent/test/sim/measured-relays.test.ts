import { VirtualClock } from '@konsul/simulation';
import { describe, expect, test } from 'vitest';
import { drawMap } from './relay-map.js';
import { RelayOracle } from './relay-oracle.js';
import { runRelays, send } from './relay-run.js';
import { measuredTopology, type Topology } from './relay-topologies.js';
import { RelayWorld } from './relay-world.js';

const seedCount = Math.ceil(Number(process.env['SIM_SEEDS'] ?? 1) / 100);
const seeds = Array.from({ length: seedCount }, (_, at) => Number(process.env['SEED'] ?? 2) + at);

/** Starts one server in each datacenter, and lets them find each other. */
async function start({ names, links, mayRelay }: Topology) {
  const clock = new VirtualClock();
  const datacenters = new Map<string, number>(names.map((name) => [name, 1]));
  const world = new RelayWorld({ clock, seed: 1, links, datacenters, mayRelay });
  await world.runWhile(() => clock.nowMs() < 5000);
  /**
   * Reads a key of datacenter `to` at a server of `from`. Resolves with the route of the call, or
   * with undefined if the read fails.
   */
  const read = (from: string, to: string) => {
    const server = world.servers.find(({ datacenter }) => datacenter === from);
    return server && send(server, to).catch(() => undefined);
  };
  const settle = async <Result>(work: Result): Promise<Awaited<Result>> => {
    let isOpen = true;
    void Promise.resolve(work).then(() => {
      isOpen = false;
    });
    await world.runWhile(() => isOpen);
    return await work;
  };
  return { world, read, settle };
}

describe.each(['chain', 'tree', 'thirteen'] as const)('%s, with measured round trips', (shape) => {
  test('permitted pairs reach each other, and forbidden ones do not', async () => {
    const topology = measuredTopology(shape);
    const { names, links, mayRelay } = topology;
    const { read, settle } = await start(topology);
    const pairs = names.flatMap((from) =>
      names.filter((to) => to !== from).map((to) => [from, to] as const),
    );
    const routes = await settle(Promise.all(pairs.map(([from, to]) => read(from, to))));
    const oracle = new RelayOracle(links, mayRelay, 0);
    const reached = pairs.filter((_, at) => routes[at] !== undefined);
    expect(reached).toEqual(pairs.filter(([from, to]) => oracle.hasRoute(from, to)));
    expect(reached).toContainEqual(['mumbai', 'london']);
    expect(reached).not.toContainEqual(['london', 'mumbai']);
  });

  test.each(seeds)('reads end within 2 s while links are cut: seed %i', async (seed) => {
    const run = await runRelays(seed, { topology: measuredTopology(shape), hasHangs: false });
    expect(run.violations).toEqual([]);
    expect(run.slowestReadMs).toBeLessThan(2000);
  });
});

test('a read takes the fastest route, and the next one when a link is cut', async () => {
  const topology = measuredTopology('thirteen');
  const { world, read, settle } = await start(topology);
  const before = (await settle(read('frankfurt', 'tokyo'))) ?? [];
  const link = world.network.linkOf('mumbai', 'chennai');
  if (link !== undefined) world.network.cut(link, 'black-hole');
  const after = (await settle(read('frankfurt', 'tokyo'))) ?? [];
  expect(before).toEqual(['mumbai', 'chennai', 'tokyo']);
  expect(after).toEqual(['london', 'washington', 'dallas', 'tokyo']);
  const picture = drawMap(topology.links, [
    { caption: 'Before the cut', colour: '#b45309', datacenters: ['frankfurt', ...before] },
    { caption: 'After the cut', colour: '#1d4ed8', datacenters: ['frankfurt', ...after] },
  ]);
  await expect(picture).toMatchFileSnapshot('../../../../docs/images/thirteen-datacenters.svg');
});
