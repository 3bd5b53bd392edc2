// Cuts a datacenter off from its primary, and meanwhile kills its servers twice:
//   npm run e2e -- cut-off [--seconds 60]
// Ends with 1 when a check fails.
import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { AgentProcess, eventually, leaderOf } from '../support/processes/agent-process.mjs';
import { isInOwnNetwork, WideLink } from '../support/processes/separate-network.mjs';

const FAR_HOSTS = [11, 12, 13, 14];
const KEYS = 600;
const FEDERATION = '/v1/operator/federation';
/** The time within which a cut-off datacenter must refuse a global write. */
const REFUSAL_MS_MAX = 10_000;
const SYNC_MS_MAX = 30_000;

const startedAtMs = performance.now();
const log = (line) => {
  console.log(`${((performance.now() - startedAtMs) / 1000).toFixed(0).padStart(4)} s  ${line}`);
};

class Datacenters {
  constructor(directory, link) {
    const config = { retry_interval: '1s', retry_interval_wan: '1s', tombstone_ttl: '10s' };
    const server = (datacenter, count) => [
      '-server',
      `-bootstrap-expect=${count}`,
      `-datacenter=${datacenter}`,
    ];
    const primary = { name: 'primary', host: '10.90.0.1', flags: server('dc1', 1) };
    this.primary = new AgentProcess({ directory, config, ...primary });
    const hosts = FAR_HOSTS.map((at) => `10.90.0.${at}`);
    const far = { retry_join: hosts.slice(0, 3) };
    const farAgents = FAR_HOSTS.map((at, index) => {
      const isServer = index < 3;
      return new AgentProcess({
        directory,
        name: isServer ? `far-${index + 1}` : 'far-client',
        host: `10.90.0.${at}`,
        clientHost: `10.91.0.${at}`,
        entry: link.farEntry,
        flags: isServer ? server('dc2', 3) : ['-datacenter=dc2'],
        config: { ...config, ...far, ...(isServer ? { retry_join_wan: ['10.90.0.1'] } : {}) },
      });
    });
    this.servers = farAgents.slice(0, 3);
    [, , , this.client] = farAgents;
    this.agents = [this.primary, ...farAgents];
  }

  async start() {
    await Promise.all(this.agents.map((agent) => agent.start()));
    await Promise.all(this.agents.map(leaderOf));
    await eventually('the datacenters know each other', async () => {
      assert.equal((await this.client.get('/v1/catalog/datacenters')).length, 2);
    });
  }

  async globalKeys(agent) {
    const pairs = await agent.get('/v1/kv/global/?recurse');
    return new Map(pairs.map(({ Key, Value }) => [Key, Value]));
  }

  /** Waits until dc2 reports that it is up to date, and has the same global keys as dc1. */
  async getsInSync(limitMs) {
    await eventually(
      'dc2 is level',
      async () => {
        assert.equal((await this.client.get(FEDERATION)).State, 'level');
        assert.deepEqual(await this.globalKeys(this.client), await this.globalKeys(this.primary));
      },
      limitMs,
    );
  }
}

/**
 * Checks everything that a datacenter can answer without the primary. Each round writes data that
 * the next round must still find.
 */
async function servesItself({ client, servers }, round) {
  for (const agent of [client, ...servers]) {
    const id = `${agent.name}-${round}`;
    await agent.put(`/v1/kv/own/${id}`, 'kept');
    assert.equal((await agent.http(`/v1/kv/own/${id}?raw`)).text, 'kept');
    assert.equal((await agent.http('/v1/kv/global/0?raw')).text, 'first 0');
    const Check = { TTL: '24h', Status: 'passing' };
    await agent.put('/v1/agent/service/register', { Name: 'web', ID: id, Check });
    const healthy = await agent.get('/v1/health/service/web?passing');
    assert(healthy.some(({ Service }) => Service.ID === id));
  }
  const own = await client.get('/v1/kv/own/?keys');
  assert.equal(own.length, 4 * (round + 1));
}

async function refusesGlobalWrites(agent) {
  const askedAtMs = performance.now();
  const { status, text } = await agent.http('/v1/kv/global/0', { method: 'PUT', body: 'lost' });
  const tookMs = performance.now() - askedAtMs;
  assert(status >= 500, `a global write was answered by ${status} ${text}`);
  assert(tookMs < REFUSAL_MS_MAX, `a global write was refused after ${Math.round(tookMs)} ms`);
  log(`a global write is refused after ${Math.round(tookMs)} ms: ${text.trim()}`);
}

/** Updates, deletes and creates global keys at the primary while dc2 cannot reach it. */
async function changeAtPrimary({ primary }, round) {
  const from = 1 + round * 200;
  for (let at = from; at < from + 100; at += 1)
    await primary.put(`/v1/kv/global/${at}`, `new ${at}`);
  for (let at = from + 100; at < from + 150; at += 1) {
    await primary.http(`/v1/kv/global/${at}`, { method: 'DELETE' });
  }
  await primary.put(`/v1/kv/global/short/${round}`, 'written and deleted');
  await primary.http('/v1/kv/global/short/?recurse', { method: 'DELETE' });
  await primary.put(`/v1/kv/global/later/${round}`, 'written meanwhile');
}

async function run(directory, cutMs) {
  const link = await WideLink.create(FAR_HOSTS.length);
  const datacenters = new Datacenters(directory, link);
  const { primary, client, servers } = datacenters;
  await datacenters.start();
  for (let at = 0; at < KEYS; at += 1) await primary.put(`/v1/kv/global/${at}`, `first ${at}`);
  await primary.put(`${FEDERATION}/found`);
  await client.put(`${FEDERATION}/join?name=dc1`);
  await datacenters.getsInSync();
  log(`dc2 is level with ${KEYS} global keys`);

  link.cut();
  const cutAtMs = performance.now();
  log('the link is cut');
  await servesItself(datacenters, 0);
  await refusesGlobalWrites(client);
  for (const round of [1, 2]) {
    await changeAtPrimary(datacenters, round - 1);
    await Promise.all(servers.map((server) => server.stop('SIGKILL')));
    await Promise.all(servers.map((server) => server.start()));
    await eventually('dc2 serves itself', () => servesItself(datacenters, round));
    log(`all servers of dc2 were killed and started, and serve everything of their own (${round})`);
  }
  await refusesGlobalWrites(client);
  await delay(Math.max(0, cutMs - (performance.now() - cutAtMs)));
  link.mend();
  const mendedAtMs = performance.now();
  log('the link is back');
  await datacenters.getsInSync(SYNC_MS_MAX);
  log(`dc2 is level ${((performance.now() - mendedAtMs) / 1000).toFixed(1)} s later`);
  assert.equal((await client.get(FEDERATION)).SetAside, 0);
  await client.put('/v1/kv/global/0', 'from dc2');
  assert.equal((await primary.http('/v1/kv/global/0?raw')).text, 'from dc2');
  for (const { name, hasFailed } of datacenters.agents)
    assert(!hasFailed, `${name} ended by itself`);
  // A running agent would write into the directory while it is removed.
  await Promise.all(datacenters.agents.map((agent) => agent.stop('SIGKILL')));
}

if (isInOwnNetwork()) {
  const options = {
    seconds: { type: 'string', default: '60' },
    'in-own-network': { type: 'boolean' },
  };
  const { values } = parseArgs({ options });
  const directory = await mkdtemp(join(tmpdir(), 'konsul-cut-off-'));
  try {
    await run(directory, Number(values.seconds) * 1_000);
    log('nothing was lost, and nothing waited for the primary');
    await rm(directory, { recursive: true });
    process.exit(0);
  } catch (error) {
    console.log(`DOES NOT HOLD: ${error.message}\nlogs are in ${directory}`);
    process.exit(1);
  }
}
