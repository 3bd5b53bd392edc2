import { expect, test } from 'vitest';
import {
  type DatacenterCalls,
  inFederation,
  type Scenario,
} from '../federation/simulated-calls.js';
import { electedOf, VOTER, withElections } from '../promotion/elected-federation.js';
import { destroy, withoutFederation } from '../promotion/emptied-datacenters.js';
import { cure, type Typed, type } from './operator.js';

const CREATE = 'konsul operator area create';
const THREE = ['dc1', 'dc2', 'dc3'];

/** Creates one side of an area. */
function link({ federation }: Scenario, at: string, peer: string): Typed {
  const more = [`-peer-datacenter=${peer}`, `-retry-join=${federation.agent(peer).address}`];
  return { command: CREATE, at, more };
}

async function deleteArea(calls: DatacenterCalls, peer: string): Promise<void> {
  const areas = await calls.ok<{ ID: string; PeerDatacenter: string }[]>('GET operator/area');
  await calls.ok(`DELETE operator/area/${areas.find((one) => one.PeerDatacenter === peer)?.ID}`);
}

test('an area gets its other side', () =>
  withoutFederation({ topology: 'areas' }, async (scenario) => {
    await type(scenario, link(scenario, 'dc1', 'dc2'));
    const command = `${CREATE} -peer-datacenter=DATACENTER`;
    const steps = [{ command, at: 'dc2', values: { DATACENTER: 'dc1' } }];
    await cure(scenario, { cause: 'area-missing', at: 'dc1', name: 'dc2', steps });
  }));

test('an area is joined, and nothing advises a step that the federation takes by itself', () =>
  withoutFederation({ topology: 'areas' }, async (scenario) => {
    const { dc1, dc2, federation, until } = scenario;
    await dc1.ok('POST operator/area', { PeerDatacenter: 'dc2' });
    await dc2.ok('POST operator/area', { PeerDatacenter: 'dc1' });
    const values = { DATACENTER: 'dc2', ADDRESS: federation.agent('dc2').address };
    const command = 'konsul operator area join -peer-datacenter=DATACENTER ADDRESS';
    const finish = () =>
      until(async () => {
        const { text } = await dc2.ask('GET operator/federation');
        expect(text).not.toContain('datacenter federate');
        return text.includes('"level"');
      });
    const steps = [{ command, at: 'dc1', values }];
    await cure(scenario, { cause: 'not-joined', at: 'dc1', name: 'dc2', steps, finish });
  }));

test('a datacenter is linked with the primary that its file names', async () => {
  await withoutFederation({ topology: 'areas' }, async (scenario) => {
    const steps = [link(scenario, 'dc1', 'dc2'), link(scenario, 'dc2', 'dc1')];
    await cure(scenario, { cause: 'not-federated', at: 'dc2', name: 'dc2', steps });
  });
  const config = ({ datacenter }: { datacenter: string }) =>
    datacenter === 'dc2' ? 'acl { tokens { initial_management = "" } }' : '';
  await withoutFederation({ topology: 'areas', acl: true, config }, async (scenario) => {
    const steps = [link(scenario, 'dc1', 'dc2'), link(scenario, 'dc2', 'dc1')];
    await cure(scenario, { cause: 'no-tokens', at: 'dc2', name: 'dc2', steps });
  });
});

test('a datacenter with global data of its own joins', () =>
  withoutFederation({ topology: 'areas' }, async (scenario) => {
    await scenario.federation.sleep(11_000);
    await scenario.dc2.ok('PUT kv/global/a', 'x');
    await type(scenario, link(scenario, 'dc1', 'dc2'));
    await type(scenario, link(scenario, 'dc2', 'dc1'));
    const more = ['-primary=dc1', '-yes'];
    const steps = [{ command: 'konsul datacenter federate', at: 'dc2', more }];
    await cure(scenario, { cause: 'own-global-data', at: 'dc2', name: 'dc2', steps });
  }));

test('a second federation under the name of a retired primary joins the first', () =>
  inFederation({ topology: 'areas', acl: false }, async (scenario) => {
    await type(scenario, { command: 'konsul datacenter switch -yes dc2', at: 'dc1' });
    await type(scenario, { command: 'konsul datacenter remove -yes dc1', at: 'dc2' });
    const start = await destroy(electedOf(scenario), 'dc1');
    await deleteArea(scenario.dc2, 'dc1');
    await start();
    await scenario.federation.sleep(20_000);
    await type(scenario, link(scenario, 'dc1', 'dc2'));
    await type(scenario, link(scenario, 'dc2', 'dc1'));
    const command = 'konsul datacenter federate -primary=NAME';
    const steps = [{ command, at: 'dc1', values: { NAME: 'dc2' }, more: ['-yes'] }];
    await cure(scenario, { cause: 'second-federation', at: 'dc2', name: 'dc1', steps });
  }));

test('items that a join has set aside are dropped', () =>
  inFederation({ acl: false }, async (scenario) => {
    await type(scenario, { command: 'konsul datacenter remove -yes dc2', at: 'dc1' });
    await scenario.federation.sleep(5000);
    await type(scenario, { command: 'konsul datacenter federate -primary=dc2 -yes', at: 'dc2' });
    await scenario.dc2.ok('PUT kv/global/own', 'value');
    await type(scenario, { command: 'konsul datacenter federate -primary=dc1 -yes', at: 'dc2' });
    const steps = [{ command: 'konsul datacenter set-aside -forget', at: 'dc2', more: ['-yes'] }];
    await cure(scenario, { cause: 'global-data-at-risk', at: 'dc2', name: 'dc2', steps });
  }));

test('an unknown datacenter is linked', () =>
  withoutFederation({ topology: 'areas' }, async (scenario) => {
    const steps = [link(scenario, 'dc1', 'dc2'), link(scenario, 'dc2', 'dc1')];
    await cure(scenario, { cause: 'unknown', at: 'dc1', name: 'dc2', steps });
  }));

test('servers that have left are joined again', () =>
  withoutFederation({ topology: 'areas' }, async (scenario) => {
    const { dc1, dc2, federation } = scenario;
    const { address, name } = federation.agent('dc2');
    await dc1.ok('POST operator/area', { PeerDatacenter: 'dc2' });
    await dc2.ok('POST operator/area', { PeerDatacenter: 'dc1' });
    const join = {
      command: 'konsul operator area join',
      at: 'dc1',
      more: ['-peer-datacenter=dc2', address],
    };
    await federation.sleep(2000);
    await type(scenario, join);
    await federation.agent('dc2').running?.leave();
    const before = (): Promise<void> => {
      federation.world.restart(name);
      return federation.sleep(5000);
    };
    const later = { ...join, before };
    await cure(scenario, { cause: 'servers-left', at: 'dc1', name: 'dc2', steps: [later] });
  }));

test('a hub relays calls', () =>
  inFederation({ datacenters: THREE, topology: 'hub' }, async (scenario) => {
    const command = 'konsul operator area update -peer-datacenter=FROM -relay-to=LIST';
    await type(scenario, { command, at: 'dc1', values: { FROM: 'dc2', LIST: '' } });
    const steps = [{ command, at: 'dc1', values: { FROM: 'dc2', LIST: 'dc3' } }];
    await cure(scenario, { cause: 'relay-denied', at: 'dc2', name: 'dc3', steps });
  }));

test('a lost primary is replaced', () =>
  inFederation({}, async (scenario) => {
    scenario.federation.world.crash('dc1-server1');
    const more = ['-without=silent', '-yes'];
    const steps = [{ command: 'konsul datacenter promote', at: 'dc2', more }];
    await cure(scenario, { cause: 'primary-unreachable', at: 'dc2', name: 'dc2', steps });
  }));

test('the last of three datacenters becomes the primary', () =>
  inFederation({ datacenters: THREE }, async (scenario) => {
    for (const name of scenario.federation.namesIn('dc1', 'dc3'))
      scenario.federation.world.crash(name);
    const steps = [{ command: 'konsul datacenter promote', at: 'dc2', more: ['-yes'] }];
    await cure(scenario, { cause: 'federation-unreachable', at: 'dc2', name: 'dc2', steps });
  }));

test('an emptied primary without a backup returns as a secondary', () =>
  inFederation({}, async (scenario) => {
    await (await destroy(electedOf(scenario), 'dc1'))();
    const more = ['-yes'];
    const steps = [
      { command: 'konsul datacenter promote', at: 'dc2', more },
      {
        command: 'konsul datacenter federate -primary=NAME',
        at: 'dc1',
        values: { NAME: 'dc2' },
        more,
      },
    ];
    await cure(scenario, { cause: 'global-data-lost', at: 'dc1', name: 'dc1', steps });
  }));

test('a restored primary goes on without a lost member', () =>
  inFederation({}, async (scenario) => {
    const { dc1, federation } = scenario;
    const { bytes } = await dc1.ask('GET snapshot');
    federation.world.crash('dc2-server1');
    await dc1.ok('PUT snapshot', bytes);
    const steps = [{ command: 'konsul datacenter promote', at: 'dc1', more: ['-yes'] }];
    // After the restart that ends each cure, the primary would wait for that member again.
    const finish = async () =>
      void (await type(scenario, {
        command: 'konsul datacenter remove',
        at: 'dc1',
        more: ['-yes', 'dc2'],
      }));
    await cure(scenario, { cause: 'primary-waiting', at: 'dc1', name: 'dc1', steps, finish });
  }));

test('a lost majority of the voters is left behind', () =>
  withElections({}, async (elected) => {
    elected.crash('dc1', 'dc3');
    await elected.federation.sleep(30_000);
    const steps = [
      { command: 'konsul datacenter promote -without=majority', at: 'dc2', more: ['-yes'] },
    ];
    await cure(elected, { cause: 'no-elected-primary', at: 'dc2', name: 'dc2', steps });
  }));

test('a lost voter is removed', () =>
  withElections({ datacenters: [...THREE, 'dc4'] }, async (elected) => {
    elected.crash('dc4');
    const steps = [{ command: 'konsul datacenter remove', at: 'dc1', more: ['-yes', 'dc4'] }];
    await cure(elected, { cause: 'no-spare-datacenter', at: 'dc1', name: 'dc1', steps });
  }));

test('two voters are linked', () =>
  withElections({ topology: 'areas', config: () => VOTER }, async (elected) => {
    await deleteArea(elected.dc2, 'dc3');
    await deleteArea(elected.dc3, 'dc2');
    const steps = [link(elected, 'dc2', 'dc3'), link(elected, 'dc3', 'dc2')];
    await cure(elected, { cause: 'voters-unlinked', at: 'dc1', name: 'dc1', steps });
  }));

test('the area with a datacenter that is gone for good is deleted', () => {
  const config = ({ datacenter }: { datacenter: string }) => `primary_datacenter = "${datacenter}"`;
  return withoutFederation({ topology: 'areas', config }, async (scenario) => {
    const { dc1, federation, until } = scenario;
    await type(scenario, link(scenario, 'dc1', 'dc2'));
    await type(scenario, link(scenario, 'dc2', 'dc1'));
    await until(async () => (await dc1.ask('GET status/leader?dc=dc2')).status === 200);
    for (const name of federation.namesIn('dc2')) federation.world.crash(name);
    const more = ['-peer-datacenter=dc2'];
    const steps = [{ command: 'konsul operator area delete', at: 'dc1', more }];
    await cure(scenario, { cause: 'link-down', at: 'dc1', name: '', steps });
  });
});
