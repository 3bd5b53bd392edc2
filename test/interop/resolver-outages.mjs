// glibc's `getent` resolves names with a search list at a client agent with `dns_config.use_cache`:
// directly, through dnsmasq, and through Unbound. Meanwhile the only server is killed or frozen.
// Consul gets the same input. Needs Debian's `dnsmasq-base` and `unbound`.
//   node test/interop/resolver-outages.mjs
import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { AgentProcess, eventually, startCommand } from '../support/processes/agent-process.mjs';
import { programTest } from './peers/peer-test.mjs';

const SETTLED_MS = 10_000;
const OUTAGE_MS = 25_000;
const LOOKUP_MS_MAX = 200;
const PAUSE_MS = 300;
const PATH = `${process.env.PATH}:/usr/sbin`;

/** The search list makes each short name of a node ask for a service first, which does not exist. */
const SEARCH = 'search service.consul node.consul';
const NAMES = {
  web: '10.9.0.1',
  host1: '10.9.0.1',
  host2: '10.9.0.2',
  host3: '10.9.0.3',
  db: '10.9.0.2',
  'v1.web.service.consul': '10.9.0.1',
  'web.query.consul': '10.9.0.1',
};
/** Only asked during the outages, and at the agent's own datacenter. */
const SPELLINGS = { 'db.service.dc1.consul': '10.9.0.2' };
const ADDRESSES = { '10.9.0.1': 'host1.node.dc1.consul', '192.0.2.7': 'outside.example' };

const OUTAGES = [
  { title: 'killed', signal: 'SIGKILL', quietMs: 0 },
  { title: 'frozen', signal: 'SIGSTOP', quietMs: 0 },
  { title: 'frozen, without a query for 10 s', signal: 'SIGSTOP', quietMs: SETTLED_MS },
];

/** Prints a line for each name that it reads: the output of `getent`, and its time in microseconds. */
const GETENT = `mount --bind "$1" /etc/resolv.conf || exit
  while read -r name; do
    start=\${EPOCHREALTIME/./}
    found=$(getent -s dns "$2" "$name")
    echo $found $((\${EPOCHREALTIME/./} - start))
  done`;

/** Starts a shell with a `resolv.conf` of its own. It ends with its input, and so with this process. */
function startGetent(file, database) {
  const words = ['--mount', 'bash', '--norc', '-c', GETENT, 'getent', file, database];
  const shell = spawn('unshare', words, { env: { PATH }, stdio: ['pipe', 'pipe', 'inherit'] });
  const lines = createInterface({ input: shell.stdout })[Symbol.asyncIterator]();
  return async ([name, expected]) => {
    shell.stdin.write(`${name}\n`);
    const { value, done } = await lines.next();
    assert.ok(!done, `the shell for ${file} has ended`);
    const printed = value.split(' ');
    return { name, isRight: printed.includes(expected), tookMs: Number(printed.at(-1)) / 1000 };
  };
}

/** @returns the ways to ask the agent, each with its names. */
async function startResolvers(network, agent, directory) {
  const start = (name, line) =>
    startCommand(line, join(directory, `${name}.log`), { env: { PATH } });
  const dnsmasq = (last, ...words) =>
    start(`dnsmasq-${last}`, [
      ...['dnsmasq', '--no-daemon', '--conf-file=/dev/null', '--no-resolv', '--no-hosts'],
      ...['--bind-interfaces', `--listen-address=${network}.${last}`, ...words],
    ]);
  dnsmasq(3, '--host-record=outside.example,192.0.2.7', '--bogus-priv');
  dnsmasq(4, `--server=/consul/${agent}`);
  const unbound = `server:
    interface: ${network}.5
    username: ""
    chroot: ""
    pidfile: ""
    directory: "${directory}"
    use-syslog: no
    log-replies: yes
    log-servfail: yes
    module-config: "iterator"
    do-not-query-localhost: no
    local-zone: "." refuse
    local-zone: "consul." transparent
  stub-zone:
    name: "consul"
    stub-addr: ${agent}\n`;
  await writeFile(join(directory, 'unbound.conf'), unbound);
  start('unbound', ['unbound', '-d', '-c', join(directory, 'unbound.conf')]);
  const ways = [
    { title: 'directly', host: agent, database: 'ahosts', names: NAMES, more: SPELLINGS },
    { title: 'dnsmasq', host: `${network}.4`, database: 'ahosts', names: NAMES, more: SPELLINGS },
    { title: 'Unbound', host: `${network}.5`, database: 'ahosts', names: NAMES, more: SPELLINGS },
    { title: 'reverse', host: agent, database: 'hosts', names: ADDRESSES },
  ];
  const open = async (way) => {
    const file = join(directory, `${way.title}.resolv.conf`);
    await writeFile(file, `nameserver ${way.host}\n${SEARCH}\n`);
    return { ...way, getent: startGetent(file, way.database) };
  };
  return await Promise.all(ways.map(open));
}

async function startAgents(network, directory, programLine) {
  const agent = (name, last, config) =>
    new AgentProcess({
      name,
      host: `${network}.${last}`,
      directory,
      programLine,
      config: { disable_update_check: true, ...config },
    });
  const server = agent('server', 1, { server: true, bootstrap_expect: 1 });
  const client = agent('client', 2, {
    retry_join: [server.host],
    retry_interval: '1s',
    ports: { dns: 53 },
    recursors: [`${network}.3`],
    dns_config: { use_cache: true },
  });
  await server.start();
  for (const [at, Service] of ['web', 'db', 'other'].entries()) {
    const node = { Node: `host${at + 1}`, Address: `10.9.0.${at + 1}` };
    const body = { ...node, Service: { Service, Tags: ['v1'], Port: 80 } };
    await eventually('a registration', () => server.put('/v1/catalog/register', body));
  }
  await server.post('/v1/query', { Name: 'web', Service: { Service: 'web' } });
  await client.start();
  return { server, client };
}

/** Looks the names up in turn until the outage ends, and each at least once after it has settled. */
async function keepAsking(way, startedAtMs) {
  const names = Object.entries({ ...way.names, ...way.more });
  const lookups = [];
  for (let lateCount = 0; ; await sleep(PAUSE_MS)) {
    const atMs = performance.now() - startedAtMs;
    if (atMs > OUTAGE_MS && lateCount >= names.length) return lookups;
    const isLate = atMs >= SETTLED_MS;
    if (isLate) lateCount += 1;
    lookups.push({ isLate, ...(await way.getent(names[lookups.length % names.length])) });
  }
}

async function play(side, network, { directory: parent }, programLine) {
  const directory = join(parent, side);
  await mkdir(directory);
  const { server, client } = await startAgents(network, directory, programLine);
  const ways = await startResolvers(network, client.host, directory);
  const rows = [];
  for (const { title: outage, signal, quietMs } of OUTAGES) {
    await eventually(`${side}: the server answers`, () => client.get('/v1/catalog/nodes'));
    // Old answers expire in the resolvers, and the agent's blocking query reaches its server again.
    await sleep(10_000);
    for (const way of ways) {
      for (const name of Object.entries(way.names)) {
        const resolves = async () => assert.ok((await way.getent(name)).isRight);
        await eventually(`${side}: ${name[0]} resolves ${way.title}`, resolves);
      }
    }
    await sleep(2000);
    server.signal(signal);
    const startedAtMs = performance.now();
    // A timer may fire a moment early, and the first lookup would then count as an early one.
    await sleep(quietMs + 10);
    const ask = async (way) => ({ outage, way, lookups: await keepAsking(way, startedAtMs) });
    rows.push(...(await Promise.all(ways.map(ask))));
    if (signal === 'SIGKILL') await server.start();
    else server.signal('SIGCONT');
  }
  await Promise.all([client, server].map((agent) => agent.stop('SIGKILL')));
  return rows;
}

function summary(lookups) {
  const parts = [false, true].map((isLate) => {
    const some = lookups.filter((one) => one.isLate === isLate);
    if (some.length === 0) return '-';
    const longestMs = Math.round(Math.max(...some.map(({ tookMs }) => tookMs)));
    return `${some.filter(({ isRight }) => isRight).length}/${some.length}, ${longestMs} ms`;
  });
  return parts.map((part) => part.padEnd(18)).join('');
}

const absent = ['dnsmasq', 'unbound', 'getent'].filter(
  (name) => spawnSync('sh', ['-c', `command -v ${name}`], { env: { PATH } }).status !== 0,
);
if (absent.length > 0) console.log(`SKIPPED: ${absent.join(' and ')} must be installed`);
else {
  await programTest('resolver-outages', 'consul', async (given) => {
    const [consul, konsul] = await Promise.all([
      play('Consul', '127.0.1', given, ['env', '-i', `HOME=${given.directory}`, given.program]),
      play('Konsul', '127.0.2', given),
    ]);
    console.log(
      'Right answers and the longest lookup, in the first 10 s and later; Consul | Konsul',
    );
    for (const [at, { outage, way, lookups }] of konsul.entries()) {
      const cells = [consul[at].lookups, lookups].map(summary).join('| ');
      console.log(`${outage.padEnd(34)}${way.title.padEnd(10)}${cells.trimEnd()}`);
    }
    const faults = konsul.flatMap(({ outage, way, lookups }) =>
      lookups
        .filter(({ isRight, isLate, tookMs }) => !isRight || (isLate && tookMs >= LOOKUP_MS_MAX))
        .map((lookup) => ({ outage, way: way.title, ...lookup })),
    );
    assert.deepEqual(faults, []);
  });
  // The resolvers end with this process.
  process.exit();
}
