import type * as api from '@konsul/client/api';
import { expect, test } from 'vitest';
import { AddedMachine } from '../support/added-machine.js';
import { inFederation, type Scenario } from './simulated-calls.js';

const ALONE = { datacenters: ['dc1'], clientCount: 0 };
const SERVER = 'server = true retry_join = ["10.1.0.1"]';
const OPEN = `${SERVER} acl { enabled = false }`;
const CONDITION = 'condition=server-without-acl';

async function raftNodes({ dc1 }: Scenario): Promise<readonly string[]> {
  const { Servers } = await dc1.ok<api.RaftConfiguration>('GET operator/raft/configuration');
  return Servers.map(({ Node }) => Node);
}

async function started(scenario: Scenario, hcl: string, machine?: AddedMachine) {
  const added = machine ?? new AddedMachine(scenario.federation, '10.1.2.1');
  await added.start('added', hcl);
  await scenario.federation.sleep(20_000);
  return added;
}

test.each(['', 'read_replica = true'])(
  'a leader that denies by default keeps out a new server without access control, which says why: %s',
  (more) =>
    inFederation(ALONE, async (scenario) => {
      await scenario.dc1.ok('PUT kv/secret', 'hidden');
      const added = await started(scenario, `${OPEN} ${more}`);
      expect(await raftNodes(scenario)).not.toContain('added');
      for (const query of ['raw', 'raw&stale']) {
        const { text } = await added.request('GET', `/v1/kv/secret?${query}`, { token: '' });
        expect(text).toMatch(/^No cluster leader: .* has no access control, unlike dc1-server1/);
      }
      expect(added.log).toContain(CONDITION);
      const explained = await added.request('GET', '/v1/internal/explain/');
      expect(explained.text).toContain('server-without-acl');

      await started(scenario, `${SERVER} ${more}`, added);
      expect(await raftNodes(scenario)).toContain('added');
      expect((await added.request('GET', '/v1/kv/secret?raw')).text).toBe('hidden');
    }),
);

test('a leader that allows by default admits it, so that access control can be turned off', () =>
  inFederation({ ...ALONE, config: () => 'acl { default_policy = "allow" }' }, async (scenario) => {
    const added = await started(scenario, OPEN);
    expect(await raftNodes(scenario)).toContain('added');
    expect(added.log).not.toContain(CONDITION);
  }));

test('a server that is in Raft stays without access control, also at a new port', () =>
  inFederation({ ...ALONE, serverCount: 3 }, async (scenario) => {
    await scenario.dc1.ok('PUT kv/kept', 'yes');
    const added = await started(scenario, SERVER);
    await started(scenario, `${OPEN} ports { server = 9300 }`, added);
    expect((await scenario.dc1.ask('GET status/peers')).text).toContain(`${added.address}:9300`);
    expect((await added.request('GET', '/v1/kv/kept?raw')).text).toBe('yes');
    expect(added.log).not.toContain(CONDITION);
  }));

test('new servers bootstrap a cluster only once they agree on access control', () =>
  inFederation(ALONE, async ({ federation }) => {
    const founder = 'server = true datacenter = "new" bootstrap_expect = 2 primary_datacenter = ""';
    const own = `${founder} retry_join = ["10.1.2.1", "10.1.2.2"]`;
    const first = new AddedMachine(federation, '10.1.2.1');
    const second = new AddedMachine(federation, '10.1.2.2');
    const leader = async (): Promise<string> => {
      await federation.sleep(20_000);
      return (await first.request('GET', '/v1/status/leader')).json<string>();
    };
    await first.start('first', own);
    await second.start('second', `${own} acl { enabled = false }`);
    expect(await leader()).toBe('');
    for (const { log } of [first, second])
      expect(log).toContain('first has access control, but second has none');
    await second.start('second', own);
    expect(await leader()).toMatch(/^10\.1\.2\./);
  }));
