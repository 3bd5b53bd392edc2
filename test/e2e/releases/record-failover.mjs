// Records a federation with the features of log format 4: an elected primary, a witness, regions,
// global locks, an import from Consul and the zones of autopilot. From format 9 on, it has mirrors,
// and from format 10 on also adopted folders and services without a local agent.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import {
  AgentProcess,
  eventually,
  leaderOf,
  ownCheckout,
} from '../../support/processes/agent-process.mjs';
import { logFormatOf } from '../../support/processes/build-release.mjs';
import { pathsOfAccess, writeAccess } from './access-filling.mjs';
import { reachSnapshot, SNAPSHOT_AFTER } from './record-agents.mjs';
import { getInSync, recordServers, runCommand, TOKEN } from './record-federation.mjs';

const FEDERATION = '/v1/operator/federation';
const HOSTS = { dc1: '127.0.8.31', dc2: '127.0.8.32', dc3: '127.0.8.33' };

function serverOf(datacenter, directory, format) {
  const tokens = { initial_management: TOKEN, agent: TOKEN, replication: TOKEN };
  const agentless = { callers: ['127.0.0.1/32'], check_targets: ['10.1.0.0/16'] };
  return new AgentProcess({
    name: `${datacenter}-server`,
    host: HOSTS[datacenter],
    token: TOKEN,
    directory,
    flags: ['-server', '-bootstrap-expect=1', `-datacenter=${datacenter}`],
    config: {
      acl: { enabled: true, default_policy: 'deny', tokens },
      global_data: datacenter === 'dc3' ? { witness: true } : { automatic_failover: true },
      node_meta: { zone: 'a' },
      raft_snapshot_threshold: SNAPSHOT_AFTER,
      raft_trailing_logs: 10,
      retry_join_wan: Object.values(HOSTS),
      retry_interval_wan: '1s',
      ...(format >= 10 ? { agentless } : {}),
    },
  });
}

async function federate({ dc1, dc2, dc3 }) {
  await eventually('dc1 founds', () => dc1.put(`${FEDERATION}/found`));
  for (const server of [dc2, dc3]) {
    await eventually(`${server.name} joins`, () => server.put(`${FEDERATION}/join?name=dc1`));
  }
  await eventually('all three vote', async () => {
    assert.match((await dc1.http(FEDERATION)).text, /"FailureTolerance":1/);
  });
}

async function write(round, primary, secondary) {
  await secondary.put(`/v1/kv/global/${round}/durable?durable&cas=0`, 'held by a majority');
  await writeAccess(primary, round);
  const { AccessorID } = JSON.parse(await primary.put('/v1/acl/token', {}));
  await secondary.http(`/v1/acl/token/${AccessorID}`, { method: 'DELETE' });
  const region = { Kind: 'region', Name: round, Datacenters: ['dc1', 'dc2', 'eu-*'] };
  const kept = { KeyPrefixes: [`${round}/customers/`], Services: [`${round}-*`] };
  await eventually('the region holds', () => primary.put('/v1/config', { ...region, ...kept }));
  await primary.put(`/v1/kv/${round}/customers/1`, 'stays inside');
  await primary.put('/v1/operator/autopilot/configuration', {
    RedundancyZoneTag: 'zone',
    UpgradeVersionTag: round,
  });
  const { ID } = JSON.parse(await primary.put('/v1/session/create', { NodeChecks: [] }));
  // A new primary grants no lock for a minute.
  await eventually('a global lock is granted', async () => {
    assert.match(await primary.put(`/v1/kv/global/${round}/lock?acquire=${ID}`, 'held'), /true/);
  });
}

/** Makes `holder` copy a folder of dc1, in which one key is deleted later. */
async function mirror(round, dc1, holder) {
  const [Prefix, To] = [`out-${round}/`, `copy-${round}/`];
  for (const key of ['kept', 'deleted']) await dc1.put(`/v1/kv/${Prefix}${key}`, key);
  const body = JSON.stringify({ From: 'dc1', Prefix, To, Token: TOKEN });
  assert.equal((await holder.http('/v1/mirror', { method: 'POST', body })).status, 200);
  await eventually('the keys are copied', () => holder.get(`/v1/kv/${To}deleted`));
  await dc1.http(`/v1/kv/${Prefix}deleted`, { method: 'DELETE' });
  await eventually('the deletion is copied', async () => {
    assert.equal((await holder.http(`/v1/kv/${To}deleted`)).status, 404);
  });
}

/** Makes `holder` adopt two folders: one equals its source, and one waits for an operator. */
async function adopt(round, dc1, holder) {
  for (const [folder, value] of Object.entries({ equal: 'same', differs: 'newer' })) {
    const Prefix = `${folder}-${round}/`;
    await dc1.put(`/v1/kv/${Prefix}key`, 'same');
    await holder.put(`/v1/kv/${Prefix}key`, value);
    const body = JSON.stringify({ From: 'dc1', Prefix, To: Prefix, Token: TOKEN, Adopt: true });
    assert.equal((await holder.http('/v1/mirror', { method: 'POST', body })).status, 200);
  }
  await dc1.put(`/v1/kv/equal-${round}/later`, 'copied');
  await eventually('the adopted folder follows', () => holder.get(`/v1/kv/equal-${round}/later`));
}

/** Registers instances without an agent: with a heartbeat, with a probe, and one that leaves. */
async function registerInstances(round, server) {
  const checks = {
    beating: { TTL: '24h' },
    probed: { TCP: '10.1.0.20:80', Interval: '10s', Status: 'passing' },
    gone: { TTL: '24h' },
  };
  for (const [at, [kind, Check]] of Object.entries(checks).entries()) {
    const Name = `${kind}-${round}`;
    const place = { Address: '10.1.0.20', Port: (round === 'before' ? 80 : 90) + at };
    await server.put('/v1/agent/service/register', { Name, ...place, Tags: ['größte'], Check });
  }
  await server.put(`/v1/agent/check/warn/service:beating-${round}?note=tired`);
  await server.put(`/v1/agent/service/deregister/gone-${round}`);
  await eventually('the probe has failed', async () => {
    const [{ Status }] = await server.get(`/v1/health/checks/probed-${round}`);
    assert.equal(Status, 'critical');
  });
}

/** Uses the features that came after log format 8, as far as the release has them. */
async function writeNewer(round, format, { dc1, dc2 }) {
  if (format >= 9) await mirror(round, dc1, dc2);
  if (format < 10) return;
  await adopt(round, dc1, dc2);
  await registerInstances(round, dc2);
}

export async function recordFailover({ checkout, name, directory }) {
  const format = logFormatOf(checkout);
  const [dc1, dc2, dc3] = Object.keys(HOSTS).map((each) => serverOf(each, directory, format));
  const servers = { dc1, dc2, dc3 };
  const importAt = (server, version) => {
    const file = join(ownCheckout, `packages/agent/test/fixtures/consul-${version}.snap`);
    return runCommand(checkout, server, ['snapshot', 'import'], ['-yes', file]);
  };
  await Promise.all(Object.values(servers).map((server) => server.start(checkout)));
  await Promise.all(Object.values(servers).map(leaderOf));
  await federate(servers);
  await importAt(dc1, '1.16.1');
  await write('before', dc1, dc2);
  await writeNewer('before', format, servers);
  await Promise.all(Object.values(servers).map(reachSnapshot));
  // The following data is only in the logs, not in the snapshots.
  await dc1.stop('SIGKILL');
  await eventually('dc2 is elected', () => dc2.put('/v1/kv/global/elected?durable', 'dc2'));
  await dc1.start(checkout);
  await getInSync(dc2, dc1);
  await importAt(dc2, '1.7.3');
  await write('after', dc2, dc1);
  await writeNewer('after', format, servers);
  for (const secondary of [dc1, dc3]) await getInSync(dc2, secondary);
  await recordServers(servers, {
    checkout,
    directory,
    folder: `agent/test/fixtures/${name}/failover`,
    pathsOf: async (server) => [...(await pathsOfAccess(server)), '/v1/config/region'],
  });
}
