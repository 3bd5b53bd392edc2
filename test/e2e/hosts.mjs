// Runs the agent, konsul-serf and a cluster on machines with unusual addresses, each in a network
// namespace:
//   npm run e2e -- hosts
// Ends with 1 when a check fails.
import assert from 'node:assert/strict';
import { execFile, spawn, spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { isIPv6 } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { emptyNetwork, ip, isInOwnNetwork } from '../support/processes/separate-network.mjs';

const pathOf = (relative) => fileURLToPath(new URL(relative, import.meta.url));
const KONSUL = pathOf('../../packages/agent/bin/konsul.cjs');
const SERF = pathOf('../../packages/serf/bin/konsul-serf.mjs');
const CLUSTER = pathOf('hosts/cluster-program.mjs');
const QUERY = pathOf('hosts/query-program.mjs');
const LIMIT_MS = 60_000;

/**
 * `own` is the address that every program must choose, and `peer` that of this process on the same
 * link. `second` is on that link too, `idle` on a bridge without a carrier, and `late` comes after the start.
 */
const HOSTS = {
  'an idle bridge': { own: '192.168.1.1', peer: '192.168.1.9', idle: '172.17.0.1' },
  'a second address': { own: '10.90.2.1', peer: '10.90.2.9', second: '198.51.100.1' },
  'an address that comes late': { own: '10.90.3.1', peer: '10.90.3.9', late: '10.90.3.2' },
  'IPv6 only': { own: 'fd00:90::1', peer: 'fd00:90::9', late: 'fd00:90::2' },
  'loopback only': { own: '127.0.0.1' },
};

const withPrefix = (address) => (isIPv6(address) ? `${address}/64 nodad` : `${address}/24`);

async function until(what, condition) {
  const endMs = Date.now() + LIMIT_MS;
  while (!(await condition())) {
    assert.ok(Date.now() < endMs, `timeout: ${what()}`);
    await delay(100);
  }
}

/** Makes a machine. @returns the command prefix that runs a program on it. */
async function createHost({ own, peer, second, idle }, link) {
  const { id, entry } = await emptyNetwork();
  if (idle) {
    // It is the first interface, so a careless choice would take it.
    ip('link add docker0 type bridge', entry);
    ip('link add port master docker0 type veth peer name container', entry);
    ip(`address add ${idle}/16 dev docker0`, entry);
    ip('link set docker0 up', entry);
  }
  if (peer === undefined) return entry;
  ip(`link add ${link} type veth peer name wire netns ${id}`);
  ip(`address add ${withPrefix(peer)} dev ${link}`);
  for (const address of second ? [own, second] : [own])
    ip(`address add ${withPrefix(address)} dev wire`, entry);
  ip(`link set ${link} up`);
  ip('link set wire up', entry);
  for (const address of [second, idle].filter(Boolean)) ip(`route add ${address} via ${own}`);
  const stateOf = (name) => `${spawnSync(entry[0], [entry[1], 'ip', 'link', 'show', name]).stdout}`;
  await until(
    () => stateOf('wire'),
    () =>
      stateOf('wire').includes('state UP') &&
      (!idle || /NO-CARRIER.*state DOWN/.test(stateOf('docker0'))),
  );
  return entry;
}

/** Runs a program to its end. @returns its output. */
async function run(entry, words) {
  const [command, ...rest] = [...entry, process.execPath, ...words];
  return (await promisify(execFile)(command, rest, { timeout: LIMIT_MS })).stdout.trim();
}

/** Runs `work` while a program runs, from the time when it has printed `ready`. */
async function whileRunning(entry, { words, ready }, work) {
  const [command, ...rest] = [...entry, process.execPath, ...words];
  const child = spawn(command, rest, { stdio: ['ignore', 'pipe', 'pipe'] });
  const closed = once(child, 'close');
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (output += text));
  try {
    await until(
      () => output,
      () => {
        assert.equal(child.exitCode, null, output);
        return ready.test(output);
      },
    );
    await work(output);
  } finally {
    child.kill('SIGKILL');
    await closed;
  }
}

async function checkAgent({ own, peer, second, idle, late }, entry, directory) {
  const words = [
    ...[KONSUL, 'agent', '-server', '-bootstrap-expect=1', '-node=host', `-data-dir=${directory}`],
    '-client=0.0.0.0',
    peer ? '-insecure' : '-bind={{ GetInterfaceIP "lo" }}',
    ...(idle ? ['-hcl', 'addresses { http = "{{ GetInterfaceIP `docker0` }}" }'] : []),
  ];
  const ask = async (servers, from = peer ? [] : entry) =>
    JSON.parse(await run(from, [QUERY, isIPv6(own) ? 'AAAA' : 'A', ...servers]));
  await whileRunning(entry, { words, ready: /leader/i }, async () => {
    const untilAnswered = (server) =>
      until(
        () => `DNS at ${server} does not answer with ${own}`,
        async () => (await ask([server]))[0] === own,
      );
    await untilAnswered(own);
    if (idle) assert.equal((await fetch(`http://${idle}:8500/v1/status/leader`)).status, 200);
    if (late) {
      ip(`address add ${withPrefix(late)} dev wire`, entry);
      await untilAnswered(late);
    }
    const servers = [second, idle, own].filter(Boolean);
    assert.deepEqual(
      await ask(servers),
      servers.map(() => own),
      `DNS at ${servers}`,
    );
    assert.deepEqual(await ask(['127.0.0.1', '::1'], entry), [own, own], 'DNS on loopback');
  });
}

async function checkSerf(entry, flags, address) {
  const words = [SERF, 'agent', '-node=host', ...flags];
  await whileRunning(entry, { words, ready: /agent running/i }, async () => {
    const { members } = JSON.parse(await run(entry, [SERF, 'members', '-format=json']));
    assert.equal(members[0].addr, isIPv6(address) ? `[${address}]:7946` : `${address}:7946`);
  });
}

async function checkCluster({ own, peer }, entry) {
  const words = [CLUSTER, randomBytes(32).toString('hex')];
  const other = { words: peer ? [...words, own, peer] : words, ready: /^/ };
  const member = { words: peer ? [...words, peer] : words, ready: /joined at \S+\.\n/ };
  await whileRunning(peer ? [] : entry, other, () =>
    whileRunning(entry, member, (output) => assert.ok(output.includes(`at ${own}.\n`), output)),
  );
}

async function checkHost(host, link, directory) {
  const { own, idle } = host;
  const entry = await createHost(host, link);
  await checkCluster(host, entry);
  await checkSerf(entry, [], own);
  if (idle) await checkSerf(entry, ['-iface=docker0'], idle);
  await checkAgent(host, entry, join(directory, link));
}

if (isInOwnNetwork()) {
  ip('link set lo up');
  const directory = mkdtempSync(join(tmpdir(), 'konsul-hosts-'));
  const checks = Object.entries(HOSTS).map(([name, host], at) =>
    checkHost(host, `host${at}`, directory).then(
      () => console.log(`ok      ${name}`),
      (error) => {
        console.log(`FAILED  ${name}: ${error.message}`);
        process.exitCode = 1;
      },
    ),
  );
  await Promise.all(checks);
  rmSync(directory, { recursive: true });
  process.exit();
}
