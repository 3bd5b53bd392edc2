// Tests that servers remove the secrets from the checks of agents.
import { expect, test } from 'vitest';
import { inFederation, type Scenario } from './simulated-calls.js';

const HTTP = 'http://ann:SECRET 1@10.9.0.1/up?key=SECRET';
const Definition = { HTTP, Body: 'SECRET', Header: { Authorization: ['SECRET'] }, Interval: '10s' };
const Output = `HTTP GET ${HTTP}: 200 OK Output: fine`;
const PROBED = { CheckID: 'up', ServiceID: 'db', Status: 'passing', Type: 'http', Definition };
const CHECKS = [
  { ...PROBED, Interval: '10s', Timeout: '0s', Output },
  { CheckID: 'via', ServiceID: 'db', Output: 'failing: HTTP GET http://a:SECRET@db/: closed' },
];
const CLEANED = [
  {
    Status: 'passing',
    Output: 'HTTP GET http://hidden@10.9.0.1/up?key=hidden: 200 OK Output: fine',
    Interval: '10s',
  },
  { Status: 'critical', Output: 'failing: HTTP GET http://hidden@db/: closed' },
];
const Service = { Service: 'db' };
const OLD_AGENT = {
  Node: 'old',
  Address: '10.9.0.1',
  NodeMeta: { 'consul-network-segment': '' },
  Service: { ID: 'db', ...Service },
  SkipNodeUpdate: true,
};

const inDatacenter = (play: (scenario: Scenario) => Promise<void>) =>
  inFederation({ datacenters: ['dc1'], acl: false }, play);

async function expectCleaned({ dc1 }: Scenario) {
  const { text } = await dc1.ask('GET health/node/old');
  expect(text).not.toContain('SECRET');
  expect(JSON.parse(text)).toMatchObject(CLEANED);
}

test("an agent's checks are stored without secrets", () =>
  inDatacenter(async (scenario) => {
    const { dc1 } = scenario;
    await dc1.ok('PUT catalog/register', { ...OLD_AGENT, Checks: CHECKS });
    await expectCleaned(scenario);
    const Checks = [{ ...CHECKS[0], Status: 'critical' }];
    await dc1.ok('PUT catalog/register', { ...OLD_AGENT, Checks });
    expect(await dc1.ok('GET health/state/critical')).toHaveLength(2);
    const moved = { ...OLD_AGENT.Service, Port: 81 };
    await dc1.ok('PUT catalog/register', { ...OLD_AGENT, Service: moved, Checks });
    expect(await dc1.ok('GET catalog/service/db')).toMatchObject([{ ServicePort: 81 }]);
  }));

test('stored secrets are removed after a restart and after a restore', () =>
  inDatacenter(async (scenario) => {
    const { dc1, federation, until } = scenario;
    await dc1.ok('PUT catalog/register', OLD_AGENT);
    const rows = CHECKS.map((one) => ({ Check: { Verb: 'set', Check: { Node: 'old', ...one } } }));
    await dc1.ok('PUT txn', rows);
    expect((await dc1.ask('GET health/node/old')).text).toContain('SECRET');
    const backup = (await dc1.ask('GET snapshot')).bytes;
    federation.world.crash('dc1-server1', { type: 'process' });
    federation.world.restart('dc1-server1');
    await until(async () => federation.agent('dc1').running !== undefined);
    await federation.sleep(15_000);
    await expectCleaned(scenario);
    await dc1.ok('PUT snapshot', backup);
    await federation.sleep(1000);
    await expectCleaned(scenario);
  }));

test('checks that were written to the catalogue keep their definition', () =>
  inDatacenter(async ({ dc1, federation }) => {
    await dc1.ok('PUT catalog/register', { Node: 'far', Address: 'far', Service, Checks: CHECKS });
    await dc1.ok('PUT catalog/register', { ...OLD_AGENT, Check: PROBED });
    await dc1.ok('PUT snapshot', (await dc1.ask('GET snapshot')).bytes);
    await federation.sleep(1000);
    expect(await dc1.ok('GET health/checks/db')).toMatchObject([
      { Node: 'far', Definition, Output },
      { Node: 'far' },
      { Node: 'old', Definition },
    ]);
  }));
