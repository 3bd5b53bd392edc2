import type { Explanation, UiService, UiServiceDetail } from '@konsul/client/api';
import { expect, test } from 'vitest';
import { inFederation } from '../federation/simulated-calls.js';
import { behindBalancer, callsOf, succeed } from './balanced-calls.js';
import { addressesIn, causeNames, HeartbeatFleet, tokenWith } from './heartbeat-fleet.js';

const ONE_SERVER = { datacenters: ['dc1'], config: behindBalancer };

test('heartbeats for a lost instance raise a condition until two minutes after the last', async () => {
  await inFederation(ONE_SERVER, async ({ federation, dc1 }) => {
    await new HeartbeatFleet(federation, 'dc1', ['10.7.0.1']).start('web');
    const lost = new HeartbeatFleet(federation, 'dc1', ['10.7.0.2']);
    await lost.start('web');
    await dc1.ok('PUT catalog/deregister', { Node: 'agentless-10-7-0-2' });
    await federation.sleep(50_000);
    expect(await causeNames(dc1, 'dc1')).toEqual([]);
    await federation.sleep(30_000);
    expect(await causeNames(dc1, 'web')).toEqual(['instance-unknown']);
    const { Causes } = await dc1.ok<Explanation>('GET internal/explain/dc1');
    expect(Causes[0]?.Evidence).toContain('the latest is for "service:web" from "10.7.0.2"');
    lost.isBeating = false;
    await federation.sleep(140_000);
    expect(await causeNames(dc1, 'dc1')).toEqual([]);
  });
});

test('a service of which the catalog lists no instance is explained by the unknown heartbeats', async () => {
  const options = { ...ONE_SERVER, datacenters: ['dc1', 'dc2'] };
  await inFederation(options, async ({ federation, dc1 }) => {
    const names = ['gone', 'abroad', 'hidden'];
    await new HeartbeatFleet(federation, 'dc2', ['10.7.2.1']).start('abroad');
    const dead = new HeartbeatFleet(federation, 'dc1', ['10.7.0.1']);
    await dead.start('hidden');
    dead.isBeating = false;
    for (const name of names) await new HeartbeatFleet(federation, 'dc1', ['10.7.0.2']).start(name);
    await dc1.ok('PUT catalog/deregister', { Node: 'agentless-10-7-0-2' });
    await federation.sleep(130_000);
    for (const name of names) expect(await causeNames(dc1, name)).toContain('instance-unknown');
    const misspelt = await dc1.ok<Explanation>('GET internal/explain/consol');
    expect(misspelt).toMatchObject({ Kinds: [], Suggestion: 'consul' });
    expect(await causeNames(dc1, 'consul')).toEqual([]);
  });
});

test('the explanation of a service that has lost all its instances shows their heartbeats', async () => {
  await inFederation(ONE_SERVER, async ({ federation, dc1 }) => {
    await new HeartbeatFleet(federation, 'dc1', ['10.7.0.1']).start('web');
    await dc1.ok('PUT catalog/deregister', { Node: 'agentless-10-7-0-1' });
    await federation.sleep(80_000);
    expect(await causeNames(dc1, 'web')).toContain('instance-unknown');
    expect(await causeNames(dc1, 'web.service.consul')).toContain('instance-unknown');
    expect(await causeNames(dc1, 'consul')).toEqual([]);
    const misspelled = await dc1.ok<Explanation>('GET internal/explain/consol');
    expect(misspelled).toMatchObject({ Kinds: [], Suggestion: 'consul' });
    const token = await tokenWith(dc1, 'no-nodes', 'operator = "read"');
    expect(await causeNames(dc1.as(token), 'web')).not.toContain('instance-unknown');
  });
});

test('a client that registers again after each 404 raises nothing', async () => {
  await inFederation(ONE_SERVER, async ({ federation, dc1 }) => {
    const call = callsOf(federation, { forwardedFor: '10.7.0.1' });
    for (let count = 0; count < 3; count += 1) {
      await federation.sleep(20_000);
      expect((await call('PUT check/pass/service:web')).status).toBe(404);
      await succeed(call, 'PUT service/register', { Name: 'web', Check: { TTL: '30s' } });
      await succeed(call, 'PUT check/pass/service:web');
      await succeed(call, 'PUT service/deregister/web');
    }
    await federation.sleep(10_000);
    expect(await causeNames(dc1, 'dc1')).toEqual([]);
  });
});

test("heartbeats without service:write, and those for a server's own check, raise nothing", async () => {
  const config: typeof behindBalancer = (place) =>
    `${behindBalancer(place)}\ncheck { id = "backup" name = "backup" ttl = "1h" status = "passing" }`;
  await inFederation({ ...ONE_SERVER, config }, async ({ federation, dc1 }) => {
    const token = await tokenWith(dc1, 'reader', 'service_prefix "" { policy = "read" }');
    for (let count = 0; count < 5; count += 1) {
      await federation.sleep(20_000);
      await callsOf(federation, { token })('PUT check/pass/service:web');
      await succeed(callsOf(federation), 'PUT check/pass/backup');
    }
    expect(await causeNames(dc1, 'dc1')).toEqual([]);
  });
});

test('the ping of consul-esm is reported as a check that is not run', async () => {
  await inFederation(ONE_SERVER, async ({ dc1, until }) => {
    for (const [Node, isPinged] of Object.entries({ db: 'true', other: 'false' })) {
      await dc1.ok('PUT catalog/register', {
        Node,
        Address: '10.7.0.1',
        NodeMeta: { 'external-node': 'true', 'external-probe': isPinged },
        Check: { CheckID: 'externalNodeHealth', Name: 'External Node Status', Status: 'passing' },
      });
    }
    await until(async () => (await causeNames(dc1, 'dc1-server1')).includes('check-not-run'));
    const Output = 'Not run: servers do not ping nodes, as consul-esm does';
    await until(async () => (await dc1.ask('GET health/node/db')).text.includes(Output));
    expect(await dc1.ok('GET health/node/db')).toMatchObject([{ Status: 'passing' }]);
    expect(await dc1.ok('GET health/node/other')).toMatchObject([{ Output: '' }]);
  });
});

test('pages and explanations count hidden instances, know their nodes, and suspect the token', async () => {
  await inFederation(ONE_SERVER, async ({ federation, dc1 }) => {
    await new HeartbeatFleet(federation, 'dc1', ['10.7.0.1']).start('web');
    const token = await tokenWith(dc1, 'web', 'service "web" { policy = "write" }');
    await new HeartbeatFleet(federation, 'dc1', addressesIn('10.7.1', 7)).start('web', {}, token);
    const { AccessorID } = await dc1.as(token).ok<{ AccessorID: string }>('GET acl/token/self');
    await dc1.ok(`DELETE acl/token/${AccessorID}`);
    await federation.sleep(70_000);
    const [cause] = (await dc1.ok<Explanation>('GET internal/explain/web')).Causes;
    expect(cause?.Text).toContain('the servers have accepted no recent heartbeat');
    expect(cause?.Cure).toContain('its token has expired');

    await federation.sleep(60_000);
    const Verdict = { Detail: '7 instances without an agent stayed critical, and are hidden.' };
    expect(await dc1.ok<UiServiceDetail>('GET internal/ui/service/web')).toMatchObject({ Verdict });
    const services = await dc1.ok<UiService[]>('GET internal/ui/services');
    const listed = services.find(({ Name }) => Name === 'web');
    expect(listed).toMatchObject({ InstanceCount: 1, InstancesHidden: 7, Verdict });
    const ofNode = await dc1.ok<Explanation>('GET internal/explain/agentless-10-7-1-1');
    expect(ofNode).toMatchObject({ Kinds: ['node'], Causes: [{ Cause: 'instance-delisted' }] });
    expect(ofNode.Suggestion).toBeUndefined();
  });
});
