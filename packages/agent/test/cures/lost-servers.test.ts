import { readFileSync } from 'node:fs';
import type * as api from '@konsul/client/api';
import { describe, expect, test } from 'vitest';
import { simulateFederation } from '../../src/testing/index.js';
import { inFederation, type Scenario } from '../federation/simulated-calls.js';
import { hostAt } from '../support/agent-commands.js';
import { cure } from './operator.js';
import { startEmpty } from './rebuild.js';

const page = readFileSync(new URL('../../../../docs/guides/disasters.md', import.meta.url), 'utf8');

test('the runbook lists the lost servers at a client agent that can judge no token', async () => {
  const [, config, command = ''] =
    /add `(acl \{.*?\})` to .*?run `konsul (members .*?)`/s.exec(page) ?? [];
  const federation = await simulateFederation({
    seed: 1,
    datacenters: ['dc1'],
    clientCount: 1,
    config: ({ isServer }) => (isServer ? undefined : config),
  });
  await federation.run(async () => {
    federation.world.crash('dc1-server1');
    await federation.sleep(60_000);
    const host = () => hostAt(federation.agent('dc1-client1'));
    expect((await host().run('members', '-token=other')).stderr).toContain('403');
    expect((await host().run(...command.split(' '))).stdout).toMatch(/server1 .* failed +server/);
  });
});

test('with ACLs, new servers that have started too early need a restart', async () => {
  const warnings: string[] = [];
  const federation = await simulateFederation({
    seed: 1,
    datacenters: ['dc1'],
    serverCount: 5,
    clientCount: 1,
    config: ({ isServer }) =>
      `acl { tokens { agent_recovery = "SECRET" } }\n${isServer ? 'bootstrap_expect = 3' : ''}`,
    onLog: (_, line) => void (line.includes('servers that do not answer') && warnings.push(line)),
  });
  const { world, agent, sleep } = federation;
  const servers = [1, 2, 3, 4, 5].map((number) => `dc1-server${number}`);
  const replaced = servers.slice(0, 3);
  const leader = async () =>
    (await agent('dc1-server1').request('GET', '/v1/status/leader')).json();
  await federation.run(async () => {
    for (const name of servers) world.crash(name);
    await startEmpty(federation, 'dc1-server1');
    await sleep(1000);
    // The client still lists the old servers as alive, and tells the new one.
    const joined = await hostAt(agent('dc1-client1')).run('join', '-token=SECRET', '10.1.0.1');
    expect(joined.stdout).toContain('Success');
    for (const name of replaced.slice(1)) await startEmpty(federation, name);
    await sleep(60_000);
    expect(await leader()).toBe('');
    for (const name of ['dc1-client1', 'dc1-server1']) {
      for (const token of ['SECRET', federation.token]) {
        const host = hostAt(agent(name));
        expect((await host.run('force-leave', `-token=${token}`, 'dc1-server5')).code).toBe(1);
      }
    }
    expect(warnings[0]).toContain('restart all new servers');
    expect(page).toContain('restart all new servers');
    for (const name of replaced) world.crash(name, { type: 'process' });
    for (const name of replaced) world.restart(name);
    await sleep(20_000);
    expect(await leader()).not.toBe('');
  });
});

test('a crashed server that autopilot has removed is forgotten', () =>
  inFederation(
    { datacenters: ['dc1'], serverCount: 4, config: () => 'autopilot { min_quorum = 3 }' },
    async (scenario) => {
      await scenario.federation.sleep(15_000);
      scenario.federation.world.crash('dc1-server4');
      await scenario.federation.sleep(60_000);
      const at = 'dc1-server1';
      const command = 'konsul force-leave -prune NODE';
      const steps = [{ command, at, values: { NODE: 'dc1-server4' } }];
      await cure(scenario, { cause: 'server-lost', at, name: 'dc1', steps });
    },
  ));

describe('servers with fixed node ids that lose their disks', () => {
  const SERVERS = ['dc1-server1', 'dc1-server2', 'dc1-server3'];

  function withServers(
    play: (scenario: Scenario, lines: string[]) => Promise<void>,
  ): Promise<void> {
    const lines: string[] = [];
    return inFederation(
      {
        datacenters: ['dc1'],
        serverCount: 3,
        config: ({ name }) => `node_id = "11111111-2222-4333-8444-55555555555${name.at(-1)}"`,
        onLog: (_, line) => void lines.push(line),
      },
      async (scenario) => {
        await scenario.federation.agent('dc1').request('PUT', '/v1/kv/kept', { body: 'yes' });
        await scenario.federation.sleep(3000);
        await play(scenario, lines);
      },
    );
  }

  function empty({ federation: { world } }: Scenario, names: readonly string[]): void {
    for (const name of names) world.loseDisk(name);
    for (const name of names) world.restart(name);
  }

  /** Expects that any two servers have the key, and elect a leader. */
  async function expectSpare({ federation, until }: Scenario): Promise<void> {
    for (const [at, name] of SERVERS.entries()) {
      await federation.sleep(30_000);
      federation.world.crash(name);
      const other = federation.agent(SERVERS.at(at - 1) ?? '');
      await until(
        async () => (await other.request('GET', '/v1/kv/kept?consistent')).status === 200,
      );
      federation.world.restart(name);
    }
  }

  test('are filled again one by one', () =>
    withServers(async (scenario, lines) => {
      for (const name of SERVERS) {
        empty(scenario, [name]);
        await scenario.federation.sleep(20_000);
      }
      await expectSpare(scenario);
      expect(lines.join()).toContain('has returned without its log');
      expect(lines.join()).not.toContain('voters-emptied');
    }));

  test('are healthy only once they are filled, so the next one may be replaced at once', () =>
    withServers(async (scenario) => {
      const { agent, world } = scenario.federation;
      const body = 'x'.repeat(100_000);
      for (let at = 0; at < 20; at += 1)
        await agent('dc1').request('PUT', `/v1/kv/${at}`, { body });
      world.degrade({ bandwidthBytesPerMs: 625 });
      for (const [at, name] of SERVERS.entries()) {
        const other = agent(SERVERS.at(at - 1) ?? '');
        const isHealthy = async () =>
          (await other.request('GET', '/v1/operator/autopilot/health')).status === 200;
        empty(scenario, [name]);
        await scenario.until(async () => !(await isHealthy()));
        await scenario.until(isHealthy);
        const keys = await agent(name).request('GET', '/v1/kv/?keys&stale');
        expect(keys.json()).toHaveLength(21);
      }
    }));

  test('are named by explain and the log if they are the majority, and are recovered', () =>
    withServers(async (scenario, lines) => {
      const [at = '', ...emptied] = SERVERS;
      empty(scenario, emptied);
      const before = async (): Promise<void> => {
        await scenario.federation.sleep(60_000);
        const answer = await scenario.federation
          .agent(at)
          .request('GET', '/v1/internal/explain/dc1');
        expect(answer.json<api.Explanation>().Causes[0]?.Evidence).toEqual(
          emptied.map((name) => `${name} has lost its Raft log`),
        );
        expect(lines.find((line) => line.includes('voters-emptied'))).toMatch(
          /10\.1\.0\.2.*10\.1\.0\.3.*konsul cluster recover/,
        );
      };
      const steps = [{ command: 'konsul cluster recover', at, more: ['-yes'], before }];
      await cure(scenario, { cause: 'voters-emptied', at, name: 'dc1', steps });
      await expectSpare(scenario);
    }));

  test('get their writes back if a server that lacked them was recovered by mistake', () =>
    withServers(async (scenario) => {
      const { agent, sleep, world } = scenario.federation;
      const [recovered = '', at = '', other = ''] = SERVERS;
      const succeeds = (name: string, method: 'GET' | 'PUT', path: string) =>
        scenario.until(async () => (await agent(name).request(method, path)).status === 200);
      world.crash(recovered);
      await succeeds(at, 'PUT', '/v1/kv/late');
      await sleep(3000);
      for (const name of [at, other]) world.crash(name);
      world.restart(recovered);
      await sleep(30_000);
      await succeeds(recovered, 'PUT', '/v1/operator/raft/recover');
      await sleep(10_000);
      for (const name of [at, other]) world.restart(name);
      const command = 'konsul snapshot save -stale FILE';
      const steps = [recovered, at].map((name) => ({
        command,
        at: name,
        values: { FILE: 'kept.snap' },
      }));
      const finish = async (): Promise<void> => {
        for (const name of SERVERS) world.crash(name, { type: 'process' });
        for (const name of [at, other]) world.restart(name);
      };
      const says = 'stop it and restart the others';
      await cure(scenario, { cause: 'leader-lacks-writes', at, name: 'dc1', says, steps, finish });
      await succeeds(at, 'GET', '/v1/kv/late?consistent');
    }));

  test('take a backup if all are lost', () =>
    withServers(async (scenario) => {
      const { agent, sleep } = scenario.federation;
      const { bytes } = await agent('dc1').request('GET', '/v1/snapshot');
      empty(scenario, SERVERS);
      await sleep(30_000);
      const restored = await agent('dc1').request('PUT', '/v1/snapshot?recover', { body: bytes });
      expect(restored.status, restored.text).toBe(200);
      await expectSpare(scenario);
    }));
});
