import { expect, test } from 'vitest';
import type { AgentPlace } from '../../src/testing/index.js';
import { inFederation } from '../federation/simulated-calls.js';
import { type AgentCall, behindBalancer, callsOf, succeed } from './balanced-calls.js';
import { tokenWith } from './heartbeat-fleet.js';

const WEB = { Name: 'web', Port: 80, Check: { TTL: '1h', Status: 'passing' } };

function oneServer(setting = ''): Parameters<typeof inFederation>[0] {
  const config = (place: AgentPlace): string =>
    `${behindBalancer(place)}\nagentless { ${setting} }`;
  return { datacenters: ['dc1'], config };
}

async function idsOf(call: AgentCall, list: string, filter?: string): Promise<string[]> {
  const query = filter === undefined ? '' : `?filter=${encodeURIComponent(filter)}`;
  return Object.keys((await call(`GET ${list}${query}`)).json());
}

test('callers find each other by name, under ids that reads accept and writes do not', async () => {
  await inFederation(oneServer(), async ({ federation, dc1 }) => {
    const from = (forwardedFor: string): AgentCall => callsOf(federation, { forwardedFor });
    const [one, other, stranger] = [from('10.7.0.1'), from('2001:db8::2'), from('10.7.0.3')];
    for (const call of [one, other]) await succeed(call, 'PUT service/register', WEB);
    const [id, checkId] = ['web@2001:db8::2', 'service:web@2001:db8::2'];
    expect(await idsOf(one, 'services', 'Service == "web"')).toEqual(['web', id]);
    expect(await idsOf(one, 'checks', 'ServiceName == "web"')).toEqual(['service:web', checkId]);
    expect(await idsOf(one, 'services')).toEqual(['web']);
    expect(await idsOf(stranger, 'services')).toEqual([]);

    expect(await idsOf(one, 'services', `ID == "${id}"`)).toEqual([id]);
    expect(await idsOf(one, 'checks', `ServiceID == "${id}"`)).toEqual([checkId]);
    expect(await idsOf(one, 'checks', `CheckID == "${checkId}"`)).toEqual([checkId]);
    expect((await one(`GET service/${id}`)).json()).toMatchObject({
      ID: id,
      Address: '2001:db8::2',
    });
    expect((await one(`GET health/service/id/${id}`)).status).toBe(200);
    expect((await one(`PUT service/deregister/${id}`)).status).toBe(404);
    expect((await one(`PUT check/fail/${checkId}`)).status).toBe(404);

    await succeed(other, 'PUT check/fail/service:web');
    const healths = await Promise.all(
      [one, other, stranger].map((call) => call('GET health/service/name/web')),
    );
    expect(healths.map(({ status }) => status)).toEqual([200, 503, 503]);
    expect(healths.map((answer) => answer.json<unknown[]>().length)).toEqual([2, 2, 2]);

    const token = await tokenWith(dc1, 'db', 'service "db" { policy = "write" }');
    expect(await idsOf(callsOf(federation, { token }), 'services', 'Service == "web"')).toEqual([]);
  });
});

test('with list_all, a list without a filter has the instances of all callers', async () => {
  await inFederation(oneServer('list_all = true'), async ({ federation }) => {
    await succeed(callsOf(federation, { forwardedFor: '10.7.0.1' }), 'PUT service/register', WEB);
    const call = callsOf(federation, { forwardedFor: '10.7.0.2' });
    expect(await idsOf(call, 'services')).toEqual(['web@10.7.0.1']);
    expect(await idsOf(call, 'checks')).toEqual(['service:web@10.7.0.1']);
  });
});

test("a long list is sent in parts, with each id once, and the caller's own check first", async () => {
  await inFederation(oneServer(), async ({ federation, dc1 }) => {
    const probe = { CheckID: 'port', TCP: 'localhost:80', Interval: '1h' };
    const register = (call: AgentCall, ID: string, Address: string): Promise<void> => {
      const Checks = [{ TTL: '1h', CheckID: `beat-${ID}`, Notes: 'x'.repeat(20_000) }, probe];
      return succeed(call, 'PUT service/register', { ID, Name: ID.slice(0, 3), Address, Checks });
    };
    const balanced = callsOf(federation);
    for (let at = 1; at <= 60; at += 1) await register(balanced, `web-${at}`, `10.7.1.${at}`);
    const own = callsOf(federation, { forwardedFor: '10.7.0.1' });
    await register(own, 'zed', '10.7.0.1');
    const answer = await own('GET checks');
    expect(answer.text.startsWith('{"beat-zed"')).toBe(true);
    expect(answer.text.match(/"port":/g)).toHaveLength(1);
    expect(answer.json()).toMatchObject({ port: { ServiceID: 'zed' } });
    expect(Object.keys(answer.json())).toHaveLength(62);
    expect(await idsOf(own, 'checks', 'CheckID matches "-60$"')).toEqual(['beat-web-60']);
    const token = await tokenWith(dc1, 'web', 'service "web" { policy = "read" }');
    expect(
      await idsOf(callsOf(federation, { forwardedFor: '10.7.0.1', token }), 'checks'),
    ).toHaveLength(61);
  });
});

test('a list of some hundred instances is sorted by id', async () => {
  await inFederation(oneServer(), async ({ federation }) => {
    const call = callsOf(federation);
    const ids = Array.from({ length: 300 }, (_, at) => `${at % 2 === 0 ? 'api' : 'Web'}-${at}`);
    const Address = '10.7.0.1';
    await Promise.all(
      ids.map((ID) => succeed(call, 'PUT service/register', { ...WEB, ID, Address })),
    );
    expect(await idsOf(call, 'services')).toEqual(ids.sort());
  });
});

test('behind two proxies, an instance without an address gets that of its caller', async () => {
  await inFederation(oneServer('trusted_proxies = ["34.1.0.0/16"]'), async ({ federation }) => {
    const call = callsOf(federation, { forwardedFor: '10.9.9.9, 10.7.0.1,34.1.0.5' });
    await succeed(call, 'PUT service/register', WEB);
    await succeed(call, 'PUT check/pass/service:web');
    const { answers } = await federation.agent('dc1').resolve('web.service.consul');
    expect(answers.map(({ data }) => data)).toEqual(['10.7.0.1']);
  });
});
