// The old agents here only announce their release. `test/e2e/skipped-upgrade.mjs` runs real ones.
import type * as api from '@konsul/client/api';
import { writeFileAtomically } from '@konsul/runtime';
import type { Serf } from '@konsul/serf';
import { expect, onTestFinished, test, vi } from 'vitest';
import { Client } from '../../src/cluster/client.js';
import { ServerPools } from '../../src/cluster/gossip/server-pools.js';
import { inFederation, type Scenario } from '../federation/simulated-calls.js';

const [FIRST, SECOND, THIRD, CLIENT] = ['dc1-server1', 'dc1-server2', 'dc1-server3', 'dc1-client1'];
const SERVERS = [FIRST, SECOND, THIRD];

interface Site extends Scenario {
  readonly log: readonly string[];
  stop(...names: string[]): void;
  startOld(name: string): void;
  /** Starts this release on a data directory that it has never run on. */
  upgrade(name: string): Promise<void>;
  exitsOf(name: string): number[];
  writes(): Promise<void>;
}

/** Lets the agents that `buildOf` knows announce that release from their next start on. */
function announce(buildOf: (name: string) => string | undefined): void {
  for (const prototype of [ServerPools.prototype, Client.prototype]) {
    const owner = prototype as { start(this: { lan: Serf }, given: never): Promise<void> };
    const { start } = owner;
    const spy = vi.spyOn(owner, 'start').mockImplementation(async function (this: never, given) {
      const { lan } = this as { lan: Serf };
      const startPool = lan.start.bind(lan);
      lan.start = async () => {
        await startPool();
        const { name, tags } = lan.localMember();
        const build = buildOf(name);
        if (build !== undefined) void lan.setTags({ ...tags, build }).catch(() => undefined);
      };
      await start.call(this, given);
    });
    onTestFinished(() => spy.mockRestore());
  }
}

/** Runs a test in a datacenter whose three servers and client agent announce a release. */
async function inSite(release: string, play: (site: Site) => Promise<void>): Promise<void> {
  const old = new Set<string>();
  announce((name) => (old.has(name) ? `${release}:` : undefined));
  const log: string[] = [];
  const options = { datacenters: ['dc1'], serverCount: 3, clientCount: 1 };
  await inFederation({ ...options, onLog: (_, line) => log.push(line) }, async (scenario) => {
    const { federation, dc1, until } = scenario;
    const { world } = federation;
    const site: Site = {
      ...scenario,
      log,
      stop(...names) {
        for (const name of names) world.crash(name, { type: 'process' });
      },
      startOld(name) {
        old.add(name);
        world.restart(name);
      },
      async upgrade(name) {
        const disk = world.disk(name);
        const text = `${Buffer.from(await disk.readFile('/data/konsul.json'))}`;
        const { oldestPeerRelease: _, ...identity } = JSON.parse(text);
        const bytes = Buffer.from(JSON.stringify(identity));
        await writeFileAtomically(disk, '/data', 'konsul.json', bytes);
        old.delete(name);
        world.restart(name);
      },
      exitsOf: (name) => federation.agent(name).exits.map(({ exitCode }) => exitCode),
      writes: () => until(async () => (await dc1.ask('PUT kv/a', 'x')).status === 200),
    };
    for (const name of [...SERVERS, CLIENT]) {
      site.stop(name);
      site.startOld(name);
    }
    await federation.sleep(10_000);
    await site.writes();
    await play(site);
  });
}

function isReady({ federation }: Site, name: string): Promise<boolean> {
  return federation
    .agent(name)
    .request('GET', '/v1/status/ready')
    .then(
      ({ status }) => status === 200,
      () => false,
    );
}

test('the first server of an upgrade that skips 0.11 stops at each start, and is never ready', async () => {
  await inSite('0.10.0', async (site) => {
    site.stop(FIRST);
    await site.upgrade(FIRST);
    await site.until(async () => {
      expect(await isReady(site, FIRST)).toBe(false);
      return site.exitsOf(FIRST).length === 2;
    });
    expect([FIRST, SECOND, THIRD, CLIENT].map(site.exitsOf)).toEqual([[1, 1], [], [], []]);
    expect(site.log.find((line) => line.includes('skips release 0.11'))).toMatch(
      /dc1-server2 runs 0.10.0, dc1-server3 runs 0.10.0.*to 0.11 first. Or stop all agents/,
    );
    await site.writes();
  });
});

test('a start and a restart without the other servers settle nothing', async () => {
  await inSite('0.10.0', async (site) => {
    site.stop(...SERVERS);
    await site.upgrade(FIRST);
    await site.federation.sleep(30_000);
    site.stop(FIRST);
    site.federation.world.restart(FIRST);
    await site.federation.sleep(30_000);
    expect(site.exitsOf(FIRST)).toEqual([]);
    site.startOld(SECOND);
    await site.until(async () => site.exitsOf(FIRST).length > 0);
  });
});

test('servers that start from old data run on, although gossip still lists the others as old', async () => {
  await inSite('0.10.0', async (site) => {
    site.stop(...SERVERS);
    await Promise.all([FIRST, SECOND].map(site.upgrade));
    await site.until(async () => (await isReady(site, FIRST)) && (await isReady(site, SECOND)));

    // Once they are a majority, neither the return of an old server nor a restart stops them.
    site.startOld(THIRD);
    await site.federation.sleep(10_000);
    site.stop(FIRST);
    site.federation.world.restart(FIRST);
    await site.federation.sleep(20_000);
    await site.writes();
    expect([...SERVERS, CLIENT].flatMap(site.exitsOf)).toEqual([]);

    const notesFor = async (token: string) =>
      (await site.dc1.as(token).ok<api.Explanation>('GET internal/explain/dc1')).Notes;
    expect(await notesFor(site.federation.token)).toMatchObject([
      { Cause: 'release-too-old', Evidence: ['release 0.10.0 runs on dc1-client1, dc1-server3'] },
    ]);
    const Rules = 'operator = "read"\nnode "dc1-client1" { policy = "read" }';
    await site.dc1.ok('PUT acl/policy', { Name: 'narrow', Rules });
    const narrow = await site.dc1.ok<{ SecretID: string }>('PUT acl/token', {
      Policies: [{ Name: 'narrow' }],
    });
    expect(await notesFor(narrow.SecretID)).toMatchObject([
      { Evidence: ['release 0.10.0 runs on dc1-client1'] },
    ]);
  });
});

test('a rolling upgrade from 0.11 stops no server', async () => {
  await inSite('0.11.0', async (site) => {
    for (const name of SERVERS) {
      site.stop(name);
      await site.upgrade(name);
      await site.until(() => isReady(site, name));
    }
    await site.writes();
    expect(SERVERS.flatMap(site.exitsOf)).toEqual([]);
    const { Notes } = await site.dc1.ok<api.Explanation>('GET internal/explain/dc1');
    expect(Notes).toBeUndefined();
  });
});
