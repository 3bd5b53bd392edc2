import { execFile, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { silentLogger, startCluster } from '@konsul/cluster';
import { World } from '@konsul/simulation';
import { expect, onTestFinished, test } from 'vitest';
import { readText, rootDirectory } from '../test/support/checkout.js';
import { needsMoreAddresses } from '../test/support/more-addresses.js';
import { type Site, startSite } from './control-plane/site.js';

const run = promisify(execFile);

test('the example runs with TLS, and prints what the guide shows', async () => {
  const words = ['tools/run-example.mjs', 'control-plane'];
  const options = { cwd: rootDirectory, timeout: 100_000 };
  const { stdout } = await run(process.execPath, words, options);
  expect(readText('docs/guides/build-a-control-plane.md')).toContain(`\`\`\`\n${stdout}\`\`\``);
}, 120_000);

test('three regions of server.js share a flag and deploy in each other, with TLS', async (context) => {
  needsMoreAddresses(context);
  const cwd = mkdtempSync(join(tmpdir(), 'konsul-regions-'));
  onTestFinished(() => rmSync(cwd, { recursive: true, force: true, maxRetries: 5 }));
  const regions = { eu: ['127.0.92.1'], us: ['127.0.92.2'], ap: ['127.0.92.3'] };
  writeFileSync(join(cwd, 'config.json'), JSON.stringify({ regions, tls: '.' }));
  const konsul = (...words: string[]) =>
    run(process.execPath, [`${rootDirectory}packages/agent/bin/konsul.cjs`, ...words], { cwd });
  await konsul('tls', 'ca', 'create');
  const program = [
    `--import=${rootDirectory}tools/register-typescript.mjs`,
    `${rootDirectory}examples/control-plane/server.js`,
    'config.json',
  ];
  const stops: (() => Promise<unknown>)[] = [];
  for (const [region, [host = '']] of Object.entries(regions)) {
    await konsul('tls', 'cert', 'create', '-server', `-dc=${region}`);
    const env = { ...process.env, CLUSTER_SECRET: randomBytes(32).toString('hex') };
    const words = [...program, region, host, region];
    const child = spawn(process.execPath, words, { cwd, env, stdio: 'ignore' });
    const exit = once(child, 'exit');
    onTestFinished(() => void child.kill('SIGKILL'));
    stops.push(async () => child.kill('SIGTERM') && (await exit)[0]);
  }
  const ask = (region: keyof typeof regions, path: string, init?: RequestInit) =>
    fetch(`http://${regions[region][0]}:8080${path}`, init).then((response) => response.json());

  await expect.poll(() => ask('us', '/flags/new', { method: 'PUT', body: 'on' })).toBe('on');
  await expect.poll(() => ask('ap', '/flags/new')).toBe('on');
  const post = { method: 'POST', body: 'v1', headers: { 'idempotency-key': 'first' } };
  await expect.poll(() => ask('eu', '/deployments/us', post)).toBe(1);
  await expect.poll(() => ask('ap', '/deployments/us', post)).toBe(1);
  expect(await ask('us', '/deployments/us')).toEqual(['v1']);
  expect(await ask('eu', '/deployments/eu')).toEqual([]);
  expect(await ask('eu', '/deployments/mars')).toBe('not found');
  const statusOf = async (init: RequestInit) =>
    (await fetch(`http://${regions.eu[0]}:8080/deployments/us`, { ...post, ...init })).status;
  expect(await statusOf({ body: '' })).toBe(400);
  expect(await statusOf({ headers: { 'idempotency-key': 'x'.repeat(257) } })).toBe(400);
  const misspelt = run(process.execPath, [...program, 'mars', '127.0.92.1', 'mars'], { cwd });
  await expect(misspelt).rejects.toThrow('config.json does not list 127.0.92.1 in the region mars');
  writeFileSync(join(cwd, 'config.json'), JSON.stringify({ regions: { eu: regions.eu } }));
  const alone = run(process.execPath, [...program, 'eu', '127.0.92.1', 'alone'], { cwd });
  await expect(alone).rejects.toThrow('config.json needs at least two regions');
  expect(await Promise.all(stops.map((stop) => stop()))).toEqual([0, 0, 0]);
}, 240_000);

test('the flags outlast a lost leader, a cut, a restored hub and an emptied one', async () => {
  const world = new World({ seed: Number(process.env['SEED'] ?? 1) });
  const HUB = ['10.0.0.1', '10.0.0.2', '10.0.0.3'];
  const [EAST, WEST, NORTH, GUEST] = ['10.0.1.1', '10.0.2.1', '10.0.3.1', '10.0.4.1'];
  const sites = new Map<string, Site>();
  const at = (host: string): Site => sites.get(host) ?? expect.unreachable();
  const spokes: Record<string, string[]> = { east: [], west: [] };
  const add = (datacenter: string, host: string): void =>
    world.addNode(
      host,
      async ({ network, clock, rng, disk }) => {
        const machine = { network, clock, rng, logger: silentLogger };
        const own = datacenter === 'hub' ? HUB : [host];
        const site = await startSite({
          datacenter,
          name: host.replaceAll('.', '-'),
          hub: 'hub',
          bind: { host, port: 8300 },
          peers: { hub: HUB.map((ip) => `${ip}:8300`), ...(datacenter === 'hub' && spokes) },
          mayJoin: (name) => name !== 'guest',
          mayWrite: (name, key) => name === 'hub' || key !== 'reserved',
          cluster: await startCluster({ name: datacenter, host, peers: own, disk, ...machine }),
          methods: [['origin', ({ origin }) => origin ?? '']],
          directory: '/data',
          expect: own.length,
          ...machine,
        });
        sites.set(host, site);
      },
      { address: host },
    );
  const until = async (isMet: () => unknown) =>
    expect(await world.runUntilAsync(() => Boolean(isMet()), 60_000), String(isMet)).toBe(true);
  const set = (host: string, key: string, value: unknown) =>
    world.complete(at(host).set(key, value), 20_000);
  const read = (host: string, key: string) =>
    sites.has(host) && at(host).problem() === undefined ? at(host).get(key) : undefined;
  const copied = (key: string) =>
    until(() => [...HUB, EAST, WEST].every((host) => read(host, key)));
  const leader = (): string => HUB.find((host) => sites.get(host)?.replicator()) ?? '';
  const restart = (hosts: readonly string[], change?: (host: string) => void): void => {
    for (const host of hosts) {
      world.crash(host);
      sites.delete(host);
      change?.(host);
      world.restart(host);
    }
  };

  for (const host of HUB) add('hub', host);
  add('east', EAST);
  add('west', WEST);
  await until(() => sites.get(EAST)?.store.state.record);
  await set(EAST, 'large', 'x'.repeat(900_000));
  await copied('large');
  await set(WEST, 'large', undefined);
  await until(() => at(EAST).get('large') === undefined);
  await expect(set(WEST, 'reserved', 1)).rejects.toThrow('west may not write "reserved"');
  const origin = await world.complete(at(EAST).server.call('west', 'origin', ''), 5_000);
  expect(Buffer.from(origin).toString()).toBe('east');
  const { id } = at(EAST).store.state.record ?? expect.unreachable();

  restart([leader()]);
  await until(leader);
  await set(leader(), 'early', 1);
  await copied('early');
  const backups = new Map(HUB.map((host) => [host, world.disk(host).save()]));
  await set(WEST, 'late', 2);
  await copied('late');

  const heal = world.partition([HUB, [EAST], [WEST]]);
  restart([EAST]);
  await until(() => read(EAST, 'late') === 2);
  restart(HUB, (host) => world.restoreDisk(host, backups.get(host) ?? expect.unreachable()));
  await until(leader);
  await world.complete(at(leader()).whenReady());
  expect(at(leader()).get('late')).toBeUndefined();
  for (const key of ['a', 'b', 'c']) await set(leader(), key, 3);
  heal();
  await copied('c');
  await copied('late');

  restart(HUB, (host) => world.loseDisk(host));
  await copied('late');
  expect(at(leader()).store.state.record?.id).toBe(id);

  add('north', NORTH);
  add('guest', GUEST);
  const links = HUB.flatMap((host) => ['north', 'guest'].map((name) => at(host).server.link(name)));
  await world.complete(Promise.all(links), 1_000);
  await until(() => read(NORTH, 'late'));
  await until(() => sites.get(GUEST)?.replicator()?.status().lastError?.includes('mayJoin'));
  await expect(set(GUEST, 'late', 0)).rejects.toThrow('guest is not a member');

  // After a switch to one spoke, the others write and copy through the hub.
  const epoch = at(leader()).store.state.record?.epoch ?? 0;
  void at(leader()).replicator()?.propose({ type: 'freeze', to: 'east', epoch, token: 'switch' });
  await until(() => [EAST, WEST].every((host) => at(host).store.state.record?.primary === 'east'));
  await set(WEST, 'relayed', 4);
  await copied('relayed');
}, 240_000);

test('a site adds a machine one server at a time, and no copy differs', async () => {
  const world = new World({ seed: 1, tracesNetwork: false });
  onTestFinished(() => world.close());
  const HOSTS = ['10.0.0.1', '10.0.0.2', '10.0.0.3'];
  const sites = new Map<string, Site>();
  const lists = new Map<string, unknown[]>();
  const warnings: string[] = [];
  const at = (host: string): Site => sites.get(host) ?? expect.unreachable();
  for (const host of [...HOSTS, '10.0.1.1']) {
    const [datacenter, own] = HOSTS.includes(host) ? ['hub', HOSTS] : ['east', [host]];
    const machine = {
      apply: (version: unknown) => lists.get(host)?.push(version),
      snapshot: () => lists.get(host),
      restore: (saved: unknown) => void lists.set(host, saved as unknown[]),
    };
    const logger = { ...silentLogger, warn: (text: string) => void warnings.push(text) };
    world.addNode(
      host,
      async ({ network, clock, rng, disk }) => {
        const parts = { network, clock, rng, logger };
        const site = await startSite({
          datacenter,
          name: host.replaceAll('.', '-'),
          hub: 'hub',
          bind: { host, port: 8300 },
          peers: { hub: HOSTS.map((ip) => `${ip}:8300`), east: [] },
          mayJoin: () => true,
          mayWrite: () => true,
          cluster: await startCluster({ name: datacenter, host, peers: own, disk, ...parts }),
          directory: '/data',
          expect: own.length,
          ...(lists.has(host) && { machine }),
          ...parts,
        });
        sites.set(host, site);
      },
      { address: host },
    );
  }
  const restartEach = async (): Promise<void> => {
    for (const host of HOSTS) {
      await world.complete(at(host).close(), 30_000);
      world.crash(host);
      lists.set(host, []);
      world.restart(host);
      await world.runForAsync(8_000);
      await world.complete(at(host).set('last', host), 20_000);
    }
  };
  await world.runForAsync(8_000);
  await restartEach();
  expect(await world.complete(at('10.0.0.1').submit('v1'))).toBe(1);
  await restartEach();
  await world.runForAsync(1_000);
  expect([...lists.values()]).toEqual([['v1'], ['v1'], ['v1']]);
  expect(HOSTS.map((host) => at(host).get('last'))).toEqual(HOSTS.map(() => '10.0.0.3'));
  expect(warnings.filter((text) => text.includes('differs'))).toEqual([]);
}, 240_000);
