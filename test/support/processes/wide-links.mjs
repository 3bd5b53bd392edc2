// Regions in network namespaces, with delayed packets between them. The kernel's own delay (netem) is
// often missing, and a TCP relay would hide TCP's windows and retransmissions.
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { emptyNetwork, ip } from './separate-network.mjs';

const PROGRAM = fileURLToPath(new URL('wide-links.py', import.meta.url));

/** Call it in the test's own network. */
export function hasWideLinks() {
  const { status, error, stderr } = spawnSync('python3', [PROGRAM, '[[0]]'], { encoding: 'utf8' });
  if (status !== 0) console.log(`SKIPPED: no python3 or TUN device: ${error?.message ?? stderr}`);
  return status === 0;
}

/**
 * @param {number[][]} roundTripsMs - from each region to each.
 * @param {number} [ownRegion] - the region that lies in this process's network.
 * @returns each region's addresses and the command that runs a program in it; `cut`, which takes all
 * pairs of regions that shall not reach each other; and `setRoundTrips`, which takes a new table.
 */
export async function startWideLinks(roundTripsMs, hostCount, ownRegion) {
  const router = spawn('python3', [PROGRAM, JSON.stringify(roundTripsMs)], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  process.once('exit', () => router.kill('SIGKILL'));
  await once(router.stdout, 'data');
  const regions = [];
  for (const at of roundTripsMs.keys()) {
    const { id, entry } = at === ownRegion ? { id: process.pid, entry: [] } : await emptyNetwork();
    const hosts = Array.from({ length: hostCount }, (_, host) => `10.92.${at}.${host + 1}`);
    ip(`link set wide${at} netns ${id}`);
    for (const host of hosts) ip(`address add ${host}/16 dev wide${at}`, entry);
    ip(`link set wide${at} txqueuelen 10000 up`, entry);
    regions.push({ hosts, entry });
  }
  const state = { cuts: [], roundTripsMs };
  const change = (part) => router.stdin.write(`${JSON.stringify(Object.assign(state, part))}\n`);
  return {
    regions,
    cut: (cuts) => change({ cuts }),
    setRoundTrips: (table) => change({ roundTripsMs: table }),
  };
}
