// Commands and names that cross datacenters, at a client agent of a federation with access control.
import type * as api from '@konsul/client/api';
import { expect, test } from 'vitest';
import type { CliResult } from '../../src/cli/testing/fake-host.js';
import { hostAt } from '../support/agent-commands.js';
import { DatacenterCalls, inFederation, type Scenario } from './simulated-calls.js';

function commandsAt(
  { federation }: Scenario,
  agent: string,
): (line: string, token?: string) => Promise<CliResult> {
  return (line, token = federation.token) => {
    const host = hostAt(federation.agent(agent));
    host.env = { KONSUL_HTTP_TOKEN: token };
    return host.run(...line.split(' '));
  };
}

test('every kv command takes --global', () =>
  inFederation({ clientCount: 1 }, async (scenario) => {
    const konsul = commandsAt(scenario, 'dc2');
    const printed = async (line: string): Promise<string> => {
      const { code, stdout, stderr } = await konsul(`kv ${line}`);
      expect([code, stderr], line).toEqual([0, '']);
      return stdout.trim();
    };
    await printed('set --global config/x shared');
    await printed('set config/x own');
    expect(await printed('get --global config/x')).toBe('shared');
    expect(await printed('get --global -recurse config/')).toBe('global/config/x:shared');
    const exported = (await printed('export --global config/')).replace(/\s/g, '');
    await printed('delete --global config/x');
    expect((await konsul('kv get --global config/x')).code).toBe(1);
    expect(await printed(`import --global ${exported}`)).toBe('Imported: global/config/x');
    await printed('import --global [{"key":"config/y","value":""}]');
    await printed('set --datacenter dc1 config/z far');
    await printed('mirror --global -once -from=dc1 config/z');
    expect((await konsul('kv mirror --global -once -from=dc1 /')).stderr).toContain('overlap');
    expect((await konsul('kv delete --global -recurse')).stderr).toContain('Missing PREFIX');
    expect((await printed('get --global -keys config/')).split('\n')).toHaveLength(3);
    await printed('delete --global -recurse config/');
    expect(await printed('get --global -keys config/')).toBe('');
    expect(await printed('get config/x')).toBe('own');
  }));

test('a recursive delete needs a prefix, and / stands for all keys', () =>
  inFederation({ clientCount: 1 }, async (scenario) => {
    const konsul = commandsAt(scenario, 'dc1');
    await konsul('kv set a 1');
    // The second line ends with an empty argument, as from an unset variable.
    for (const line of ['kv delete -recurse', 'kv delete -recurse ']) {
      const stderr = expect.stringContaining('Missing PREFIX argument; "/" stands for all keys');
      expect(await konsul(line)).toMatchObject({ code: 1, stdout: '', stderr });
    }
    expect((await konsul('kv get a')).stdout).toBe('1\n');
    expect(await konsul('kv delete -recurse /')).toMatchObject({ code: 0 });
    expect((await konsul('kv get -keys')).stdout).toBe('');
  }));

test('a delete warns of the global key that stays, if the token may read it', () =>
  inFederation({ clientCount: 1 }, async (scenario) => {
    const konsul = commandsAt(scenario, 'dc1');
    await konsul('kv set --global config/xy 1');
    expect((await konsul('kv delete config/xy')).stderr).toContain('global/config/xy stays');
    expect((await konsul('kv delete -recurse config/')).stderr).toContain('global/config/ stay');
    expect(await konsul('kv delete config/x')).toMatchObject({ code: 0, stderr: '' });
    const Rules = 'key_prefix "config/" { policy = "write" }';
    await scenario.dc1.ok('PUT acl/policy', { Name: 'own', Rules });
    const { SecretID } = await scenario.dc1.ok<api.AclToken>('PUT acl/token', {
      Policies: [{ Name: 'own' }],
    });
    for (const line of ['kv delete config/xy', 'kv delete -recurse config/'])
      expect(await konsul(line, SecretID)).toMatchObject({ code: 0, stderr: '' });
  }));

test.each([
  ['dc2', 'dc1'],
  ['local', 'local'],
])('in dc1, beside %s, the datacenter local is %s', (other, meant) =>
  inFederation({ datacenters: ['dc1', other], clientCount: 1 }, async (scenario) => {
    const { dc1, federation } = scenario;
    const konsul = commandsAt(scenario, 'dc1');
    await konsul('kv set --datacenter Local a 1');
    expect((await konsul(`kv get --datacenter ${meant} a`)).stdout).toBe('1\n');
    const node = { Datacenter: 'local', Node: 'far' };
    await dc1.ok('PUT catalog/register', {
      ...node,
      Address: '10.9.9.9',
      Service: { Service: 'api' },
    });
    expect(await dc1.ok('GET health/service/api?dc=local')).toMatchObject([
      { Node: { Datacenter: meant } },
    ]);
    for (const name of ['api.service.local.consul', 'far.node.local.consul'])
      expect(JSON.stringify(await federation.agent('dc1').resolve(name))).toContain('10.9.9.9');
    await dc1.ok('PUT catalog/deregister', node);
    expect(await dc1.ok(`GET health/service/api?dc=${meant}`)).toEqual([]);
  }),
);

test("a resolver's Failover needs no local instance", () =>
  inFederation({ clientCount: 1 }, async ({ dc1, dc2, federation }) => {
    await dc2.ok('PUT catalog/register', {
      Node: 'far',
      Address: '10.9.9.9',
      Service: { Service: 'api' },
    });
    const Failover = { '*': { Datacenters: ['dc2'] } };
    await dc1.ok('PUT config', { Kind: 'service-resolver', Name: 'api', Failover });
    expect(JSON.stringify(await federation.agent('dc1').resolve('api.service.consul'))).toContain(
      '10.9.9.9',
    );
  }));

test('lock -datacenter and -wan say why they cannot work', () =>
  inFederation(
    { topology: 'areas', clientCount: 1, config: () => 'ports { serf_wan = -1 }' },
    async (scenario) => {
      const [atClient, atServer] = [
        commandsAt(scenario, 'dc2'),
        commandsAt(scenario, 'dc2-server1'),
      ];
      expect((await atClient('lock -datacenter=dc1 job true')).stderr).toMatch(
        /dc2-client1 is in dc2.*below global\//s,
      );
      expect((await atClient('join -wan 10.1.0.1')).stderr).toContain('Must be a server');
      for (const line of ['join -wan 10.1.0.1', 'force-leave -wan a.dc1'])
        expect((await atServer(line)).stderr).toContain('ports.serf_wan is -1');
    },
  ));

test.each([1, 2, 3, 4, 5, 6, 7, 8])(
  'a session waits for the node of a new agent, seed %i',
  (seed) =>
    inFederation({ seed, datacenters: ['dc1'], clientCount: 1 }, async ({ federation }) => {
      const name = seed % 2 === 0 ? 'dc1-server1' : 'dc1-client1';
      const calls = new DatacenterCalls(federation, name);
      await calls.ok('PUT catalog/deregister', { Node: name });
      federation.world.crash('dc1-server1', { type: 'process' });
      federation.world.restart('dc1-server1');
      const leader = () => calls.ok<string>('GET status/leader').catch(() => '');
      while ((await leader()) === '') await federation.sleep(1);
      const { ID } = await calls.ok<api.CreatedId>('PUT session/create');
      expect(await calls.ok(`GET session/info/${ID}`)).toMatchObject([
        { NodeChecks: ['serfHealth'] },
      ]);
    }),
);

test('a session waits for its gossip check, too, and not for ever', () =>
  inFederation({ datacenters: ['dc1'], clientCount: 1 }, async ({ dc1, federation }) => {
    const node = { Node: 'dc1-client1', Address: federation.agent('dc1-client1').address };
    await federation.sleep(10_000);
    await dc1.ok('PUT catalog/deregister', { Node: node.Node });
    expect((await dc1.ask('PUT session/create')).text).toMatch(/Missing .* registration/);
    const created = dc1.ask('PUT session/create');
    for (const Checks of [[], [{ CheckID: 'serfHealth', Name: 'gossip', Status: 'passing' }]]) {
      await federation.sleep(500);
      await dc1.ok('PUT catalog/register', { ...node, Checks });
    }
    expect((await created).status).toBe(200);
  }));
