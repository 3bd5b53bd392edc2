import { randomUUID } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { simulatedCluster, whoAreYou } from '../simulated-cluster.js';
import { addClient } from '../store/simulated-clients.js';
import { operatorOf, runCommand } from './run-command.js';

const COPY = { role: 'copy', directory: undefined, expect: undefined };

/** Runs `serve` on each node. A change of `env` counts at the next start. */
async function servedStore(names, variables = {}) {
  const sim = simulatedCluster({ count: 0, expect: 1, storeOf: () => COPY });
  const env = { CLUSTER_NAME: 'app', PEERS: 'store', CLUSTER_DIRECTORY: '/data', ...variables };
  const runs = {};
  sim.world.dns.set('store', names);
  const add = (name) =>
    sim.world.addNode(name, ({ address, clock, rng, disk, network, lookup }) => {
      runs[name] = runCommand(['serve', '-host', address], env, {
        clock,
        rng,
        disk,
        network,
        lookup,
      });
    });
  const untilReady = (name) =>
    sim.until(() => runs[name]?.output.stderr.includes('the store is ready'));
  async function restart(name) {
    runs[name].interrupt();
    expect((await sim.run(() => runs[name])).code).toBe(0);
    sim.world.crash(name, { type: 'process' });
    runs[name] = undefined;
    sim.world.restart(name);
  }
  for (const name of names) add(name);
  for (const name of names) await untilReady(name);
  const client = await addClient(sim, 'script', { peers: 'store' });
  return { sim, env, runs, client, add, untilReady, restart };
}

test('it starts beside the variables of Kubernetes, and names each other one that it ignores', async () => {
  const { runs } = await servedStore(['s1'], {
    CLUSTER_EXPECT: '1',
    CLUSTER_PORT: 'tcp://10.96.0.7:7950',
    CLUSTER_PORT_7950_TCP_ADDR: '10.96.0.7',
    CLUSTER_SERVICE_HOST: '10.96.0.7',
    CLUSTER_DNS_PORT: 'udp://10.96.0.8:53',
    CLUSTER_DNS_SERVICE_PORT_DNS: '53',
    CLUSTER_SECRET_FILE: '',
    CLUSTER_ZONE: 'a',
    CLUSTER_EMPTY: '',
    CLUSTER_PEERS: 'other',
    CLUSTER_SECRT: 'hidden',
  });
  const { stderr } = runs.s1.output;
  expect(stderr.match(/warn: .*CLUSTER_.*/g)).toEqual([
    'warn: CLUSTER_PEERS is ignored, since PEERS is set',
    'warn: CLUSTER_SECRT is ignored, since this command has no such setting',
  ]);
  expect(stderr).not.toContain('hidden');
});

test('it owns no keys, and holds back neither the codec nor the founding of replicate', async () => {
  const { sim } = await servedStore(['s1'], { CLUSTER_EXPECT: '1' });
  for (const name of ['a', 'b']) {
    sim.options.cluster[name] = { peers: 'store', codec: 'typed' };
    sim.add(name);
  }
  await sim.until(() => ['a', 'b'].every((name) => sim.at(name) && sim.isReady(name)));
  const { cluster, group } = sim.at('a');
  const ask = (_, at) => cluster.callOwner(`key ${at}`, whoAreYou, undefined);
  const owners = await sim.run(() => Promise.all(Array.from({ length: 100 }, ask)));
  expect(new Set(owners)).toEqual(new Set(['a', 'b']));
  const answers = await sim.run(() => cluster.callAll(whoAreYou, undefined));
  expect(answers.map(({ answer }) => answer)).toEqual(['a', 'b']);
  expect(await sim.run(() => group.submit({ add: 'x' }))).toBe(0);

  const heard = [];
  sim
    .at('b')
    .cluster.topic('dates')
    .subscribe((date) => heard.push(date));
  await sim.run(() => cluster.topic('dates').publish(new Date(5)));
  await sim.until(() => heard.length > 0);
  expect(heard).toEqual([new Date(5)]);
  const operator = await operatorOf(sim);
  const { code, stdout } = await sim.run(() => operator.run(['status']));
  expect(code, stdout).toBe(0);
});

test('it recovers with the value from its log', async () => {
  const { sim, env, runs, client, add, untilReady, restart } = await servedStore([
    's1',
    's2',
    's3',
  ]);
  await sim.run(() => client.map('m').set('k', 1));
  await sim.sleep(1_000);
  for (const name of ['s2', 's3']) sim.world.crash(name);
  sim.world.dns.set('store', ['s1']);
  const advised = () => /-recover '(.*?)'/.exec(runs.s1.output.stderr)?.[1];
  await sim.until(advised, 180_000);
  env.CLUSTER_RECOVER = advised();
  await restart('s1');
  for (const name of ['s4', 's5']) add(name);
  await untilReady('s1');
  expect(await sim.run(() => client.map('m').increment('k'))).toBe(2);
});

test.each([
  ['true', true],
  ['0123456789ab-t2-i9', false],
])('it warns of -recover %s only if no group could use it', async (value, isWarned) => {
  const { runs } = await servedStore(['s1'], { CLUSTER_EXPECT: '1', CLUSTER_RECOVER: value });
  expect(runs.s1.output.stderr.includes('recover has no effect')).toBe(isWarned);
});

test('it takes its place, limits and backup from variables, and ends with 1 at a fault', async () => {
  const { sim, env, runs, client, untilReady, restart } = await servedStore(['s1'], {
    CLUSTER_EXPECT: '"1"',
    CLUSTER_ZONE: 'North',
    CLUSTER_JOB_COUNT_MAX: '1',
    CLUSTER_BYTES_MAX: '',
  });
  const add = () => sim.run(() => client.queue('q').add(1));
  await add();
  await expect(add()).rejects.toMatchObject({ code: 'STORE_FULL' });
  const operator = await operatorOf(sim);
  const run = (...argv) =>
    sim.run(() => operator.run(argv, env, { disk: sim.world.disk('s1').session() }));
  expect((await run('status', '-json')).stdout).toContain('north');
  expect((await run('backup', '/backup')).code).toBe(0);
  Object.assign(env, { CLUSTER_DIRECTORY: '/new', CLUSTER_RESTORE_FROM: '/backup' });
  await restart('s1');
  await untilReady('s1');
  expect((await sim.run(() => client.queue('q').status())).waiting).toBe(1);

  sim.world.disk('s1').inject({ operation: 'sync', code: 'EIO' });
  await run('set', 'm', 'k', 'v');
  expect((await sim.run(() => runs.s1)).code).toBe(1);
});

function serveOnLoopback(...flags) {
  const directory = mkdtempSync(join(tmpdir(), 'serve-'));
  const env = {
    CLUSTER_NAME: 'app',
    CLUSTER_SECRET: randomUUID(),
    CLUSTER_DIRECTORY: directory,
    CLUSTER_EXPECT: '3',
  };
  const running = runCommand(['serve', '-host', '127.0.0.1', '-port', '0', ...flags], env);
  onTestFinished(async () => {
    running.interrupt();
    await running;
    rmSync(directory, { recursive: true });
  });
  async function logged(pattern) {
    await expect.poll(() => running.output.stderr, { timeout: 60_000 }).toMatch(pattern);
    return pattern.exec(running.output.stderr);
  }
  return { running, logged };
}

test('the probe is ready only with a founded store, and ends with the command', async () => {
  const [waiting, lone] = [
    serveOnLoopback('-probe', '0'),
    serveOnLoopback('-probe', '0', '-expect', '1'),
  ];
  const portOf = async ({ logged }) => (await logged(/probe listens port=(\d+)/))[1];
  const ask = async (one, path) =>
    (await fetch(`http://127.0.0.1:${await portOf(one)}${path}`)).status;
  await lone.logged(/the store is ready/);
  expect([await ask(waiting, '/ready'), await ask(waiting, '/can-stop')]).toEqual([503, 200]);
  expect([await ask(lone, '/ready?a'), await ask(lone, '/')]).toEqual([200, 404]);
  const taken = await serveOnLoopback('-probe', `127.0.0.1:${await portOf(lone)}`).running;
  expect([taken.code, taken.stderr]).toEqual([2, expect.stringContaining('-probe cannot listen')]);
  lone.running.interrupt();
  expect((await lone.running).code).toBe(0);
  await expect(ask(lone, '/ready')).rejects.toThrow();
}, 90_000);

test('a signal during the start ends it', async () => {
  const { running, logged } = serveOnLoopback('-probe', '0');
  await logged(/probe listens/);
  running.interrupt();
  expect((await running).code).toBe(0);
});

test.each([
  [['-bytes-max', '1GB'], '-bytes-max or CLUSTER_BYTES_MAX must be'],
  [['-expect', '0'], '-expect or CLUSTER_EXPECT must be'],
  [['-probe', '70000'], 'must be PORT or HOST:PORT'],
  [['-probe', 'true'], 'must be PORT or HOST:PORT'],
  [['-port', 'abc'], '-port or CLUSTER_PORT must be'],
  [['-port', '27310', '-probe', '27310'], 'needs its own port'],
  [['data'], 'it takes no arguments'],
])('%j fails with its cause', async (flags, cause) => {
  const { code, stderr } = await serveOnLoopback(...flags).running;
  expect([code, stderr]).toEqual([2, expect.stringContaining(cause)]);
});
