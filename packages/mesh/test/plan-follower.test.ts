import { once } from 'node:events';
import type { Transport } from '@konsul/client';
import { expect, onTestFinished, test } from 'vitest';
import type { SidecarPlan } from '../src/core/mesh-plan.js';
import { planSidecar } from '../src/core/plan-sidecar.js';
import { PlanFollower } from '../src/node/plan-follower.js';
import { Call, callOnce, FakeMesh, startBehindProxy, startCaller } from './fake-mesh.js';

const accessOf = (DefaultAllow: boolean) => ({ Intentions: [], DefaultAllow, Regions: [] });

/** Follows the sidecar of `web` over a transport whose reads of dc2 wait for `release`. */
async function followSidecar(refuse: (target: string) => string | undefined = () => undefined) {
  const mesh = await FakeMesh.create();
  const { agent } = mesh;
  const register = (...upstreams: readonly object[]): void => {
    const Upstreams = upstreams.map((one) => ({ DestinationName: 'db', LocalBindPort: 1, ...one }));
    const settings = { DestinationServiceName: 'web', Upstreams };
    agent.set('agent/service/p', { ID: 'p', Kind: 'connect-proxy', Proxy: settings });
  };
  register({}, { LocalBindPort: 2 });
  agent.set('connect/access/web', accessOf(true));
  mesh.list('health/connect/db', [1]);
  mesh.list('health/connect/db?dc=dc2', [2]);
  let release = (): void => undefined;
  const released = new Promise<void>((resolve) => {
    release = resolve;
  });
  const open: string[] = [];
  const transport: Transport = async ({ target, signal = new AbortController().signal }) => {
    const text = refuse(target);
    if (text !== undefined) return { status: 500, headers: {}, body: Buffer.from(text) };
    open.push(target);
    try {
      if (target.includes('dc=dc2')) await released;
      const answer = await agent.send({ path: target, signal });
      const headers = { 'x-consul-index': String(answer.index) };
      return { status: answer.status, headers, body: Buffer.from(answer.text) };
    } finally {
      open.splice(open.indexOf(target), 1);
    }
  };
  const { clock, rng, logger } = mesh.world();
  const follower = new PlanFollower({ transport, clock, rng, logger });
  onTestFinished(() => follower.stop());
  let plan: Partial<SidecarPlan> = {};
  await follower.follow(planSidecar, {
    input: { id: 'p', datacenter: 'dc1' },
    onPlan: (next) => {
      plan = next.type === 'plan' ? next : {};
    },
  }).started;
  const ports = () =>
    plan.upstreams?.flatMap(({ routes }) =>
      routes[0]?.shares[0]?.targets.flatMap(({ addresses }) => addresses.map(({ port }) => port)),
    );
  const openOf = (part: string): number => open.filter((one) => one.includes(part)).length;
  await expect.poll(ports).toEqual([1, 1]);
  return { mesh, agent, follower, register, release, openOf, ports, plan: () => plan };
}

test('a far datacenter holds back neither access rules nor the addresses of the old routes', async () => {
  const { mesh, agent, release, openOf, ports, plan } = await followSidecar();
  agent.set('config/service-resolver', [{ Name: 'db', Redirect: { Datacenter: 'dc2' } }]);
  // Instances and gateways are read together, and once for both upstreams.
  await expect.poll(() => openOf('dc=dc2')).toBe(2);
  agent.set('connect/access/web', accessOf(false));
  await expect.poll(() => plan().access?.isAllowedByDefault).toBe(false);
  const { access } = plan();
  mesh.list('health/connect/db', [3]);
  await expect.poll(ports).toEqual([3, 3]);
  release();
  await expect.poll(ports).toEqual([2, 2]);
  expect(plan().access).toBe(access);
  await expect.poll(() => openOf('health/connect/db')).toBe(1);
});

test('a changed upstream keeps its old plan until the new one is known, and a stop ends all reads', async () => {
  const { follower, register, release, openOf, ports } = await followSidecar();
  register({ Datacenter: 'dc2' });
  await expect.poll(() => openOf('dc=dc2')).toBe(2);
  expect(ports()).toEqual([1, 1]);
  release();
  await expect.poll(ports).toEqual([2]);
  follower.stop();
  await expect.poll(() => openOf('')).toBe(0);
  const late = follower.follow(() => 1, { input: 0, onPlan: () => undefined });
  await expect(late.started).rejects.toThrow('the reads were stopped');
});

test('a refused token admits nobody, until it is accepted again', async () => {
  const { agent, plan, mesh } = await followSidecar();
  agent.forbidden.set('connect/access', 'ACL not found');
  agent.set('connect/access/web', accessOf(true));
  await expect
    .poll(() => plan().access)
    .toMatchObject({ isAllowedByDefault: false, rules: [], refusal: 'ACL not found' });
  expect(String(mesh.warnings)).toMatch(
    /outdated path=\S*connect\/access\/web .* 403: ACL not found/,
  );
  agent.forbidden.clear();
  await expect.poll(() => plan().access?.isAllowedByDefault).toBe(true);
});

test('servers that lack the read of access rules lead to the fallback, until they are upgraded', async () => {
  let error: string | undefined = "rpc: can't find method Intention.Access";
  const { plan } = await followSidecar((path) => (path.includes('/access/') ? error : undefined));
  expect(plan().access).toMatchObject({ isExact: false, isAllowedByDefault: false });
  error = undefined;
  await expect.poll(() => plan().access).toMatchObject({ isExact: true, isAllowedByDefault: true });
});

test('the built-in proxy judges its callers by the plan, and admits no stranger without the agent', async () => {
  const mesh = await FakeMesh.create();
  const { agent } = mesh;
  agent.set('connect/access/db', accessOf(true));
  mesh.list('health/connect/db', [(await startBehindProxy(mesh, 'db')).port]);
  const port = await startCaller(mesh);
  agent.isAway = true;
  expect(await callOnce(port)).toBe('ended');
  agent.isAway = false;
  const call = new Call(port);
  expect(await call.ask('1')).toBe('db:1');
  // The fake's `authorize` still allows everybody.
  agent.set('connect/access/db', { ...accessOf(true), Regions: [{ Datacenters: ['eu-*'] }] });
  await once(call.socket, 'end');
});
