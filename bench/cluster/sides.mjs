// Starts the three sides of the bench. Each has `processes` that take load, and `cpuS` of all its parts.
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { useOf } from '../../test-support/load/machine.mjs';
import { nodeCommand } from '../../test-support/load/paths.mjs';
import { goModulePeer } from '../harness/go-module.mjs';
import { JsonLinesProcess } from '../harness/json-lines-process.mjs';
import { report } from '../harness/pairs.mjs';

const IDS = [0, 1, 2];
const isUp = ({ ev }) => ev === 'up';
const stopAll = (processes) => Promise.all(processes.map((one) => one.stop()));

async function cpuOf(processes) {
  const uses = await Promise.all(processes.map((one) => one.ask({ cmd: 'cpu' })));
  return uses.reduce((sum, { cpu }) => sum + cpu, 0);
}

export async function startOurs({ port, profile }, directory) {
  const flags = profile === '' ? [] : ['--cpu-prof', `--cpu-prof-dir=${profile}`];
  const command = nodeCommand('./member.mjs', import.meta.url, flags);
  const start = (id) =>
    new JsonLinesProcess(command, { port, directory: `${directory}/member-${id}` });
  const processes = IDS.map(start);
  const side = {
    processes,
    cpuS: () => cpuOf(processes),
    stop: () => stopAll(processes),
    async roles() {
      const roles = await Promise.all(processes.map((one) => one.ask({ cmd: 'role' })));
      const leaderId = roles.findIndex(({ isLeader }) => isLeader);
      return { leaderId, follower: processes[(leaderId + 1) % IDS.length] };
    },
    async restart(id) {
      await processes[id]?.kill();
      processes[id] = start(id);
      await processes[id]?.find(isUp);
    },
  };
  await Promise.all(processes.map((one) => one.find(isUp)));
  return side;
}

/** Three Node processes and one Redis server without TLS or a disk; undefined without Redis. */
export async function startRedis({ port }) {
  if (spawnSync('redis-server', ['--version']).status !== 0) {
    report('without Redis: redis-server is not on the PATH');
    return undefined;
  }
  const redisPort = port + 70;
  const flags = ['--bind', '127.0.0.1', '--port', `${redisPort}`, '--save', ''];
  const server = spawn('redis-server', flags, { stdio: 'ignore' });
  const ended = once(server, 'close');
  const command = nodeCommand('./redis-client.mjs', import.meta.url);
  const processes = IDS.map(() => new JsonLinesProcess(command, { port: redisPort }));
  await Promise.all(processes.map((one) => one.find(isUp)));
  return {
    processes,
    cpuS: async () => (await cpuOf(processes)) + useOf(server.pid).cpuS,
    async stop() {
      await stopAll(processes);
      server.kill();
      await ended;
    },
  };
}

/** Three members of etcd without TLS, and a Go client of a follower; undefined without Go. */
export async function startEtcd({ port }, directory) {
  const command = goModulePeer('etcd');
  if (command === undefined) return undefined;
  const addressAt = (offset) => `127.0.0.1:${port + offset}`;
  const addrs = IDS.map((id) => addressAt(80 + id));
  const members = IDS.map((id) => {
    const start = { id, addrs, dir: `${directory}/etcd-${id}`, listen: addressAt(90 + id) };
    return new JsonLinesProcess(command, start);
  });
  const leads = ({ ev, is }) => ev === 'leader' && is;
  const leader = await Promise.any(members.map((member) => member.find(leads, 20_000)));
  const client = new JsonLinesProcess(command, { target: addressAt(90 + ((leader.id + 1) % 3)) });
  return {
    // The client's own CPU time is not counted.
    cpuS: () => cpuOf(members),
    roles: async () => ({ follower: client }),
    stop: () => stopAll([client, ...members]),
  };
}
