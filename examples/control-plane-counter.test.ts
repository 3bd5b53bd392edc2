import { silentLogger, startCluster } from '@konsul/cluster';
import { World } from '@konsul/simulation';
import { expect, onTestFinished, test } from 'vitest';
import { type Site, startSite } from './control-plane/site.js';

const HUB = ['10.0.0.1', '10.0.0.2', '10.0.0.3'];
/** The spokes, with their distances from the hub. */
const SPOKES = [
  { datacenter: 'east', host: '10.0.1.1', oneWayMs: 40 },
  { datacenter: 'west', host: '10.0.2.1', oneWayMs: 85 },
];
const KILL_COUNT = 4;
const SEEDS = Array.from({ length: Number(process.env['SIM_SEEDS'] ?? 2) }, (_, at) => at + 1);

test.each(SEEDS)(
  "three sites count exactly through kills of the hub's leader (seed %i)",
  async (seed) => {
    const world = new World({ seed, tracesNetwork: false });
    onTestFinished(() => world.close());
    const sites = new Map<string, Site>();
    for (const { datacenter, host } of [
      ...HUB.map((host) => ({ datacenter: 'hub', host })),
      ...SPOKES,
    ]) {
      const own = datacenter === 'hub' ? HUB : [host];
      world.addNode(
        host,
        async ({ network, clock, rng, disk }) => {
          const parts = { network, clock, rng, logger: silentLogger };
          const site = await startSite({
            datacenter,
            name: host.replaceAll('.', '-'),
            hub: 'hub',
            bind: { host, port: 8300 },
            peers: {
              hub: HUB.map((ip) => `${ip}:8300`),
              ...(own === HUB && { east: [], west: [] }),
            },
            mayJoin: () => true,
            mayWrite: () => true,
            cluster: await startCluster({ name: datacenter, host, peers: own, disk, ...parts }),
            directory: '/data',
            expect: own.length,
            ...parts,
          });
          sites.set(host, site);
        },
        { address: host },
      );
    }
    for (const { host, oneWayMs } of SPOKES) {
      const latency = { type: 'uniform', minMs: oneWayMs, maxMs: oneWayMs + 5 } as const;
      world.degrade({ latency }, { from: HUB, to: [host] });
      world.degrade({ latency }, { from: [host], to: HUB });
    }
    const until = async (isMet: () => unknown) =>
      expect(await world.runUntilAsync(() => Boolean(isMet()), 60_000), String(isMet)).toBe(true);
    const isReady = () => [...sites.values()].filter((site) => !site.problem()).length === 5;
    const leader = () => HUB.find((host) => sites.get(host)?.replicator());
    const results: unknown[] = [];
    const increment = async (host: string) =>
      results.push(await sites.get(host)?.update('count', (count = 0) => Number(count) + 1));

    for (let kill = 0; kill < KILL_COUNT; kill += 1) {
      await until(() => isReady() && leader());
      const doomed = leader() ?? expect.unreachable();
      const writers = [
        HUB.find((host) => host !== doomed) ?? '',
        ...SPOKES.map(({ host }) => host),
      ];
      const counting = Promise.all(
        writers.map(async (host) => {
          for (let turn = 0; turn < 5; turn += 1) await increment(host);
        }),
      );
      // Each kill comes right after the leader has applied an increment, and so before its answer arrives.
      const changes: unknown[] = [];
      sites.get(doomed)?.watch((keys) => changes.push(keys));
      await until(() => changes.length > (seed * KILL_COUNT + 3 * kill) % 12);
      world.crash(doomed);
      sites.delete(doomed);
      await world.complete(counting, 120_000);
      world.restart(doomed);
    }
    const total = KILL_COUNT * 3 * 5;
    expect(new Set(results)).toEqual(new Set(Array.from({ length: total }, (_, at) => at + 1)));
    await until(
      () => isReady() && [...sites.values()].every((site) => site.get('count') === total),
    );
  },
  120_000,
);
