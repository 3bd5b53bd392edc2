import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { eventually } from '../../../../test/support/eventually.js';
import { type AgentProcess, clusterOfThisFile, runKonsul } from './cluster-harness.js';
import { foundFederation, untilInSync } from './federation-steps.js';
import { MeshService, MeshTraffic } from './mesh-service.js';

const FEDERATION = '/v1/operator/federation';
const CONFIGURATION = '/v1/connect/ca/configuration';

const cluster = await clusterOfThisFile();
const { stdout } = await runKonsul(['secure', 'init', '-shared'], {}, cluster.directory);
const token = /CONSUL_HTTP_TOKEN=(\S+)/.exec(stdout)?.[1] ?? '';
const hosts = ['127.0.37.11', '127.0.37.12'] as const;
const serverOf = (name: string, host: string, primary = 'dc1'): AgentProcess =>
  cluster.agent({
    name,
    host,
    token,
    flags: ['-server', '-bootstrap-expect=1', `-datacenter=${name}`],
    config: {
      security_file: join(cluster.directory, 'konsul-server-security.json'),
      primary_datacenter: primary,
      retry_join_wan: hosts.filter((other) => other !== host),
      retry_interval_wan: '1s',
      gossip_wan: { probe_interval: '1s', probe_timeout: '500ms', suspicion_mult: 4 },
    },
  });
let first = serverOf('dc1', hosts[0]);
const second = serverOf('dc2', hosts[1]);

beforeAll(async () => {
  await Promise.all([first.start(), second.launch()]);
  await foundFederation(first);
  await activeRoot(first);
  // The tokens of dc2 come from the primary, so dc2 refuses every request until it has replicated them.
  await untilInSync(second);
});

async function activeRoot(agent: AgentProcess): Promise<string> {
  const { ActiveRootID } = await agent.get<{ ActiveRootID: string }>('/v1/connect/ca/roots');
  return ActiveRootID;
}

const traffic = new MeshTraffic();

/**
 * Adds services with certificates of the active root, and checks that the new and the existing
 * services can all call each other.
 */
async function enter(agents: Readonly<Record<string, AgentProcess>>): Promise<void> {
  const services = Object.entries(agents).map(([name, agent]) => new MeshService(name, agent));
  await Promise.all(services.map((service) => service.start()));
  for (const service of services) traffic.add(service);
  await eventually(() => {
    for (const service of services) expect(traffic.callCountOf(service)).toBeGreaterThan(10);
  });
  expect(traffic.failures).toEqual([]);
}

test('a second datacenter joins a secured one with the same file, and services reach each other', async () => {
  const foreign = { headers: { 'X-Consul-Token': 'anonymous' } };
  expect(await second.http('/v1/kv/a', foreign)).toMatchObject({ status: 403 });
  await eventually(async () => expect(await activeRoot(second)).toBe(await activeRoot(first)));
  await enter({ web: first, db: second });
});

test('a new root certificate breaks no connection between services', async () => {
  const refused = await second.http(`${CONFIGURATION}?rotate`, { method: 'PUT', body: '{}' });
  expect(refused.text).toContain('primary datacenter "dc1": ask there, with -datacenter=dc1');
  const before = await activeRoot(first);
  await second.put(`${CONFIGURATION}?rotate&dc=dc1`, { Config: { PrivateKeyType: 'rsa' } });
  await eventually(async () => expect(await activeRoot(second)).not.toBe(before));
  await enter({ api: first, cache: second });
});

test('a promoted datacenter keeps the root until it is rotated, and services that know only the old one accept the next', async () => {
  const before = await activeRoot(second);
  await first.kill();
  const promote = async (without: string): Promise<void> => {
    const { Epoch } = await second.get<{ Epoch: number }>(FEDERATION);
    await second.http(`${FEDERATION}/promote?epoch=${Epoch}&without=${without}`, { method: 'PUT' });
  };
  await promote('nobody');
  await eventually(async () => {
    const { Role } = await second.get<{ Role: string }>(FEDERATION);
    if (Role !== 'primary') await promote('silent');
    expect(Role).toBe('primary');
  });
  await enter({ early: second });
  expect(await activeRoot(second)).toBe(before);
  await second.put(`${CONFIGURATION}?rotate`, {});
  await eventually(async () => expect(await activeRoot(second)).not.toBe(before));
  await enter({ late: second });
  await traffic.stop();
});

/** Restarts an agent with an empty data directory, perhaps as one with other settings. */
async function startEmptied(agent: AgentProcess, next = agent): Promise<AgentProcess> {
  await agent.kill();
  await rm(agent.dataDirectory, { recursive: true });
  await next.launch();
  return next;
}

test.each([
  [
    'hears of its federation',
    'none',
    /^dc2 calls this datacenter a member .*"datacenter federate -primary=dc2"/,
  ],
  ['bootstraps a federation', 'primary', /^dc2 lists dc1 as a member .*datacenter federate/],
])(
  'a primary that lost its data and first %s joins no other datacenter until an operator names one',
  async (_, Role, hint) => {
    await eventually(() => second.put('/v1/kv/global/motd', 'hello'));
    if (Role === 'primary') await second.kill();
    // Without primary_datacenter it bootstraps only on request, so no timer decides the order.
    first = await startEmptied(first, serverOf('dc1', hosts[0], ''));
    if (Role === 'primary') {
      await foundFederation(first);
      await second.launch();
    }
    await eventually(async () => {
      const LastError = expect.stringMatching(hint);
      expect(await first.get(FEDERATION)).toMatchObject({ Role, LastError });
    });
    const command = ['datacenter', 'federate', '-primary=dc2', '-yes', `-token=${token}`];
    const { exitCode, stderr } = await first.command(...command);
    expect(exitCode, stderr).toBe(0);
    await untilInSync(first);
    expect((await first.http('/v1/kv/global/motd?raw')).text).toBe('hello');
  },
);

test('the check of global data is registered with the token of the agents alone', async () => {
  await eventually(async () => {
    const found = await second.get('/v1/health/service/konsul-global-data');
    expect(found).toMatchObject([{ Node: { Node: 'dc2' } }]);
  });
});

test('a member that lost its data rejoins the datacenter in its file, with its token', async () => {
  const command = ['datacenter', 'switch', '-yes', `-token=${token}`, 'dc1'];
  const { exitCode, stderr } = await second.command(...command);
  expect(exitCode, stderr).toBe(0);
  await untilInSync(second);
  await startEmptied(second);
  await untilInSync(second);
  expect((await second.http('/v1/kv/global/motd?raw')).text).toBe('hello');
});
