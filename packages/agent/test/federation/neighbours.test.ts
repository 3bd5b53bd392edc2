// Tests that the token of one service cannot harm another, through a client agent with access control.
import { beforeAll, expect, test } from 'vitest';
import { type DatacenterCalls, type Scenario, startScenario } from './simulated-calls.js';

let scenario: Scenario;
const inRun = (work: () => Promise<void>) => () => scenario.federation.run(work);

beforeAll(async () => {
  const config = () => 'connect { enabled = true }\ndefault_intention_policy = "allow"';
  scenario = await startScenario({ datacenters: ['dc1'], clientCount: 1, config });
});

async function callerWith(Name: string, Rules: string): Promise<DatacenterCalls> {
  const { dc1 } = scenario;
  await dc1.ok('PUT acl/policy', { Name, Rules });
  const token = await dc1.ok<{ SecretID: string }>('PUT acl/token', { Policies: [{ Name }] });
  return dc1.as(token.SecretID);
}

const owner = (name: string) => callerWith(name, `service_prefix "${name}" { policy = "write" }`);
const check = (CheckID: string) => ({ CheckID, TTL: '1h' });

test(
  'a registration cannot take the id of another service or of its checks',
  inRun(async () => {
    const [pay, web] = [await owner('pay'), await owner('web')];
    const ofPay = { Name: 'pay', Checks: [check('health'), check('service:w-sidecar-proxy:2')] };
    await pay.ok('PUT agent/service/register', ofPay);
    await web.ok('PUT agent/service/register', { Name: 'web' });
    await scenario.dc1.ok('PUT agent/check/register', { Name: 'disk', TTL: '1h' });
    const ids = ['health', 'Health', 'disk', '_node_maintenance', '_service_maintenance:pay'];
    const attempts = [
      ...ids.map((id) => ['service', { Name: 'web', Check: check(id) }] as const),
      ...ids.map((ID) => ['check', { ID, Name: 'up', ServiceID: 'web', TTL: '1h' }] as const),
      ['service', { Name: 'web', ID: 'PAY' }],
      ['service', { Name: 'web', Connect: { SidecarService: { Check: check('health') } } }],
      ['service', { Name: 'web', ID: 'w', Connect: { SidecarService: {} } }],
    ] as const;
    for (const [kind, body] of attempts) {
      const { status } = await web.ask(`PUT agent/${kind}/register`, body);
      expect(status, JSON.stringify(body)).toBe(403);
    }
    await pay.ok('PUT agent/service/register', ofPay);
    expect(await pay.ok('GET agent/checks')).toMatchObject({ health: { ServiceID: 'pay' } });
  }),
);

test(
  'a denied name cannot be written in another letter case',
  inRun(async () => {
    const rules = ['service', 'node'].map((word) => `${word}_prefix "" { policy = "write" }`);
    const most = await callerWith('most', `${rules.join('\n')}\nservice "db" { policy = "deny" }`);
    const Service = { Service: 'DB' };
    const answers = [
      await most.ask('GET agent/connect/ca/leaf/DB'),
      await most.ask('PUT agent/service/register', { Name: 'DB' }),
      await most.ask('PUT catalog/register', { Node: 'x', Address: '10.9.0.1', Service }),
      await most.ask('PUT config', { Kind: 'service-resolver', Name: 'Db' }),
    ];
    for (const { status, text } of answers) {
      expect([status, text]).toEqual([403, expect.stringContaining('forbids writing "db"')]);
    }
    await most.ok('PUT agent/service/register', { Name: 'Shop' });
  }),
);

test(
  'intentions that demand a JWT admit none of their sources',
  inRun(async () => {
    const { dc1 } = scenario;
    const Sources = [
      { Name: 'web', Action: 'allow' },
      { Name: 'job', Permissions: [{ Action: 'allow', HTTP: { PathPrefix: '/v1' } }] },
    ];
    const entry = { Kind: 'service-intentions', Name: 'api', Sources };
    const written = await dc1.ask('PUT config', {
      ...entry,
      JWT: { Providers: [{ Name: 'sso' }] },
    });
    expect(written.headers['x-konsul-no-effect']).toContain('denies all its sources');
    for (const source of ['web', 'job']) {
      const ClientCertURI = `spiffe://x.consul/ns/default/dc/dc1/svc/${source}`;
      expect(
        await dc1.ok('POST agent/connect/authorize', { Target: 'api', ClientCertURI }),
      ).toEqual({
        Authorized: false,
        Reason: expect.stringContaining('JWT'),
      });
    }
    const denials = [{ Action: 'deny' }, { Action: 'deny' }];
    expect(await dc1.ok('GET connect/access/api')).toMatchObject({ Intentions: denials });
    const match = 'GET connect/intentions/match?by=destination&name=api';
    expect(await dc1.ok(match)).toMatchObject({ api: denials });
    expect(await dc1.intentions('api')).toMatchObject({ web: 'allow' });
    await dc1.ok('PUT config', { ...entry, JWT: { Providers: [] } });
    const question = 'GET connect/intentions/check?source=web&destination=api';
    expect(await dc1.ok(question)).toEqual({ Allowed: true });
  }),
);
