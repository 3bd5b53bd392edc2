// Runs a long test of whole agents: npm run e2e -- NAME [ARGUMENTS]
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { prepare } from '../../tools/prepare.mjs';

const root = new URL('../..', import.meta.url);
const VITEST = 'node_modules/vitest/vitest.mjs';

/**
 * Each test's name, roughly its minutes on two cores, and its subject. The test is the program
 * `NAME.mjs` in `test/e2e/` or `test/interop/`, unless the line ends with another program and its arguments.
 *
 * @type {readonly [string, number, string, string[]?][]}
 */
const TESTS = [
  [
    'slow',
    3,
    'the test files of all packages that take much CPU time: properties, routes, released data',
    [VITEST, 'run', '--config', 'test/suite/slow.config.ts'],
  ],
  [
    'simulations',
    15,
    'the slow test files on virtual time: campaigns, faults of the store, promotions, rollouts',
    [VITEST, 'run', '--config', 'test/suite/simulations.config.ts'],
  ],
  [
    'processes',
    6,
    'the slow test files that start processes: clusters, demo, examples, guides',
    [VITEST, 'run', '--config', 'test/suite/processes.config.ts'],
  ],
  [
    'federations',
    3,
    'the other slow test files of whole federations: areas, gateways, tenants, imports',
    [VITEST, 'run', '--config', 'test/suite/federations.config.ts'],
  ],
  ['production', 4, 'every route, command and runbook in a secured federation with much data'],
  ['agentless-runbooks', 2, 'services without an agent through replaced servers and restores'],
  ['authorities', 2, 'certificates of every kind of authority'],
  ['backup-store', 1, 'an automatic backup goes encrypted to a store, and restores new servers'],
  [
    'balancer-outages',
    2,
    'services and Vault behind HAProxy, while servers are cut off and restart',
  ],
  ['catalogue', 4, 'three servers hold 300,000 instances through a deployment, with no election'],
  ['churn', 28, 'a million instances come and go, while the heap of each agent must level off'],
  [
    'cluster',
    15,
    'a service on @konsul/cluster: kills, blue/green, upgrades, wrong addresses, PM2',
  ],
  ['cures', 2, 'the cures of `konsul explain` that need files or processes, with a restart'],
  ['cut-off', 2, 'a datacenter that is cut off from the primary, restarts and catches up'],
  ['demo', 2, '`konsul demo` with each network model'],
  ['election', 6, 'three copies of a service elect a leader, while all are killed and paused'],
  ['envoy', 7, 'real Envoy: the same access as the built-in proxy, changes under load, faults'],
  ['explain', 5, 'whether `konsul explain` names the causes of many faults'],
  ['failover', 8, 'the primary datacenter is killed and cut off, and another is elected'],
  ['global-lock', 5, 'a job in three datacenters has one leader while the primary moves'],
  ['full-disk', 1, 'client agents start on a full disk, and two never write one directory'],
  ['full-heap', 2, 'three servers with small heaps outlive a writer that never stops'],
  ['full-store', 5, 'a store of @konsul/cluster is filled, with small heaps and with small disks'],
  ['fleet', 3, 'three servers under a deployment, a herd and a careless application'],
  ['gateway', 2, 'two datacenters with one open port, while gateways and a leader are killed'],
  ['generated-clients', 2, 'a Go and a Python client that are generated from the OpenAPI document'],
  ['guides', 1, 'the guides to mesh gateways and to access control, with each of their choices'],
  ['hosts', 1, 'the agent, konsul-serf and a cluster on machines with unusual addresses'],
  ['ipv6', 1, 'two members with the default address, on machines that have only IPv6'],
  ['large-values', 3, 'how soon a leader is replaced when values are large'],
  ['long-life', 2, 'a service outlives ten tokens, restarts of its agent and a hanging peer'],
  ['many-tokens', 2, '40,000 tokens with one large policy read from agents with small heaps'],
  ['mixed-hub', 3, 'a hub of the last release with new spokes, and the reverse'],
  ['mixed-federation', 2, 'global writes in a federation of this checkout and the last release'],
  ['mixed-calls', 1, 'client agents and servers of two releases, while a follower lags'],
  ['move-federation', 3, 'three real datacenters of Consul move one by one, with links between'],
  ['move-from-consul', 2, 'a real Consul with Vault on top moves by the guide, and back'],
  ['move-link', 2, 'a link to a real Consul at 80 ms, with 300 services and restarts of watches'],
  ['publish', 4, 'the guides, with packages from a local registry by npm, pnpm and Yarn'],
  ['resolver-outages', 3, 'getent, dnsmasq and Unbound while the server is killed or frozen'],
  ['restore', 2, 'a datacenter that is restored from its snapshot on other servers'],
  ['lost-hub', 3, 'a hub loses its disks, and returns to its federation from a backup'],
  ['names', 6, 'a staging joins production, and a cut-off site restores the primary'],
  ['mirrors', 4, 'a hub mirrors shops on thin links, through a cut, a restart and a rebuilt shop'],
  ['duplicate', 3, 'a restored copy stays out while its original is down'],
  ['restore-global', 2, 'deleted global data comes back, and restores do what their plans say'],
  ['rollout', 2, 'rollouts of bad values, which must reach only the first datacenter'],
  ['roots', 8, 'twenty elections below a supplied root'],
  [
    'rotation',
    4,
    'a federation with a tenant replaces roots, keys and secrets, with one side late',
  ],
  ['frameworks', 2, "the store's guides under Next.js, Vite, nodemon, tsx watch and Jest 29"],
  ['runtimes', 6, 'the packed libraries on Node, Bun, Deno, Jest and esbuild; npm 11 and 12'],
  [
    'secure-federation',
    1,
    'the guide from nothing to a secured federation with failover, as printed',
  ],
  ['machines', 3, 'a machine speaks only for itself, is revoked, and twenty are rebuilt'],
  ['secure-later', 1, 'secured datacenters that have run alone form a federation by the guide'],
  ['secure-move', 3, 'an upgraded federation moves to new security files under writes'],
  ['serving', 3, 'one of three servers is cut off or its disk stalls, and its callers move'],
  [
    'simulated-apps',
    5,
    'Node-RED, NestJS, moleculer and pg with PGlite in the simulator, under faults',
  ],
  [
    'skipped-upgrade',
    2,
    'an upgrade from 0.10 stops at its first server, and a restart of all works',
  ],
  ['slow-leader', 6, 'a leader with a slow link or recurring pauses, also beside the last release'],
  ['slow-machines', 7, 'three servers at the defaults, on slow disks, paused and starved'],
  ['soak', 12, 'thirty members, each in its own process, are killed, stopped and started'],
  ['store-clients', 6, 'copies, a client behind a balancer and killed scripts beside a store'],
  ['store-regions', 8, 'a store in three distant regions loses each of them, and then a link'],
  ['refill', 2, 'a server restarts while it is filled over a thin link'],
  ['store-upgrade', 2, 'a store of the last release is upgraded and rolled back under load'],
  ['topology', 3, 'five datacenters that reach each other through relays, while links fail'],
  ['traffic-upgrade', 1, 'an upgrade while services call each other through proxies'],
  ['upgrade', 5, 'an upgrade and a downgrade of two datacenters, while clients write'],
  ['upgrade-and-back', 3, 'open and secured servers are upgraded, rolled back and upgraded again'],
  ['zones', 3, 'six servers in three zones lose voters and a zone, and newer ones take over'],
];

function describeTests() {
  const width = Math.max(...TESTS.map(([name]) => name.length));
  const lines = TESTS.map(
    ([name, minutes, subject]) => `  ${name.padEnd(width)}  ${minutes} min  ${subject}\n`,
  );
  const more =
    'test/e2e/README.md and test/interop/README.md describe the tests and their arguments.';
  return `Usage: npm run e2e -- NAME [ARGUMENTS]\n\n${lines.join('')}\n${more}\n`;
}

const [, , wanted, ...args] = process.argv;
const test = TESTS.find(([name]) => name === wanted);
if (wanted === undefined || wanted === '--help' || wanted === '-h') {
  process.stdout.write(describeTests());
} else if (test === undefined) {
  process.stderr.write(`There is no end-to-end test "${wanted}".\n\n${describeTests()}`);
  process.exitCode = 1;
} else {
  const folder = existsSync(new URL(`test/e2e/${wanted}.mjs`, root)) ? 'e2e' : 'interop';
  const [program, ...ownArgs] = test[3] ?? [`test/${folder}/${wanted}.mjs`];
  await prepare({ withTools: true });
  const url = new URL(program, root);
  process.chdir(fileURLToPath(root));
  process.argv = [process.execPath, fileURLToPath(url), ...ownArgs, ...args];
  await import(url);
}
