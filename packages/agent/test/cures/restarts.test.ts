import { expect, test } from 'vitest';
import { inFederation } from '../federation/simulated-calls.js';
import { AddedMachine } from '../support/added-machine.js';
import { cure } from './operator.js';

const at = 'dc1-server1';

test.each([
  { cause: 'refused', says: 'its agent runs', type: 'process', name: 'dc1' },
  { cause: 'no-answer', says: 'its machine runs', type: 'power', name: 'dc1-server3' },
  { cause: 'no-spare-server', says: 'Repair the unhealthy', type: 'process', name: 'dc1' },
] as const)('the start of a server ends $cause', ({ type, ...given }) =>
  inFederation({ datacenters: ['dc1'], serverCount: 3, clientCount: 0 }, async (scenario) => {
    const { world } = scenario.federation;
    world.crash('dc1-server3', { type });
    await cure(scenario, { ...given, at, finish: async () => world.restart('dc1-server3') });
  }),
);

test('an agent that has left is started again', () =>
  inFederation({ datacenters: ['dc1'], clientCount: 1 }, async (scenario) => {
    const { federation } = scenario;
    const name = 'dc1-client1';
    await federation.agent(name).running?.leave();
    const finish = async () => federation.world.restart(name);
    await cure(scenario, { cause: 'node-left', at, name, says: 'Start the agent', finish });
  }));

test('a clock is set right', () =>
  inFederation({ clientCount: 0 }, async (scenario) => {
    const jump = async (byMs: number) => scenario.federation.world.jumpWall('dc2-server1', byMs);
    await jump(60_000);
    const finish = () => jump(-60_000);
    await cure(scenario, { cause: 'clock', at, name: 'dc2', says: 'Synchronise', finish });
  }));

test('DNS is turned on', () =>
  inFederation({ datacenters: ['dc1'], clientCount: 0 }, async (scenario) => {
    const machine = new AddedMachine(scenario.federation, '10.1.2.1');
    const start = (port: number) =>
      machine.start('web1', `retry_join = ["10.1.0.1"]\nports { dns = ${port} }`);
    await start(-1);
    const [name, finish] = ['web1.node.consul', () => start(8600)];
    await cure(scenario, { cause: 'dns-off', at: machine, name, says: 'Set ports.dns', finish });
  }));

test('a corrected configuration is loaded', () =>
  inFederation({ datacenters: ['dc1'], clientCount: 0 }, async (scenario) => {
    const agent = scenario.federation.agent(at).running;
    await expect(agent?.reload(() => Promise.reject(new Error('a wrong key')))).rejects.toThrow();
    const finish = async () => agent?.reload(() => Promise.resolve(agent.config));
    await cure(scenario, { cause: 'reload-failed', at, name: at, says: 'and reload', finish });
  }));

test('a datacenter that had the only instance of a service is repaired', () =>
  inFederation({ clientCount: 0, topology: 'areas' }, async (scenario) => {
    const { federation, dc2 } = scenario;
    await dc2.ok('PUT agent/service/register', { Name: 'db', Port: 5432 });
    await federation.sleep(10_000);
    federation.world.crash('dc2-server1');
    const finish = async () => federation.world.restart('dc2-server1');
    const says = 'Repair that datacenter';
    await cure(scenario, { cause: 'service-cut-off', at, name: 'db', says, finish });
  }));
