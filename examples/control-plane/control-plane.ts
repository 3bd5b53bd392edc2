// Feature flags that are durable at a hub, and readable at two spokes while these are cut off.
//
//   east --- hub --- west
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { silentLogger, startCluster } from '@konsul/cluster';
import { createTlsCredentials } from '@konsul/rpc';
import { type Site, startSite } from './site.js';

const SITES = ['hub', 'east', 'west'];
const host = '127.0.0.1';
const folder = mkdtempSync(join(tmpdir(), 'konsul-control-plane-'));
const read = (file: string) => readFileSync(join(folder, file), 'utf8');

// Each site gets a certificate for `server.<site>.consul`, which proves its name to the others.
const program = fileURLToPath(new URL('../../packages/agent/bin/konsul.cjs', import.meta.url));
const konsul = (...words: string[]) =>
  execFileSync(process.execPath, [program, ...words], { cwd: folder });
konsul('tls', 'ca', 'create');
for (const site of SITES) konsul('tls', 'cert', 'create', '-server', `-dc=${site}`);

async function start(datacenter: string, peers: Record<string, string[]>): Promise<Site> {
  // Several servers of a site would share this secret, and name each other as the cluster's `peers`.
  const secret = randomBytes(32).toString('hex');
  return await startSite({
    datacenter,
    name: 'a',
    hub: 'hub',
    bind: { host, port: 0 },
    peers,
    tls: createTlsCredentials({
      authorityPem: read('consul-agent-ca.pem'),
      certificatePem: read(`${datacenter}-server-consul-0.pem`),
      privateKeyPem: read(`${datacenter}-server-consul-0-key.pem`),
    }),
    mayJoin: (site) => SITES.includes(site),
    mayWrite: (site, key) => site === 'hub' || (site === 'east' && key === 'checkout'),
    cluster: await startCluster({ name: datacenter, host, port: 0, secret, logger: silentLogger }),
    directory: join(folder, datacenter),
    expect: 1,
  });
}

async function until(isMet: () => unknown): Promise<void> {
  while (!isMet()) await setTimeout(20);
}

let hub = await start('hub', { east: [], west: [] });
const hubAddresses = () => [`${host}:${hub.server.endpoint.port}`];
let east = await start('east', { hub: hubAddresses() });
const west = await start('west', { hub: hubAddresses() });

await Promise.all([east.whenReady(), west.whenReady()]);
await east.set('checkout', 'on');
await until(() => west.get('checkout'));
console.log(`east has set the flag, and west reads: ${west.get('checkout')}`);
await west.set('checkout', 'off').catch(() => console.log('west may not change the flag'));

await hub.close();
console.log(`the hub is down, and west reads: ${west.get('checkout')}`);
await east.set('checkout', 'off').catch(() => console.log('east cannot write without the hub'));
await east.close();
east = await start('east', { hub: [] });
await east.whenReady();
console.log(`east has restarted, and reads: ${east.get('checkout')}`);

// The hub returns at another port, which the spokes learn without a restart.
hub = await start('hub', { east: [], west: [] });
for (const { server } of [east, west]) await server.link('hub', hubAddresses());
await hub.whenReady();
await until(() => hub.replicator());
console.log(`the hub is back, and reads: ${hub.get('checkout')}`);
await hub.set('checkout', 'off');
await until(() => east.get('checkout') === 'off' && west.get('checkout') === 'off');
console.log(`the hub has changed the flag, and west reads: ${west.get('checkout')}`);

await Promise.all([hub, east, west].map((site) => site.close()));
rmSync(folder, { recursive: true });
