import type * as api from '@konsul/client/api';
import type { Network } from '@konsul/runtime';
import { expect, test } from 'vitest';
import { inFederation, type Scenario } from '../federation/simulated-calls.js';
import { AddedMachine } from '../support/added-machine.js';
import { cure } from './operator.js';

const SERVER = 'dc1-server1';
const JOIN = 'retry_join = ["10.1.0.1"]';
const OPEN = 'acl { enabled = false }';
const ALONE = { datacenters: ['dc1'], clientCount: 0, acl: false };
const ID = 'node_id = "11111111-2222-4333-8444-555555555555"';

async function added({ federation }: Scenario, name: string, hcl: string, address = '10.1.2.1') {
  const machine = new AddedMachine(federation, address);
  await machine.start(name, `${OPEN}\n${hcl}`);
  await federation.sleep(15_000);
  return machine;
}

async function causesAt(agent: Pick<AddedMachine, 'request'>, name: string) {
  const answer = await agent.request('GET', `/v1/internal/explain/${name}`);
  const { Causes } = answer.json<api.Explanation>();
  expect(Causes.map(({ Cure }) => Cure).join()).not.toContain('firewall');
  return Causes.map(({ Cause }) => Cause);
}

test.each([
  { cause: 'wrong-segment', says: 'setting segment', wrong: `segment = "alpha"\n${JOIN}` },
  { cause: 'wrong-pool', says: 'LAN port', wrong: 'retry_join = ["10.1.0.1:8302"]' },
  { cause: 'join-failing', says: 'addresses to join', wrong: 'retry_join = ["10.1.0.9"]' },
])('a client with $cause gets the right settings', ({ cause, says, wrong }) =>
  inFederation(ALONE, async (scenario) => {
    const at = await added(scenario, 'web1', wrong);
    const finish = () => at.start('web1', `${OPEN}\n${JOIN}`);
    await cure(scenario, { cause, at, name: '', says, finish });
  }),
);

test('a client that names another datacenter starts anew', () =>
  inFederation(ALONE, async (scenario) => {
    const at = await added(scenario, 'web1', `datacenter = "dc9"\n${JOIN}`);
    const finish = (): Promise<void> => {
      scenario.federation.world.loseDisk(at.address);
      return at.start('web1', `${OPEN}\n${JOIN}`);
    };
    const says = 'its setting datacenter and empty its data directory';
    await cure(scenario, { cause: 'wrong-datacenter', at, name: '', says, finish });
  }));

test('a client gives up a gossip key that its servers lack', () =>
  inFederation(ALONE, async (scenario) => {
    const at = await added(scenario, 'web1', `encrypt = "${'A'.repeat(22)}=="\n${JOIN}`);
    const finish = async (): Promise<void> => {
      const disk = scenario.federation.world.disk(at.address);
      await disk.remove('/data/serf/local.keyring.untried');
      await disk.syncDirectory('/data/serf');
      await at.start('web1', `${OPEN}\n${JOIN}`);
    };
    const says = 'delete the files serf/*.keyring*';
    await cure(scenario, { cause: 'gossip-key', at, name: '', says, finish });
  }));

test.each([{ cause: 'other-cluster' }, { cause: 'rival-cluster' }])(
  'a second server that has founded a cluster is named on both sides, and joins: $cause',
  ({ cause }) =>
    inFederation(ALONE, async (scenario) => {
      const { federation, dc1 } = scenario;
      const server = `server = true\n${JOIN}`;
      const second = await added(scenario, 'second', `${server}\nbootstrap_expect = 1`);
      expect(await causesAt(second, 'dc1')).toContain('other-cluster');
      expect(await causesAt(federation.agent(SERVER), 'dc1')).toEqual(['rival-cluster']);
      await dc1.ok('PUT kv/kept', 'yes');
      await cure(scenario, {
        cause,
        at: cause === 'other-cluster' ? second : SERVER,
        name: 'dc1',
        says: 'empty its data directory, remove bootstrap_expect',
        async finish() {
          federation.world.loseDisk(second.address);
          await second.start('second', `${OPEN}\n${server}`);
        },
      });
      expect((await second.request('GET', '/v1/kv/kept?raw')).text).toBe('yes');
    }),
);

test.each([{ cause: 'node-id-taken' }, { cause: 'node-conflict' }])(
  'a clone gets an id of its own: $cause',
  ({ cause }) =>
    inFederation(ALONE, async (scenario) => {
      await added(scenario, 'web1', `${ID}\n${JOIN}`);
      const at = await added(scenario, 'copy', `${ID}\n${JOIN}`, '10.1.2.2');
      expect(await causesAt(at, 'dc1')).toContain('node-id-taken');
      const finish = (): Promise<void> => {
        scenario.federation.world.loseDisk(at.address);
        return at.start('web2', `${OPEN}\n${JOIN}`);
      };
      await cure(scenario, { cause, at, name: 'dc1', says: 'empty its data directory', finish });
    }),
);

test.each([{ cause: 'address-lost' }, { cause: 'own-address-lost' }])(
  'a machine whose address changes under its agent stays failed until a restart: $cause',
  ({ cause }) =>
    inFederation(ALONE, async (scenario) => {
      const { federation, dc1 } = scenario;
      const { network } = federation.world;
      const machine = new AddedMachine(federation, '10.1.2.1');
      const leased = '10.1.2.9';
      let hasChanged = false;
      const stream: Network['stream'] = (port) => {
        const former = network.stream({ host: leased, port });
        const next = network.stream({ host: machine.address, port });
        return {
          listen: (accept) => next.listen(accept).then(() => former.listen(accept)),
          connect: (to, options) => (hasChanged ? next : former).connect(to, options),
          close: () => former.close().then(() => next.close()),
        };
      };
      machine.parts = () => ({
        network: { stream, datagram: (port) => network.datagram({ host: leased, port }) },
        hasAddress: () => Promise.resolve(!hasChanged),
      });
      await machine.start('web1', `${OPEN}\n${JOIN}\nadvertise_addr = "${leased}"`);
      const status = async () =>
        (await dc1.ok<api.HealthCheck[]>('GET health/node/web1'))[0]?.Status;
      await scenario.until(async () => (await status()) === 'passing');
      await federation.sleep(10_000);

      hasChanged = true;
      network.partition([[leased], [federation.agent(SERVER).address]]);
      await scenario.until(async () => (await status()) === 'critical');
      for (let second = 0; second < 90; second += 1) {
        await federation.sleep(1000);
        expect(await status(), `after ${second} s`).toBe('critical');
      }
      expect((await causesAt(federation.agent(SERVER), 'web1'))[0]).toBe('address-lost');
      const finish = (): Promise<void> => {
        machine.parts = () => ({});
        network.takeDown(leased);
        return machine.start('web1', `${OPEN}\n${JOIN}`);
      };
      const at = cause === 'address-lost' ? SERVER : machine;
      await cure(scenario, { cause, at, name: 'web1', says: 'Restart the agent there', finish });
    }),
);
