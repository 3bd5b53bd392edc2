import { expect, test } from 'vitest';
import { inFederation, type Scenario } from '../federation/simulated-calls.js';
import { hostAt } from '../support/agent-commands.js';
import { consulSnapshot } from '../support/consul-snapshot.js';
import { cure } from './operator.js';

const at = 'dc1-client1';
const ONE = { datacenters: ['dc1'], clientCount: 1 };

function register({ federation }: Scenario, Name: string, more = {}, token = federation.token) {
  const body = { Name, Port: 80, ...more };
  return federation.agent(at).request('PUT', '/v1/agent/service/register', { body, token });
}

test('a service without a token gets one of its own', () =>
  inFederation(ONE, async (scenario) => {
    const { dc1 } = scenario;
    const ServiceIdentities = [{ ServiceName: 'web' }];
    const first = await dc1.ok<{ AccessorID: string; SecretID: string }>('PUT acl/token', {
      ServiceIdentities,
    });
    await register(scenario, 'web', {}, first.SecretID);
    await dc1.ok(`DELETE acl/token/${first.AccessorID}`);
    await dc1.ok('PUT catalog/deregister', { Node: at, ServiceID: 'web' });
    const command = 'konsul acl token create -service-identity=SERVICE';
    await cure(scenario, {
      cause: 'not-registered',
      at,
      name: 'web',
      steps: [{ command, at, values: { SERVICE: 'web' } }],
      finish: (printed) => register(scenario, 'web', {}, /SecretID:\s+(\S+)/.exec(printed)?.[1]),
    });
  }));

test('a wrong resolver is corrected or deleted', () =>
  inFederation(ONE, async (scenario) => {
    await register(scenario, 'pay');
    await register(scenario, 'payments');
    const entry = (Service: string) => ({
      Kind: 'service-resolver',
      Name: 'pay',
      Redirect: { Service },
    });
    const files = { 'pay.json': JSON.stringify(entry('payments')) };
    const values = { FILE: 'pay.json', SERVICE: 'pay' };
    for (const command of [
      'konsul config write FILE',
      'konsul config delete -kind=service-resolver -name=SERVICE',
    ]) {
      await scenario.dc1.ok('PUT config', entry('paymnets'));
      const steps = [{ command, at, values, files }];
      await cure(scenario, { cause: 'resolver-empty', at, name: 'pay', steps });
    }
  }));

test('maintenance ends', () =>
  inFederation(ONE, async (scenario) => {
    await register(scenario, 'web');
    const command = 'konsul maint -disable';
    for (const [path, more] of [
      ['service/maintenance/web', ['-service=web']],
      ['maintenance', []],
    ] as const) {
      await scenario.federation.agent(at).request('PUT', `/v1/agent/${path}?enable=true`);
      await cure(scenario, {
        cause: 'maintenance',
        at,
        name: 'web',
        steps: [{ command, at, more }],
      });
    }
  }));

test('a denied upstream is allowed', () =>
  inFederation(ONE, async (scenario) => {
    const Upstreams = [{ DestinationName: 'db', LocalBindPort: 5432 }];
    const served = { DestinationServiceName: 'web', Upstreams };
    await register(scenario, 'db');
    await register(scenario, 'proxy', { Kind: 'connect-proxy', Proxy: served });
    const command = 'konsul intention create -replace SOURCE DESTINATION';
    const steps = [{ command, at, values: { SOURCE: 'web', DESTINATION: 'db' } }];
    await cure(scenario, { cause: 'upstream-denied', at, name: 'db', steps });
  }));

test('a node that is gone for good is removed', () =>
  inFederation({ ...ONE, clientCount: 2 }, async (scenario) => {
    scenario.federation.world.crash('dc1-client2');
    const steps = [{ command: 'konsul force-leave NODE', at, values: { NODE: 'dc1-client2' } }];
    await cure(scenario, { cause: 'node-failed', at, name: 'dc1', steps });
  }));

test('a datacenter without a majority recovers', () =>
  inFederation({ datacenters: ['dc1'], serverCount: 3, acl: false }, async (scenario) => {
    const server = 'dc1-server1';
    for (const name of ['dc1-server2', 'dc1-server3']) scenario.federation.world.crash(name);
    await scenario.federation.sleep(30_000);
    const steps = [{ command: 'konsul cluster recover', at: server, more: ['-yes'] }];
    await cure(scenario, { cause: 'no-leader', at: server, name: 'dc1', steps });
  }));

test('an auth method from Consul gets its audience', () =>
  inFederation({ datacenters: ['dc1'], acl: true }, async (scenario) => {
    const Config = { OIDCDiscoveryURL: 'https://issuer.example' };
    const server = scenario.federation.agent('dc1');
    const host = hostAt(server, scenario.federation.world.clock.wallMs());
    host.files['c.snap'] = consulSnapshot([[27, { Name: 'ci', Type: 'jwt', Config }]]);
    expect(await host.run('snapshot', 'import', 'c.snap')).toMatchObject({ code: 0 });
    const more = ['-name=ci', '-config=@config.json'];
    const files = { 'config.json': JSON.stringify({ ...Config, BoundAudiences: ['konsul'] }) };
    await cure(scenario, {
      cause: 'audience-missing',
      at: server.name,
      name: 'dc1',
      steps: [{ command: 'konsul acl auth-method update', at: server.name, more, files }],
    });
  }));

test('a policy from Consul loses its repeated key', () =>
  inFederation({ datacenters: ['dc1'], acl: true }, async (scenario) => {
    const server = scenario.federation.agent('dc1');
    const host = hostAt(server, scenario.federation.world.clock.wallMs());
    const ID = '0b5b1c0e-7a52-4c0e-9d53-3f1f6e0a7c11';
    const Rules = 'acl = "deny"\nacl = "write"';
    host.files['c.snap'] = consulSnapshot([[19, { ID, Name: 'old', Rules }]]);
    expect(await host.run('snapshot', 'import', 'c.snap')).toMatchObject({ code: 0 });
    const more = ['-name=old', '-rules=acl = "deny"'];
    await cure(scenario, {
      cause: 'policy-key-repeated',
      at: server.name,
      name: 'dc1',
      steps: [{ command: 'konsul acl policy update', at: server.name, more }],
    });
  }));
