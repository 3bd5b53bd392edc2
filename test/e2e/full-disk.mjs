// Starts client agents on a small disk that is full:
//   npm run e2e -- full-disk [--only restart,first,race] [--rounds N] [--from COMMIT]
// Ends with 1 when an agent does not start, serve or save again, or two agents write one directory.
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { Resolver } from 'node:dns/promises';
import { once } from 'node:events';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { AgentProcess, eventually, leaderOf } from '../support/processes/agent-process.mjs';
import { builtRelease } from '../support/processes/build-release.mjs';
import { ip, isInOwnNetwork } from '../support/processes/separate-network.mjs';
import { shellIn, tokenIn } from './secure-files/guide.mjs';

const options = {
  only: { type: 'string', default: 'restart,first,race' },
  rounds: { type: 'string', default: '4' },
  from: { type: 'string' },
};
const { only, rounds, from } = parseArgs({ options, strict: false }).values;
const REGISTER = '/v1/agent/service/register';
const CONDITION = 'data-directory-full';

/** A tmpfs that only the programs behind `entry` see at `path`. It goes with this process. */
class SmallDisk {
  static async mount(path) {
    fs.mkdirSync(path);
    const script = 'mount -t tmpfs -o size=2m,nr_inodes=200 tmpfs "$0" && echo && exec cat';
    const holder = spawn('unshare', ['--mount', 'sh', '-c', script, path]);
    process.once('exit', () => holder.kill('SIGKILL'));
    await Promise.race([once(holder.stdout, 'data'), once(holder, 'exit')]);
    assert.equal(holder.exitCode, null, 'no tmpfs can be mounted');
    return Object.assign(new SmallDisk(), {
      path,
      entry: ['nsenter', `--mount=/proc/${holder.pid}/ns/mnt`],
      /** The disk as this process reaches it. */
      root: `/proc/${holder.pid}/root${path}`,
    });
  }

  /** Uses up all `blocks` or all `inodes`. */
  fill(kind) {
    fs.mkdirSync(`${this.root}/filler`, { recursive: true });
    const grow = {
      blocks: () => fs.appendFileSync(`${this.root}/filler/large`, Buffer.alloc(4096)),
      inodes: () => fs.mkdtempSync(`${this.root}/filler/`),
    }[kind];
    assert.throws(
      () => {
        for (let count = 0; count < 10_000; count += 1) grow();
      },
      { code: 'ENOSPC' },
    );
  }

  free() {
    fs.rmSync(`${this.root}/filler`, { recursive: true });
  }

  /** All files of the data directory, each with its inode and the time of its last change. */
  files() {
    const words = [`${this.root}/data`, '-type', 'f', '!', '-name', 'agent.lock.*'];
    const lines = execFileSync('find', [...words, '-printf', '%P %i %s %C@\n']);
    return `${lines}`.split('\n').sort();
  }

  /** The ids of the stored services. */
  services() {
    const folder = `${this.root}/data/services`;
    const names = fs.readdirSync(folder).filter((name) => name.endsWith('.json'));
    const texts = names.map((name) => fs.readFileSync(`${folder}/${name}`, 'utf8'));
    return texts.map((text) => /"id":\s*"([^"]+)"/.exec(text)[1]).sort();
  }
}

/** A client agent whose data directory is on a small disk. Its log is elsewhere. */
function clientOn(disk, { name, host, directory, ...more }) {
  fs.mkdirSync(join(directory, host), { recursive: true });
  const agent = new AgentProcess({
    ...{ name, host, directory: join(directory, host), entry: disk.entry, ...more },
    readyPath: '/v1/agent/version',
  });
  agent.dataDirectory = `${disk.path}/data`;
  return agent;
}

async function startServer(directory, host, more = {}) {
  const flags = ['-server', '-bootstrap-expect=1'];
  const server = new AgentProcess({
    name: `server-${host.at(-1)}`,
    host,
    directory,
    flags,
    ...more,
  });
  await server.start();
  await leaderOf(server);
  return server;
}

const logOf = (agent) => fs.readFileSync(agent.logPath, 'utf8');

function isFull(agent) {
  const lines = logOf(agent).split('==> Starting').at(-1).split('\n');
  const last = lines.findLast((line) => line.includes(CONDITION));
  return last !== undefined && !last.includes('a condition has ended');
}

async function registerUnsaved(agent, name) {
  const { status, text } = await agent.http(REGISTER, { method: 'PUT', body: { Name: name } });
  assert.equal(status, 500, text);
  assert.match(text, /in force, but will be lost at a restart: .*ENOSPC/);
}

async function resolves(agent, name) {
  const resolver = new Resolver({ timeout: 1000, tries: 1 });
  resolver.setServers([`${agent.host}:8600`]);
  await eventually(`${name} resolves`, async () =>
    assert.deepEqual(await resolver.resolve4(`${name}.service.consul`), [agent.host]),
  );
}

async function savesAgain(agent, disk, services) {
  disk.free();
  await eventually('the condition ends', () => assert.equal(isFull(agent), false));
  await eventually('all is saved', () => assert.deepEqual(disk.services(), services));
  const { pid } = JSON.parse(fs.readFileSync(`${disk.root}/data/agent.lock`, 'utf8'));
  assert.equal(pid, agent.pid);
}

/** An enrolled client with TLS, tokens and gossip keys, which finds its server only in its snapshot. */
async function restart(directory) {
  const { type } = await shellIn(directory);
  const token = tokenIn(await type('konsul secure init -datacenter=dc1 -services=web'));
  const fileOf = (role) => ({ security_file: join(directory, `konsul-dc1-${role}.json`) });
  const server = await startServer(directory, '127.0.0.1', { token, config: fileOf('server') });
  const disk = await SmallDisk.mount(join(directory, 'secured'));
  const config = {
    ...fileOf('client'),
    pid_file: `${disk.path}/pid`,
    log_file: `${disk.path}/log`,
  };
  const client = clientOn(disk, { name: 'client', host: '127.0.0.2', directory, token, config });

  disk.fill('blocks');
  await assert.rejects(client.start(), /has no space for a new certificate/);
  disk.free();
  await client.start(undefined, { retry_join: [server.host], retry_interval: '1s' });
  const web = { Name: 'web', Check: { CheckID: 'beat', TTL: '10m', Status: 'passing' } };
  await eventually('the client has enrolled', () => client.put(REGISTER, web));
  await resolves(client, 'web');

  const services = ['web'];
  for (const [signal, kind] of [
    ['SIGKILL', 'blocks'],
    ['SIGTERM', 'blocks'],
    ['SIGKILL', 'inodes'],
    ['SIGTERM', 'inodes'],
    // The locks of the stopped agent leave just enough space for the next ones.
    ['SIGTERM', 'blocks before the stop'],
  ]) {
    const isEarly = kind.endsWith('stop');
    if (isEarly) disk.fill('blocks');
    await client.stop(signal);
    if (signal === 'SIGTERM') fs.rmSync(`${disk.root}/log`);
    if (!isEarly) disk.fill(kind);
    const before = disk.files();
    await client.start();
    await resolves(client, 'web');
    if (isEarly) disk.fill('blocks');
    else assert.ok(isFull(client));
    const added = `added-${services.length}`;
    await registerUnsaved(client, added);
    await resolves(client, added);
    if (!isEarly) {
      await client.put('/v1/agent/check/pass/beat');
      assert.deepEqual(disk.files(), before);
    }
    assert.equal((await server.get('/v1/health/service/web?passing')).length, 1);
    services.push(added);
    await savesAgain(client, disk, services.sort());
    console.log(`ok: a secured client starts after ${signal} without ${kind}`);
  }
  await Promise.all([client.stop(), server.stop()]);
}

/** A client with a gossip key, whose data directory does not even exist. */
async function first(directory) {
  const config = { encrypt: Buffer.alloc(32, 1).toString('base64'), datacenter: 'first' };
  const server = await startServer(directory, '127.0.0.3', { config });
  const disk = await SmallDisk.mount(join(directory, 'empty'));
  const own = { ...config, retry_join: [server.host], services: [{ name: 'web', port: 80 }] };
  const client = clientOn(disk, { name: 'new', host: '127.0.0.4', directory, config: own });
  const idOf = async () => (await client.get('/v1/agent/self')).Config.NodeID;
  disk.fill('inodes');
  await client.start();
  await resolves(client, 'web');
  await registerUnsaved(client, 'added');
  const id = await idOf();
  await savesAgain(client, disk, ['added']);
  await client.stop('SIGKILL');
  await client.start(undefined, { encrypt: undefined });
  assert.equal(await idOf(), id);
  await resolves(client, 'added');
  await client.stop();

  disk.fill('blocks');
  const flags = ['-server'];
  const refused = clientOn(disk, { name: 'new', host: '127.0.0.4', directory, config, flags });
  await assert.rejects(refused.start(), /cannot be locked: ENOSPC/);
  await server.stop();
  console.log(
    'ok: a first start keeps its node id and key once there is space; a server is refused',
  );
}

async function race(directory, release) {
  const disk = await SmallDisk.mount(join(directory, 'shared'));
  const agents = ['127.0.0.5', '127.0.0.6'].map((host) =>
    clientOn(disk, { name: 'twin', host, directory }),
  );
  const [one, other] = agents;
  await one.start(release);
  disk.fill('blocks');
  await assert.rejects(other.start(), /is in use: .* is held by process/);
  await one.stop('SIGKILL');

  // Another agent comes, writes and goes while the first one is frozen.
  await one.start();
  one.signal('SIGSTOP');
  disk.free();
  await other.start(release);
  await other.put(REGISTER, { Name: 'visitor' });
  await other.stop();
  const before = disk.files();
  one.signal('SIGCONT');
  await eventually('the outdated agent ends', () => assert.ok(one.hasFailed));
  assert.match(logOf(one), /was changed by another process/);
  assert.equal(await one.stop(), 1);
  assert.deepEqual(disk.files(), before);

  const services = ['visitor'];
  for (let round = 0; round < Number(rounds); round += 1) {
    disk.fill(round % 2 === 0 ? 'blocks' : 'inodes');
    await Promise.all(agents.map((agent) => agent.start()));
    const nameOf = (agent) => `round-${round}-${agent.host.at(-1)}`;
    for (const agent of agents) await registerUnsaved(agent, nameOf(agent));
    // Each write tries to take the lock, so both try at the moment when space returns.
    let isOver = false;
    const writers = agents.map(async (agent) => {
      while (!isOver && agent.isRunning)
        await agent.put(REGISTER, { Name: nameOf(agent) }).catch(() => undefined);
    });
    await fs.promises.rm(`${disk.root}/filler`, { recursive: true });
    await eventually('one agent ends', () => assert.ok(agents.some(({ hasFailed }) => hasFailed)));
    isOver = true;
    await Promise.all(writers);
    const [loser, winner] = one.hasFailed ? agents : [other, one];
    assert.equal(await loser.stop(), 1);
    assert.match(await loser.logTail(), /was locked by another process/);
    await winner.put(REGISTER, { Name: nameOf(winner) });
    services.push(nameOf(winner));
    assert.deepEqual(disk.services(), services.sort());
    await winner.stop(round % 4 < 2 ? 'SIGKILL' : 'SIGTERM');
  }
  console.log(`ok: in ${rounds} races for one directory, one agent wrote and the other ended`);
}

// The build may need the registry, which the own network does not reach.
const release = from === undefined ? undefined : await builtRelease(from, console.log);
if (isInOwnNetwork()) {
  ip('link set lo up');
  const directory = fs.mkdtempSync(join(tmpdir(), 'konsul-full-disk-'));
  const parts = { restart, first, race };
  await Promise.all(only.split(',').map((name) => parts[name](directory, release)));
  fs.rmSync(directory, { recursive: true });
  process.exit();
}
