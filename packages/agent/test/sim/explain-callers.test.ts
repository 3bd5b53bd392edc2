import type * as api from '@konsul/client/api';
import { expect, test } from 'vitest';
import { inFederation, type Scenario } from '../federation/simulated-calls.js';
import { hostAt } from '../support/agent-commands.js';

const CLIENT = 'dc1-client1';
const ONE = { datacenters: ['dc1'], clientCount: 1 };
const PASSING = { TTL: '10h', Status: 'passing' };

function toolsOf({ federation, dc1 }: Scenario) {
  const call = async (line: string, body?: object, at = CLIENT) => {
    const [method = '', path] = line.split(' ');
    const options = { token: federation.token, ...(body && { body }) };
    const answer = await federation.agent(at).request(method, `/v1/${path}`, options);
    expect(answer.status, answer.text).toBe(200);
    return answer;
  };
  const explain = async (name: string) =>
    (await call(`GET internal/explain/${name}`)).json() as api.Explanation;
  return {
    call,
    explain,
    register: (Name: string, more = {}, at = CLIENT) =>
      call('PUT agent/service/register', { Name, Port: 80, Check: PASSING, ...more }, at),
    resolver: (Name: string, more: object) =>
      dc1.ask('PUT config', { Kind: 'service-resolver', Name, ...more }),
    /** The outcome for a service, after its page and the list have been compared with it. */
    async outcome(name: string) {
      const { Headline, Working, Verdicts, Causes } = await explain(name);
      const page = (await call(`GET internal/ui/service/${name}`)).json() as api.UiServiceDetail;
      const list = (await call('GET internal/ui/services')).json() as api.UiService[];
      const now = (await call('GET internal/ui/now')).json() as api.UiNow;
      expect(page.Verdict).toEqual(Verdicts?.[0]);
      expect(list.find(({ Name }) => Name === name)?.Verdict).toEqual(page.Verdict);
      expect(Working).toBe(page.Verdict.Status !== 'critical');
      expect(now.DownServices.includes(name)).toBe(!Working);
      return [Headline, page.Verdict.Status, ...Causes.map(({ Cause }) => Cause)];
    },
  };
}

test('a resolver that leads nowhere is named when it is written, and in every verdict', () =>
  inFederation(ONE, async (scenario) => {
    const { register, resolver, outcome, explain, call } = toolsOf(scenario);
    await register('pay', { Meta: { version: '2' } });
    await register('payments');
    expect(await outcome('pay')).toEqual(['pay works, as far as its checks tell', 'passing']);
    const index = (await call('GET internal/ui/services')).headers['x-consul-index'];
    const waiting = call(`GET internal/ui/services?index=${index}&wait=10m`);

    const written = await resolver('pay', { Redirect: { Service: 'paymnets' } });
    expect(written.headers['x-konsul-no-effect']).toContain('has no instance of "paymnets"');
    expect((await waiting).text).toContain('Callers get no address by DNS');
    const broken = ['pay does not work by DNS', 'critical', 'resolver-empty', 'dns-empty'];
    expect(await outcome('pay')).toEqual([...broken.slice(0, 3), 'name-missing', 'dns-empty']);
    expect((await explain('pay')).Causes.slice(0, 2).flatMap((one) => one.Evidence)).toEqual([
      'it sends callers to paymnets',
      'dc1 has no service "paymnets"; did you mean payments?',
    ]);
    const printed = await hostAt(scenario.federation.agent(CLIENT)).run('explain', 'pay');
    expect([printed.code, printed.stdout.split('\n')[0]]).toEqual([1, 'pay does not work by DNS.']);

    const corrected = await resolver('pay', { Redirect: { Service: 'payments' } });
    expect(corrected.headers['x-konsul-no-effect']).toBeUndefined();
    expect(await outcome('pay')).toEqual(['pay works, as far as its checks tell', 'passing']);

    const subset = (version: string) => ({
      DefaultSubset: 'live',
      Subsets: { live: { Filter: `Service.Meta.version == "${version}"` } },
    });
    await resolver('pay', subset('1'));
    expect(await outcome('pay')).toEqual(broken);
    await resolver('pay', subset('2'));
    expect((await outcome('pay'))[1]).toBe('passing');
  }));

test('a service that has only a proxy needs no name in DNS', () =>
  inFederation(ONE, async (scenario) => {
    const { register, explain } = toolsOf(scenario);
    await register('side', { Kind: 'connect-proxy', Proxy: { DestinationServiceName: 'api' } });
    const { Working, Causes } = await explain('api');
    expect([Working, Causes.filter(({ Cause }) => Cause.startsWith('dns'))]).toEqual([true, []]);
    expect(await explain('api?dial')).toMatchObject({
      Working: false,
      Headline: 'api does not work',
      Causes: [{ Cause: 'instance-unreachable' }],
    });
  }));

test('a service in the mesh is judged and dialled by the proxies that its callers get', () =>
  inFederation(ONE, async (scenario) => {
    const { register, resolver, explain } = toolsOf(scenario);
    const proxy = (name: string) =>
      register(`${name}-side`, {
        Kind: 'connect-proxy',
        Port: 8500,
        Proxy: { DestinationServiceName: name },
      });
    await Promise.all([register('pay'), register('plain'), proxy('pay')]);
    expect((await explain('pay?dial')).Working).toBe(true);
    expect((await explain('pay.service.consul?dial')).Working).toBe(false);
    await resolver('pay', { Redirect: { Service: 'plain' } });
    expect((await explain('pay')).Headline).toBe('pay does not work through the service mesh');
    await Promise.all([register('spare'), proxy('spare')]);
    await resolver('plain', { Failover: { '*': { Service: 'spare' } } });
    expect((await explain('pay')).Working).toBe(true);
    await resolver('plain', { ConnectTimeout: '5s' });
    await proxy('plain');
    expect((await explain('pay')).Working).toBe(true);
  }));

test('healthy instances with a loopback address cause no failover', () =>
  inFederation(ONE, async (scenario) => {
    const { register, resolver, outcome } = toolsOf(scenario);
    await Promise.all([register('db', { Address: '127.0.0.1' }), register('spare')]);
    await resolver('db', { Failover: { '*': { Service: 'spare' } } });
    expect(await outcome('db')).toEqual(['db does not work', 'critical', 'address-loopback']);
  }));

test('a name that only a resolver has is judged by its target', () =>
  inFederation(ONE, async (scenario) => {
    const { register, resolver, explain } = toolsOf(scenario);
    await resolver('pay', { Redirect: { Service: 'payments' } });
    expect(await explain('pay')).toMatchObject({
      Working: false,
      Causes: [{ Cause: 'resolver-empty' }, { Cause: 'name-missing' }],
    });
    await register('payments');
    expect(await explain('pay')).toMatchObject({ Working: true, Causes: [] });
  }));

test('a service that fails over works by the ways that follow the failover', () =>
  inFederation({ clientCount: 1 }, async (scenario) => {
    const { register, resolver, explain, outcome } = toolsOf(scenario);
    const failing = { Check: { TTL: '10h' } };
    await register('spare');
    await register('pay', failing);
    await resolver('pay', { Failover: { '*': { Service: 'spare' } } });
    const byDns = 'pay works by DNS, as far as its checks tell, but not by HTTP';
    expect(await outcome('pay')).toEqual([byDns, 'warning', 'checks-failing']);

    await resolver('pay', { Failover: { '*': { Datacenters: ['dc2'] } } });
    await scenario.federation.sleep(5000);
    expect(await outcome('pay')).toEqual([
      'pay does not work',
      'critical',
      'checks-failing',
      'name-missing',
    ]);
    await register('pay', {}, 'dc2-client1');
    await scenario.federation.sleep(5000);
    expect(await explain('pay')).toMatchObject({ Working: true, Headline: byDns });

    await register('db');
    await resolver('db', { Redirect: { Datacenter: 'dc2' } });
    expect(await explain('db')).toMatchObject({
      Working: false,
      Headline: 'db does not work by DNS',
    });
    const misspelt = await resolver('db', { Redirect: { Datacenter: 'dc22' } });
    expect(misspelt.headers['x-konsul-no-effect']).toContain('no datacenter "dc22" is known');
    expect((await explain('db')).Verdicts?.[0]?.Detail).toContain('to db in dc22');
  }));

test('a loopback address counts only if the datacenter has one machine', async () => {
  await inFederation(ONE, async (scenario) => {
    const { register, outcome } = toolsOf(scenario);
    await register('db', { Address: '127.0.0.1' });
    expect(await outcome('db')).toEqual(['db does not work', 'critical', 'address-loopback']);
    await register('db', { ID: 'other' });
    expect(await outcome('db')).toEqual([
      'db works, as far as its checks tell, but a fault was found',
      'warning',
      'address-loopback',
    ]);

    await register('pay');
    await register('shy', { Address: '127.0.0.1' });
    await toolsOf(scenario).resolver('pay', { Redirect: { Service: 'shy' } });
    expect(await outcome('pay')).toEqual([
      'pay does not work by DNS',
      'critical',
      'resolver-empty',
    ]);

    const served = { DestinationServiceName: 'api' };
    await register('api', { Address: '127.0.0.1' });
    await register('side', { Kind: 'connect-proxy', Proxy: served });
    expect((await outcome('api')).slice(1)).toEqual(['passing']);
    await register('side', { Kind: 'connect-proxy', Proxy: served, Address: 'localhost' });
    expect(await outcome('api')).toEqual([
      'api does not work through the service mesh',
      'critical',
      'address-loopback',
    ]);
  });
  await inFederation({ datacenters: ['dc1'], clientCount: 0 }, async ({ dc1 }) => {
    await dc1.ok('PUT catalog/register', { Node: 'external', Address: '10.7.7.7' });
    await dc1.ok('PUT agent/service/register', { Name: 'db', Address: '127.0.0.1', Port: 80 });
    expect(await dc1.ok('GET internal/explain/db')).toMatchObject({ Working: true, Causes: [] });
  });
});

test('the headline names DNS if its token or the name keeps it from answering', () =>
  inFederation(ONE, async (scenario) => {
    const { register, outcome, call, explain } = toolsOf(scenario);
    await register('web');
    await register('a.b');
    const headline = (name: string) =>
      `${name} works by HTTP, as far as its checks tell, but not by DNS`;
    expect(await outcome('a.b')).toEqual([headline('a.b'), 'warning', 'no-dns-name']);
    for (const Token of ['', 'b7d1c6f0-0000-4000-8000-000000000001']) {
      await call('PUT agent/token/dns', { Token });
      expect(await outcome('web')).toEqual([headline('web'), 'warning', 'dns-denied']);
    }
    expect(await explain('web.service.consul')).toMatchObject({
      Working: false,
      Headline: 'web does not work by DNS',
    });
  }));

test('a check of another port is pointed out, and is no fault', () =>
  inFederation(ONE, async (scenario) => {
    const { register, explain } = toolsOf(scenario);
    await scenario.federation.sleep(30_000);
    const { address } = scenario.federation.agent(CLIENT);
    const checks = [
      { TCP: `${address}:8500` },
      { HTTP: `http://${address}:8500/v1/status/leader` },
    ];
    for (const check of checks) {
      await register('web', { Port: 8080, Check: { ...check, Interval: '1s' } });
      await register('api', { Port: 8500, Check: { ...check, Interval: '1s' } });
      await scenario.federation.sleep(5000);
      const note = `the port 8080 of web on ${CLIENT}: its check probes the port 8500`;
      expect(await explain('web')).toMatchObject({
        Headline: 'web works, as far as its checks tell',
        Causes: [],
        Unchecked: [note, expect.stringContaining('-dial')],
      });
      expect((await explain('api')).Unchecked).toEqual([expect.stringContaining('-dial')]);
      const dialled = await explain('web?dial');
      expect([dialled.Headline, dialled.Unchecked]).toEqual(['web does not work', undefined]);
    }
  }));

test('a datacenter with a dead node has a fault, also as seen from another one', () =>
  inFederation({ clientCount: 2 }, async ({ federation, dc1, dc2 }) => {
    federation.world.crash('dc1-client2');
    await federation.sleep(20_000);
    for (const asked of [dc1, dc2]) {
      expect(await asked.ok('GET internal/explain/dc1')).toMatchObject({
        Working: true,
        Verdicts: [{ Status: 'warning' }],
        Causes: [{ Cause: 'node-failed', Subject: 'dc1-client2' }],
      });
    }
  }));

test('a secondary that hears nothing of its primary is not called level', () =>
  inFederation({}, async ({ federation, dc2, whileDc2Lags, until }) => {
    const state = async () => (await dc2.ok<api.FederationStatus>('GET operator/federation')).State;
    await federation.sleep(45_000);
    expect(await state()).toBe('level');
    await whileDc2Lags(async () => {
      await federation.sleep(12_000);
      expect(await state()).toBe('behind');
    });
    await until(async () => (await state()) === 'level');
  }));
