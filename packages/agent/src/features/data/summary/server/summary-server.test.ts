import { createFederationRouter, type FederationRouter } from '@konsul/federation-router';
import { hostOutputs, type Metrics, seededRng, silentLogger } from '@konsul/runtime/internal';
import { VirtualClock } from '@konsul/simulation';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { encodeCommand } from '../../../../../test/support/commands.js';
import { checkWith, serviceWith } from '../../../../../test/support/definitions.js';
import type { ServerModule, ServerParts } from '../../../../cluster/server-module.js';
import { RequestError } from '../../../../request/request-error.js';
import type { Requester, RequestOptions } from '../../../../request/requester.js';
import { StateHolder } from '../../../../store/state-holder.js';
import { stateSchema } from '../../../state-machine.js';
import { catalogDatacenters } from '../../catalog/endpoints.js';
import { summaryInstances, summaryServices } from '../../catalog/lookup-endpoints.js';
import type { GlobalLookup, GlobalPiece } from '../../catalog/lookup-messages.js';
import type { ServiceDefinition } from '../../catalog/model.js';
import { summaryServer } from './summary-server.js';

const NAMES = ['dc1', 'dc2', 'dc3'];
const NEVER: Promise<never> = new Promise(() => undefined);

/** A datacenter with one server in memory. */
interface Site {
  readonly holder: StateHolder;
  readonly module: ServerModule;
  /** The number of calls from other datacenters that this one has answered. */
  callCount: number;
  isDead: boolean;
}

let clock: VirtualClock;
let sites: Map<string, Site>;
let refusals: unknown[];
/** The datacenter name that dc3 claims in its answers. */
let mask: string;
/** The datacenters to which a route leads. */
let listed: readonly string[];

beforeEach(() => {
  clock = new VirtualClock();
  refusals = [];
  mask = 'dc3';
  listed = NAMES;
  sites = new Map(NAMES.map((name) => [name, createSite(name)]));
});
afterEach(async () => {
  for (const { module } of sites.values()) await module.stop?.();
});

function siteOf(name: string): Site {
  const site = sites.get(name);
  if (site === undefined) throw new RequestError('NO_PATH_TO_DATACENTER', name);
  return site;
}

function answerOf({ module }: Site, name: string): (request: unknown, asker: object) => unknown {
  const found = module.answers?.find(([answered]) => answered === name);
  if (found === undefined) throw new Error(`nothing answers ${name}`);
  return found[1] as (request: unknown, asker: object) => unknown;
}

function createSite(datacenter: string): Site {
  const holder = new StateHolder(stateSchema);
  const requester = {
    async serve(
      { name }: { readonly name: string },
      request: unknown,
      { datacenter: to = datacenter }: RequestOptions = {},
    ): Promise<unknown> {
      if (name === catalogDatacenters.name) return [datacenter, ...listed];
      const site = siteOf(to);
      if (site.isDead) return await NEVER;
      site.callCount += 1;
      const asker = { token: '', neighbour: datacenter, may: () => true };
      const page = (await answerOf(site, name)(request, asker)) as { datacenter: string };
      return to === 'dc3' ? { ...page, datacenter: mask } : page;
    },
  } as unknown as Requester;
  const router: FederationRouter = createFederationRouter({
    localDatacenter: datacenter,
    ping: async () => true,
    clock,
    rng: seededRng(1),
  });
  router.addArea('wan');
  for (const name of NAMES) {
    router.serverJoined('wan', { name, datacenter: name, endpoint: { host: name, port: 1 } });
  }
  const metrics = {
    increment: (...counted: unknown[]) => refusals.push(counted),
  } as unknown as Metrics;
  const parts = {
    context: {
      config: {
        datacenter,
        failoverReturnMs: 30_000,
        consulLinks: [],
        acl: { isEnabled: false, tokens: {} },
      },
      clock,
      rng: seededRng(2),
      ...hostOutputs({ logger: silentLogger }),
      metrics,
    },
    holder,
    router,
    clusterId: () => `cluster of ${datacenter}`,
    requester: () => requester,
    use: () => ({
      mayLearn: () => true,
      // No route carries a revision, so the sources are polled.
      reach: { routesTo: () => [], silenceMsOf: () => undefined, onRevised() {} },
      dataLossGuard: { regionsBlocker: () => undefined },
    }),
  } as unknown as ServerParts;
  const module = summaryServer(parts);
  module.connect?.(requester as never);
  return { holder, module, callCount: 0, isDead: false };
}

/** Registers a service on a node of its own, with a check. */
function register(
  datacenter: string,
  name: string,
  status: 'passing' | 'critical',
  more: Partial<ServiceDefinition> = {},
): void {
  const { holder } = siteOf(datacenter);
  const failover = [
    { datacenter: 'dc2', instanceCount: 1 },
    { datacenter: 'dc3', instanceCount: 0 },
  ];
  const entry = encodeCommand({
    type: 'register',
    node: {
      node: `${datacenter}-${name}`,
      id: '',
      address: '10.0.0.1',
      datacenter,
      taggedAddresses: { lan: '10.0.0.1', wan: `192.0.2.${datacenter.slice(2)}` },
      meta: {},
    },
    skipNodeUpdate: false,
    service: serviceWith({ id: 'web', service: 'web', failover, ...more }),
    checks: [checkWith({ checkId: 'c', serviceId: 'web', status })],
  });
  holder.apply(entry, holder.appliedIndex + 1);
}

/** Lets time pass in small steps, so that calls are answered in between. */
async function pass(ms: number): Promise<void> {
  for (let passed = 0; passed < ms; passed += 100) {
    clock.advanceBy(100);
    await new Promise((resolve) => setImmediate(resolve));
  }
}

async function lookUp(scope: string, more: Partial<GlobalLookup> = {}): Promise<string[]> {
  const lookup = { service: 'web', tags: [], passingOnly: false, scope, targets: [], ...more };
  const asker = { token: '', neighbour: undefined };
  const answer = answerOf(siteOf('dc1'), summaryInstances.name)(lookup, asker);
  await pass(100);
  return ((await answer) as GlobalPiece[]).flatMap(({ instances }) =>
    instances.map(({ node }) => `${node.node} ${node.address}`),
  );
}

test('a service is found in all datacenters, abroad by its WAN address, without a call', async () => {
  for (const datacenter of NAMES) register(datacenter, 'a', 'passing');
  register('dc2', 'b', 'critical');
  await pass(1500);
  const calls = [...sites.values()].map(({ callCount }) => callCount);
  const site = siteOf('dc1');
  const lookup = { service: 'WEB', tags: [], passingOnly: false, scope: 'everywhere', targets: [] };
  const found = (await answerOf(site, summaryInstances.name)(lookup, {
    token: '',
    neighbour: undefined,
  })) as GlobalPiece[];
  expect([...sites.values()].map(({ callCount }) => callCount)).toEqual(calls);
  expect(found.map(({ covered, instances: [one] }) => covered ?? one?.node.address)).toEqual([
    { datacenter: 'dc1', service: 'web', ageMs: 0, linkType: 'own', passing: 1, warning: 0 },
    '10.0.0.1',
    expect.objectContaining({ datacenter: 'dc2', linkType: 'wan', passing: 1 }),
    '192.0.2.2',
    expect.objectContaining({ datacenter: 'dc3', linkType: 'wan', passing: 1 }),
    '192.0.2.3',
  ]);
});

test('a change arrives within about a second; a dead datacenter leaves after 4 s', async () => {
  for (const datacenter of NAMES) register(datacenter, 'a', 'passing');
  await pass(1500);
  register('dc2', 'a', 'critical');
  await pass(1500);
  expect(await lookUp('everywhere')).toEqual(['dc1-a 10.0.0.1', 'dc3-a 192.0.2.3']);
  siteOf('dc3').isDead = true;
  await pass(4500);
  expect(await lookUp('everywhere')).toEqual(['dc1-a 10.0.0.1']);
  siteOf('dc3').isDead = false;
  await pass(3500);
  expect((await lookUp('everywhere')).sort()).toEqual(['dc1-a 10.0.0.1', 'dc3-a 192.0.2.3']);
});

test('when all other datacenters are lost, every global answer has the own services alone', async () => {
  for (const datacenter of NAMES) {
    register(datacenter, 'a', 'passing');
    register(datacenter, 'b', 'passing', { service: `only-${datacenter}` });
  }
  await pass(1500);
  for (const name of ['dc2', 'dc3']) siteOf(name).isDead = true;
  await pass(5000);
  expect(await lookUp('global-name')).toEqual(['dc1-a 10.0.0.1']);
  expect(await lookUp('everywhere', { service: 'only-dc2' })).toEqual([]);
  const targets = [{ datacenter: 'dc2', instanceCount: 0 }];
  expect(await lookUp('failover', { service: 'only-dc2', targets })).toEqual([]);
  const list = answerOf(siteOf('dc1'), summaryServices.name);
  const services = (await list({}, { neighbour: undefined, may: () => true })) as {
    service: string;
  }[];
  expect(services.map(({ service }) => service)).toEqual(['only-dc1', 'web']);
});

test('the services of all datacenters are listed with the tags of all', async () => {
  register('dc1', 'a', 'passing');
  register('dc2', 'a', 'critical', { service: 'db', tags: ['v2'] });
  register('dc3', 'a', 'passing', { tags: ['v3'] });
  await pass(1500);
  const list = answerOf(siteOf('dc1'), summaryServices.name);
  const everywhere = [
    { service: 'db', tags: ['v2'] },
    { service: 'web', tags: ['v3'] },
  ];
  expect(await list({}, { neighbour: undefined, may: () => true })).toEqual(everywhere);
  expect(await list({}, { neighbour: 'dc2', may: () => true })).toEqual([
    { service: 'web', tags: [] },
  ]);
  const withNodes = (...names: string[]): unknown =>
    list(
      {},
      {
        may: ({ name, isAny }: { name: string; isAny?: boolean }) => isAny ?? names.includes(name),
      },
    );
  expect(await withNodes('dc3-a')).toEqual([{ service: 'db', tags: [] }, everywhere[1]]);
  expect(await withNodes('dc1-a')).toEqual(everywhere.map((one) => ({ ...one, tags: [] })));
});

test('a datacenter that speaks in the name of another one is refused and counted', async () => {
  register('dc3', 'a', 'passing');
  mask = 'dc2';
  await pass(1500);
  expect(await lookUp('everywhere')).toEqual([]);
  const labels = { datacenter: 'dc3', reason: 'foreign' };
  expect(refusals).toContainEqual(['summary.refused', 1, labels]);
});

test('the first failover target with a healthy instance takes over, in the number it is given', async () => {
  register('dc1', 'a', 'critical');
  for (const name of ['a', 'b']) register('dc3', name, 'passing');
  await pass(1500);
  expect(await lookUp('own-failover')).toEqual(['dc3-a 192.0.2.3', 'dc3-b 192.0.2.3']);
  for (const name of ['a', 'b']) register('dc2', name, 'passing');
  await pass(1500);
  expect(await lookUp('own-failover')).toEqual(['dc2-a 192.0.2.2']);
  expect(await lookUp('own-failover', { passingOnly: true })).toEqual(['dc2-a 192.0.2.2']);
  const targets = [{ datacenter: 'dc3', instanceCount: 0 }];
  expect(await lookUp('failover', { targets })).toHaveLength(2);
});

test('callers come back in steps once instances are healthy again', async () => {
  register('dc1', 'a', 'critical');
  register('dc2', 'a', 'passing');
  await pass(1500);
  const countHome = async (): Promise<number> => {
    let count = 0;
    for (let at = 0; at < 100; at += 1) {
      const lookup = { service: 'web', tags: [], passingOnly: false, targets: [] };
      const answer = answerOf(siteOf('dc1'), summaryInstances.name);
      const asker = { token: '', neighbour: undefined };
      const found = (await answer({ ...lookup, scope: 'own-failover' }, asker)) as GlobalPiece[];
      if (found[0]?.covered?.datacenter === 'dc1') count += 1;
    }
    return count;
  };
  expect(await countHome()).toBe(0);
  register('dc1', 'a', 'passing');
  const counts = [await countHome()];
  for (let quarter = 0; quarter < 4; quarter += 1) {
    await pass(7600);
    counts.push(await countHome());
  }
  expect(counts[0]).toBeLessThan(25);
  expect(counts).toEqual([...counts].sort((left, right) => left - right));
  expect(counts.at(-1)).toBe(100);
});

test('callers come back in steps to a datacenter whose route was lost', async () => {
  register('dc2', 'a', 'passing');
  register('dc3', 'a', 'passing');
  await pass(1500);
  const countFirst = async (): Promise<number> => {
    const lookup = { service: 'web', tags: [], passingOnly: false, targets: [] };
    const answer = answerOf(siteOf('dc1'), summaryInstances.name);
    let count = 0;
    for (let at = 0; at < 100; at += 1) {
      const found = (await answer({ ...lookup, scope: 'global-name' }, {})) as GlobalPiece[];
      const [first] = found.flatMap(({ instances }) => instances);
      if (first?.node.datacenter === 'dc2') count += 1;
    }
    return count;
  };
  expect(await countFirst()).toBe(100);
  listed = ['dc1', 'dc3'];
  await pass(10_000);
  expect(await countFirst()).toBe(0);
  listed = NAMES;
  await pass(2500);
  const count = await countFirst();
  expect(count).toBeGreaterThan(0);
  expect(count).toBeLessThan(25);
  await pass(30_000);
  expect(await countFirst()).toBe(100);
});
