import { createClient } from '@konsul/client';
import { identityUri } from '@konsul/mesh/core';
import type { SidecarPlan } from '@konsul/mesh/core/internal';
import { decideAccess, meshWorld, PlanFollower, planSidecar } from '@konsul/mesh/internal';
import { expect, onTestFinished, test } from 'vitest';
import { startTestAgent } from '../src/testing/index.js';

test('the plan of a sidecar follows a real agent, and admits the callers that it authorises', async () => {
  const running = await startTestAgent();
  onTestFinished(() => running.stop());
  const client = createClient({ agent: running.address });
  onTestFinished(() => client.close());
  const write = (body: object) => client.call('PUT /v1/config', { body: body as never });
  const Upstreams = [{ DestinationName: 'db', LocalBindPort: 9191 }];
  for (const [Name, settings] of Object.entries({ web: { Upstreams }, db: {} })) {
    const Connect = {
      SidecarService: { Proxy: settings, Checks: [{ TTL: '1h', Status: 'passing' }] },
    };
    const body = { Name, Port: 8080, Connect } as never;
    await client.call('PUT /v1/agent/service/register', { body });
  }
  const { clock, rng, logger } = meshWorld({ client });
  const follower = new PlanFollower({ transport: client.connection.send, clock, rng, logger });
  onTestFinished(() => follower.stop());
  let plan: SidecarPlan | undefined;
  await follower.follow(planSidecar, {
    input: { id: 'web-sidecar-proxy', datacenter: 'dc1' },
    onPlan: (next) => {
      plan = next.type === 'plan' ? next : undefined;
    },
  }).started;

  await write({ Kind: 'service-defaults', Name: 'db', Protocol: 'http' });
  const route = { Match: { HTTP: { PathExact: '/a' } }, Destination: { RequestTimeout: '2s' } };
  await write({ Kind: 'service-router', Name: 'db', Routes: [route] });
  const shares = [{ targets: [{ addresses: [{ weight: 1 }] }] }];
  await expect
    .poll(() => plan?.upstreams)
    .toMatchObject([{ protocol: 'http', routes: [{ requestTimeoutMs: 2000 }, { shares }] }]);
  await expect.poll(() => plan?.certificates?.privateKeyPem).toContain('PRIVATE KEY');

  const Permissions = [{ Action: 'deny', HTTP: { PathPrefix: '/admin' } }];
  const denied = ['Shop', 'Äpi'].map((Name) => ({ Name, Action: 'deny' }));
  const Sources = [...denied, { Name: 'shop', Action: 'allow' }, { Name: 'ui', Permissions }];
  await write({ Kind: 'service-intentions', Name: 'web', Sources });
  const ofAll = [
    { Name: 'cron', Action: 'deny' },
    { Name: 'ui', Action: 'deny' },
  ];
  await write({ Kind: 'service-intentions', Name: '*', Sources: ofAll });
  await expect.poll(() => plan?.access.rules.length).toBe(6);
  const holder = { type: 'service', trustDomain: 'x.consul', datacenter: 'dc1' } as const;
  for (const service of ['shop', 'SHOP', 'Äpi', 'äpi', 'ui', 'UI', 'cron', 'other']) {
    const ClientCertURI = identityUri({ ...holder, service });
    const body = { Target: 'web', ClientCertURI };
    const answer = await client.call('POST /v1/agent/connect/authorize', { body });
    const { Authorized, Permissions: permissions, DefaultAllow: isAllowedByDefault } = answer;
    expect(plan && decideAccess(plan.access, ClientCertURI), service).toEqual(
      permissions ? { permissions, isAllowedByDefault } : Authorized,
    );
  }
});
