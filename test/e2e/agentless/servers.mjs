// The servers of the tests of services without a local agent, and the frame of such a test.
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { AgentProcess, eventually, leaderOf } from '../../support/processes/agent-process.mjs';
import { ip, isInOwnNetwork } from '../../support/processes/separate-network.mjs';
import { CALLERS } from './fleet.mjs';

export function log(text) {
  console.log(`${(performance.now() / 1000).toFixed(1).padStart(6)} s  ${text}`);
}

/** Runs a test in a network of its own, and ends the process. `test` gets a directory. */
export async function runTest(name, test) {
  if (!isInOwnNetwork()) return;
  ip('link set lo up');
  const directory = mkdtempSync(join(tmpdir(), `konsul-${name}-`));
  try {
    await test(directory);
    // Registered last, this runs after the handler that kills the processes.
    process.once('exit', () => rmSync(directory, { recursive: true, maxRetries: 5 }));
    log(`OK: ${name}`);
    process.exit(0);
  } catch (error) {
    console.log(`DOES NOT HOLD: ${error.stack}\nlogs are in ${directory}`);
    process.exit(1);
  }
}

/** The servers `server-N` of one datacenter, which find each other. `config` has further settings. */
export function serversOf(directory, numbers, config = {}) {
  const hosts = numbers.map((number) => `127.0.9.${number}`);
  const common = {
    server: true,
    bootstrap_expect: numbers.length,
    agentless: CALLERS,
    retry_join: hosts,
    retry_interval: '1s',
    ...config,
  };
  return hosts.map(
    (host, at) =>
      new AgentProcess({ name: `server-${numbers[at]}`, host, directory, config: common }),
  );
}

/** Waits until exactly these servers vote, and all are healthy. */
export function untilHealthy(servers) {
  return eventually('all servers are healthy voters', async () => {
    for (const server of servers) await server.get('/v1/status/ready');
    const { Healthy, Voters } = await servers[0].get('/v1/operator/autopilot/state');
    assert.deepEqual([Healthy, Voters.length], [true, servers.length]);
  });
}

/** Hands the leadership to a server. */
export async function lead(server) {
  await eventually(`${server.name} leads`, async () => {
    if ((await leaderOf(server)).startsWith(`${server.host}:`)) return;
    const { Servers } = await server.get('/v1/operator/raft/configuration');
    const { ID } = Servers.find(({ Node }) => Node === server.name);
    await server.post(`/v1/operator/raft/transfer-leader?id=${ID}`);
    assert.fail('another server led');
  });
}

/** Takes a lock through a server, with a session that depends on its TTL alone. */
export async function takeLock(server, key) {
  const { ID } = JSON.parse(await server.put('/v1/session/create', { TTL: '10m' }));
  assert.equal(JSON.parse(await server.put(`/v1/kv/${key}?acquire=${ID}`, '')), true);
  return { isHeld: async (reader) => (await reader.get(`/v1/kv/${key}`))[0].Session === ID };
}
