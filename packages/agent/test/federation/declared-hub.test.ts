// Area blocks at real agents, with the files of `secure init`.
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { eventually } from '../../../../test/support/eventually.js';
import { FakeHost } from '../../src/cli/testing/fake-host.js';
import {
  type AgentSpec,
  start,
  stopAgentsAfterEach,
  type TestAgent,
  temporaryDirectory,
} from './agents.js';
import { Caller } from './global-pair.js';
import { konsul } from './tenant-hub.js';

stopAgentsAfterEach();

const HUB = 'area { peer_datacenter = "east", relay_to = ["*"] }';
const ENTRIES =
  'config_entries { bootstrap = [{ kind = "proxy-defaults", name = "global", config { protocol = "http" } }] }';
const WAITS = 'run "konsul datacenter federate -primary=hub"';
const POLICY = { Name: 'web', Rules: 'service "web" { policy = "write" }' };

/** An operator's directory of security files. */
function createOperator() {
  const host = Object.assign(new FakeHost(), { wallMs: () => Date.now() });
  const install = async (name: string, changes: object = {}) => {
    const file = { ...JSON.parse(String(host.files[`konsul-${name}.json`])), ...changes };
    const path = join(await temporaryDirectory(), 'security.json');
    await writeFile(path, JSON.stringify(file), { mode: 0o600 });
    return { file, settings: `security_file = "${path}"\nports { https = -1, serf_wan = -1 }` };
  };
  return {
    async secure(line: string): Promise<void> {
      expect(await host.run('secure', ...line.split(' '))).toMatchObject({ code: 0 });
    },
    async enrol({ agent: joins }: Caller): Promise<TestAgent> {
      const { settings } = await install('hub-client');
      const hcl = `${settings}\nservices { name = "web" }`;
      return await start({ datacenter: 'hub', isClient: true, joins, hcl });
    },
    async start(datacenter: string, hcl: string, spec: AgentSpec = {}, changes: object = {}) {
      const { file, settings } = await install(`${datacenter}-server`, changes);
      const server = await start({
        datacenter,
        name: 'server',
        hcl: `${settings}\n${hcl}`,
        ...spec,
      });
      const caller = Object.assign(new Caller(server, file.management_token), {
        konsul: (line: string) => konsul(server, file.management_token, line),
      });
      await eventually(() => caller.ok('GET operator/area'));
      return caller;
    },
  };
}

/** Waits until the servers have made all their own global items. */
async function untilSettled(hub: Caller): Promise<void> {
  await eventually(async () => {
    expect(await hub.ok('GET connect/ca/roots')).toMatchObject({ Roots: [{ Active: true }] });
    await hub.ok('GET config/proxy-defaults/global');
  });
}

test('a secured hub waits on its first day, and again after it has lost its disk', async () => {
  const operator = createOperator();
  await operator.secure('init -datacenter=hub,east -primary=hub -services=web');
  const first = await operator.start('hub', `${HUB}\n${ENTRIES}`);
  const { ports } = first.agent;
  await untilSettled(first);
  const client = await operator.enrol(first);
  await eventually(async () => expect(await first.ok('GET catalog/service/web')).toHaveLength(1));
  await client.stop();
  expect((await first.ask('PUT acl/policy', POLICY)).text).toContain(WAITS);
  expect((await first.konsul('explain')).stdout).toContain(WAITS);
  const spoke = `area { peer_datacenter = "hub", retry_join = ["${first.agent.at('server')}"] }`;
  const eastSpec = { directory: await temporaryDirectory() };
  const east = await operator.start('east', spoke, eastSpec);
  await eventually(() => first.ok('PUT acl/policy', POLICY));
  await eventually(() => east.ok('GET acl/policy/name/web'));
  expect(await east.ok('GET operator/area')).toMatchObject([{ UseTLS: true }]);
  await Promise.all([first.agent.stop(), east.agent.stop()]);

  const spec = { ports, directory: await temporaryDirectory() };
  const emptied = await operator.start('hub', `${HUB}\n${ENTRIES}`, spec);
  await untilSettled(emptied);
  await emptied.agent.stop();
  // The runbook can ask for another management token, so the servers then hold two.
  const management_token = '0b1d4b5c-6a06-4d1e-9c0a-0b2b6e3b8f22';
  const hub = await operator.start('hub', `${HUB}\n${ENTRIES}`, spec, { management_token });
  expect((await hub.ask('PUT kv/global/a', 'x')).text).toContain(WAITS);
  await operator.start('east', spoke, { ...eastSpec, ports: east.agent.ports });
  await eventually(async () =>
    expect((await hub.konsul('explain')).stdout).toContain('global-data-lost'),
  );
  expect((await hub.ask('PUT kv/global/a', 'x')).text).toContain('whose data it has lost');
}, 180_000);

test('a secured datacenter with one token of its own keeps working when it becomes a hub', async () => {
  const operator = createOperator();
  await operator.secure('init -datacenter=hub');
  const spec = { directory: await temporaryDirectory() };
  const alone = await operator.start('hub', '', spec);
  await alone.ok('PUT acl/token', { ServiceIdentities: [{ ServiceName: 'web' }] });
  await alone.agent.stop();
  await operator.secure('federate -primary=hub konsul-hub-server.json');
  const hub = await operator.start('hub', HUB, { ...spec, ports: alone.agent.ports });
  await hub.ok('PUT acl/policy', POLICY);
  expect((await hub.konsul('explain')).stdout).not.toContain('peers-awaited');
});

test('an empty hub links a declared tenant as a tenant, and does not wait for it', async () => {
  const operator = createOperator();
  await operator.secure('init -datacenter=hub -primary=hub');
  const hub = await operator.start('hub', 'area { peer_datacenter = "shop", tenant = true }');
  await eventually(async () =>
    expect(await hub.ok('GET operator/area')).toMatchObject([{ Tenant: true, UseTLS: true }]),
  );
  await hub.ok('PUT acl/policy', POLICY);
  const { stderr } = await hub.konsul('operator area update -peer-datacenter=shop -tenant=false');
  expect(stderr).toContain('change tenant there');
});
