// The cores assert their own state, so no input of a peer may make them throw.
import { seededRng } from '@konsul/runtime';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { ADVERT_COUNT_MAX, type Advert } from './advert.js';
import { AdvertLog } from './advert-log.js';
import type { Neighbour } from './neighbour.js';
import { ReachCore } from './reach-core.js';
import type { ReachInput } from './reach-messages.js';
import { RouterCore } from './router-core.js';
import type { RouterInput } from './router-messages.js';
import type { RouterServer } from './router-server.js';

const serverOf = (datacenter: string, name: string): RouterServer => ({
  name,
  datacenter,
  endpoint: { host: name, port: 8300 },
});
const SERVERS = [
  serverOf('a', 'a1'),
  serverOf('a', 'a2'),
  serverOf('b', 'b1'),
  serverOf('c', 'c1'),
];
const NEIGHBOURS: readonly Neighbour[] = SERVERS.map((server) => ({ areaId: 'wan', server }));

const name = fc.constantFrom('own', 'a', 'b', 'c', 'x', 'y');
const version = fc.constantFrom(0, 1, 2, 3, 9, 40, 2 ** 53, -1);
const advert = fc.record({
  path: fc.array(name, { maxLength: 4 }),
  costMs: fc.constantFrom(0, 1, 50, 1e308, Infinity, -5, Number.NaN),
  revision: fc.nat(2),
});
/** Lists that are too long for one neighbour, alone or together. */
const longList = fc
  .tuple(fc.nat(2), fc.constantFrom(150, ADVERT_COUNT_MAX, ADVERT_COUNT_MAX + 1))
  .map(([prefix, length]): Advert[] =>
    Array.from({ length }, (_, at) => ({ path: [`far${prefix}-${at}`], costMs: 1 })),
  );
const cursor = { epoch: fc.nat(1), version };
const delta = fc.record({ since: version, withdrawn: fc.array(name, { maxLength: 2 }), ...cursor });
const adverts = fc.oneof({ weight: 9, arbitrary: fc.array(advert, { maxLength: 5 }) }, longList);
const reachStep = fc.record({
  type: fc.constantFrom('answered', 'answered', 'advertised', 'asked', 'publish', 'change', 'tick'),
  message: fc.record({ adverts, delta }, { requiredKeys: ['adverts'] }),
  cursor: fc.record(cursor),
  choice: fc.nat(15),
  waitMs: fc.constantFrom(0, 0, 30, 500),
});

test('no advert or cursor breaks an invariant of the routes', async () => {
  let relayedCount = 0;
  const steps = fc.array(reachStep, { minLength: 20, maxLength: 30 });
  const property = fc.property(steps, (all) => {
    let [nowMs, policy] = [0, 15];
    const core = new ReachCore({
      localDatacenter: 'own',
      neighbours: () => NEIGHBOURS.filter((_, at) => at !== policy % 8),
      mayRelay: (neighbour, target) => policy % 3 === 0 || neighbour < target,
      isDirectOnly: (datacenter) => policy === 5 && datacenter === 'b',
      policyVersion: () => policy,
      epoch: 1,
    });
    const open: number[] = [];
    const step = (input: ReachInput): void => {
      for (const effect of core.step(input, nowMs))
        if (effect.type === 'heartbeat') open.push(effect.heartbeatId);
    };
    step({ type: 'tick' });
    for (const heartbeatId of open.splice(0)) step({ type: 'answered', heartbeatId, adverts: [] });
    for (const { type, message, cursor, choice, waitMs } of all) {
      const { datacenter, name: serverName } = SERVERS[choice % SERVERS.length] as RouterServer;
      // The answer may be late, or a second one.
      const heartbeatId = open.at(-1 - (choice % 6)) ?? 0;
      if (type === 'answered') step({ type, heartbeatId, ...message });
      if (type === 'advertised') step({ type, datacenter, serverName, ...message });
      if (type === 'asked') step({ type, datacenter, serverName, cursor });
      if (type === 'publish') step({ type, revision: choice });
      if (type === 'change') policy = choice;
      nowMs += waitMs;
      step({ type: 'tick' });
      core.answerFor(datacenter, cursor);
      if (core.wasRelayed('x')) relayedCount += 1;
    }
  });
  await fc.assert(property, { numRuns: 40 });
  expect(relayedCount).toBeGreaterThan(0);
});

const routerStep = fc.record({
  type: fc.constantFrom(
    ...(['server-joined', 'server-left', 'call-failed', 'server-not-serving'] as const),
    ...(['server-silent', 'ping-finished', 'ping-finished', 'ping-finished', 'tick'] as const),
  ),
  choice: fc.nat(2),
  isAlive: fc.boolean(),
  serving: fc.constantFrom('serving', 'serving', 'uncertain', 'not-serving'),
});

test('no report about a server, and no late or repeated ping, breaks an invariant of its list', async () => {
  const timings = {
    rebalanceIntervalMs: 500,
    rebalanceJitterMs: 0,
    rebalanceConnectionsPerSecond: 64,
    offlineCheckIntervalMs: 1000,
  };
  const property = fc.property(fc.array(routerStep, { minLength: 30, maxLength: 40 }), (steps) => {
    const rng = seededRng(1);
    const core = new RouterCore({ localDatacenter: 'own', timings, distanceOf: () => 0, rng });
    const joined = new Set<string>();
    let lastPingId = 0;
    core.step({ type: 'area-added', areaId: 'wan' }, 0);
    for (const [at, { choice, ...step }] of steps.entries()) {
      const server = serverOf('a', `s${at < 3 ? at : choice}`);
      const type = at < 3 ? 'server-joined' : step.type;
      const place = { areaId: 'wan', server, pingId: lastPingId - choice, ...server };
      const input: RouterInput = { ...step, ...place, type };
      for (const effect of core.step(input, at * 200))
        if (effect.type === 'ping') lastPingId = effect.pingId;
      if (type === 'server-joined') joined.add(server.name);
      if (type === 'server-left') joined.delete(server.name);
    }
    const listed = core.servers('wan', 'a').map((server) => server.name);
    expect(listed.sort()).toEqual([...joined].sort());
  });
  await fc.assert(property, { numRuns: 60 });
});

test('a log refuses a change that its neighbour would never get', () => {
  const log = new AdvertLog({ epoch: 1, version: 1 });
  const put = (target: string, at: number): void =>
    log.put(target, { path: [target], costMs: 1 }, at);
  put('a', 2);
  put('b', 2);
  log.after(undefined);
  expect(() => put('c', 2)).toThrow('a version that is not new');
  for (let at = 0; at < ADVERT_COUNT_MAX; at += 1) put(`far${at}`, 3);
  expect(() => log.after(undefined)).toThrow('more adverts than fit a message');
});
