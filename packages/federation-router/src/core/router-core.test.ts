import { seededRng } from '@konsul/runtime/core';
import { describe, expect, test } from 'vitest';
import { RouterCore } from './router-core.js';
import type { RouterEffect } from './router-messages.js';
import type { RouterServer } from './router-server.js';

const timings = {
  rebalanceIntervalMs: 120_000,
  rebalanceJitterMs: 60_000,
  rebalanceConnectionsPerSecond: 64,
  offlineCheckIntervalMs: 10_000,
};

const server = (name: string, datacenter = 'dc2'): RouterServer => ({
  name,
  datacenter,
  endpoint: { host: '127.0.0.1', port: 8300 },
});

function createCore(distances: Readonly<Record<string, number>> = {}, seed = 1): RouterCore {
  return new RouterCore({
    localDatacenter: 'dc1',
    timings,
    rng: seededRng(seed),
    distanceOf: (_, { name }) => distances[name] ?? Number.POSITIVE_INFINITY,
  });
}

/** A core that knows the servers s1, s2 and s3 of dc2 through the area `wan`. */
function createFilledCore(distances?: Readonly<Record<string, number>>): RouterCore {
  const core = createCore(distances);
  core.step({ type: 'area-added', areaId: 'wan' }, 0);
  for (const name of ['s1', 's2', 's3']) {
    core.step({ type: 'server-joined', areaId: 'wan', server: server(name) }, 0);
  }
  return core;
}

const headName = (core: RouterCore, datacenter = 'dc2'): string => {
  const found = core.findRoute(datacenter);
  return found.type === 'route' ? found.server.name : found.type;
};

/**
 * Answers each ping with the result of `isAlive`, until the core sends no more pings.
 * @returns the names of the pinged servers, in order.
 */
function answerPings(
  core: RouterCore,
  first: readonly RouterEffect[],
  answer: { nowMs: number; isAlive: (name: string) => boolean },
): { asked: string[]; effects: RouterEffect[] } {
  const asked: string[] = [];
  const effects: RouterEffect[] = [];
  const queue = [...first];
  for (let effect = queue.shift(); effect !== undefined; effect = queue.shift()) {
    effects.push(effect);
    if (effect.type !== 'ping') continue;
    asked.push(effect.server.name);
    const isAlive = answer.isAlive(effect.server.name);
    queue.push(
      ...core.step({ type: 'ping-finished', pingId: effect.pingId, isAlive }, answer.nowMs),
    );
  }
  return { asked, effects };
}

describe('finding a route', () => {
  test('an unknown datacenter leads to another error than an unreachable one', () => {
    const core = createFilledCore();
    expect(core.findRoute('dc9').type).toBe('unknown');
    const nowMs = core.nextDeadlineMs() ?? 0;
    answerPings(core, core.step({ type: 'tick' }, nowMs), { nowMs, isAlive: () => false });
    expect(core.findRoute('dc2').type).toBe('unreachable');
  });

  test('the first server of the list gets every call until one fails', () => {
    const core = createFilledCore();
    expect([headName(core), headName(core), headName(core)]).toEqual(['s1', 's1', 's1']);
  });

  test('a failed call moves the first server to the end of the list', () => {
    const core = createFilledCore();
    core.step({ type: 'call-failed', areaId: 'wan', datacenter: 'dc2', name: 's1' }, 1);
    expect(core.servers('wan', 'dc2').map(({ name }) => name)).toEqual(['s2', 's3', 's1']);
  });

  test('several reports of one failure move only one server', () => {
    const core = createFilledCore();
    for (let report = 0; report < 5; report += 1) {
      core.step({ type: 'call-failed', areaId: 'wan', datacenter: 'dc2', name: 's1' }, 1);
    }
    expect(core.servers('wan', 'dc2').map(({ name }) => name)).toEqual(['s2', 's3', 's1']);
  });

  test('gossip failure is only advice: the only server of a datacenter still gets the calls', () => {
    const core = createCore();
    core.step({ type: 'area-added', areaId: 'wan' }, 0);
    core.step({ type: 'server-joined', areaId: 'wan', server: server('only') }, 0);
    core.step({ type: 'server-failed', areaId: 'wan', datacenter: 'dc2', name: 'only' }, 1);
    expect(headName(core)).toBe('only');
  });

  test('a datacenter is removed with its last server', () => {
    const core = createFilledCore();
    for (const name of ['s1', 's2', 's3']) {
      core.step({ type: 'server-left', areaId: 'wan', datacenter: 'dc2', name }, 1);
    }
    expect(core.findRoute('dc2').type).toBe('unknown');
  });

  test('a failure in one area does not affect the route through another area', () => {
    const core = createFilledCore();
    core.step({ type: 'area-added', areaId: 'area-1' }, 0);
    core.step({ type: 'server-joined', areaId: 'area-1', server: server('s1') }, 0);
    const nowMs = core.nextDeadlineMs() ?? 0;
    const pings = core.step({ type: 'tick' }, nowMs);
    const wanOnly = pings.filter((effect) => effect.areaId === 'wan');
    answerPings(core, wanOnly, { nowMs, isAlive: () => false });
    expect(core.findRoute('dc2')).toMatchObject({ type: 'route', areaId: 'area-1' });
  });

  test('removing an area removes its routes', () => {
    const core = createFilledCore();
    core.step({ type: 'area-removed', areaId: 'wan' }, 1);
    expect(core.findRoute('dc2').type).toBe('unknown');
  });
});

describe('checking a server list', () => {
  test('pings each server once, and the first that answers gets the calls', () => {
    const core = createFilledCore();
    const nowMs = core.nextDeadlineMs() ?? 0;
    const { asked } = answerPings(core, core.step({ type: 'tick' }, nowMs), {
      nowMs,
      isAlive: (name) => name === 's3',
    });
    expect(new Set(asked).size).toBe(asked.length);
    expect(headName(core)).toBe('s3');
  });

  test('pings every server before it reports the datacenter as offline', () => {
    const core = createFilledCore();
    const nowMs = core.nextDeadlineMs() ?? 0;
    const { asked, effects } = answerPings(core, core.step({ type: 'tick' }, nowMs), {
      nowMs,
      isAlive: () => false,
    });
    expect([...asked].sort()).toEqual(['s1', 's2', 's3']);
    expect(effects.at(-1)).toEqual({
      type: 'datacenter-offline',
      areaId: 'wan',
      datacenter: 'dc2',
    });
    expect(core.nextDeadlineMs()).toBe(nowMs + 1000);
  });

  test('a server that joins brings an offline datacenter back at once', () => {
    const core = createFilledCore();
    const nowMs = core.nextDeadlineMs() ?? 0;
    answerPings(core, core.step({ type: 'tick' }, nowMs), { nowMs, isAlive: () => false });
    const effects = core.step(
      { type: 'server-joined', areaId: 'wan', server: server('s2') },
      nowMs,
    );
    expect(effects).toEqual([{ type: 'datacenter-online', areaId: 'wan', datacenter: 'dc2' }]);
    expect(core.findRoute('dc2').type).toBe('route');
  });

  test('an answer brings an offline datacenter back', () => {
    const core = createFilledCore();
    let nowMs = core.nextDeadlineMs() ?? 0;
    answerPings(core, core.step({ type: 'tick' }, nowMs), { nowMs, isAlive: () => false });
    nowMs = core.nextDeadlineMs() ?? 0;
    const { effects } = answerPings(core, core.step({ type: 'tick' }, nowMs), {
      nowMs,
      isAlive: () => true,
    });
    expect(effects.at(-1)?.type).toBe('datacenter-online');
    expect(core.findRoute('dc2').type).toBe('route');
  });

  test('a server that left during a check is not added again by it', () => {
    const core = createFilledCore();
    const nowMs = core.nextDeadlineMs() ?? 0;
    const [first] = core.step({ type: 'tick' }, nowMs);
    const asked = first?.type === 'ping' ? first : undefined;
    core.step(
      { type: 'server-left', areaId: 'wan', datacenter: 'dc2', name: asked?.server.name ?? '' },
      nowMs,
    );
    core.step({ type: 'ping-finished', pingId: asked?.pingId ?? 0, isAlive: true }, nowMs);
    expect(core.servers('wan', 'dc2').map(({ name }) => name)).not.toContain(asked?.server.name);
    expect(core.servers('wan', 'dc2')).toHaveLength(2);
  });

  test('the time between checks grows with the size of the pool', () => {
    const core = createFilledCore();
    core.step({ type: 'area-resized', areaId: 'wan', memberCount: 100_000 }, 0);
    const nowMs = core.nextDeadlineMs() ?? 0;
    answerPings(core, core.step({ type: 'tick' }, nowMs), { nowMs, isAlive: () => true });
    expect((core.nextDeadlineMs() ?? 0) - nowMs).toBeCloseTo((100_000 * 15.625) / 3, 6);
  });

  test.each([
    [{ rebalanceIntervalMs: 1000 }, 3400, 53.125, 61],
    [{ rebalanceLoadJitterRatio: 0.5 }, 64_000, 1000, 1500],
    [{ rebalanceLoadJitterRatio: 0.5 }, 10, 120, 180],
  ])('with %o, checks in a pool of %i are %d to %d s apart', (given, memberCount, min, max) => {
    const core = new RouterCore({
      localDatacenter: 'dc1',
      timings: { ...timings, ...given },
      rng: seededRng(1),
      distanceOf: () => 0,
    });
    core.step({ type: 'area-added', areaId: 'wan' }, 0);
    core.step({ type: 'server-joined', areaId: 'wan', server: server('s1') }, 0);
    core.step({ type: 'area-resized', areaId: 'wan', memberCount }, 0);
    const seconds = Array.from({ length: 500 }, () => {
      const nowMs = core.nextDeadlineMs() ?? 0;
      answerPings(core, core.step({ type: 'tick' }, nowMs), { nowMs, isAlive: () => true });
      return ((core.nextDeadlineMs() ?? 0) - nowMs) / 1000;
    });
    expect(Math.min(...seconds) / min).toBeCloseTo(1, 1);
    expect(Math.max(...seconds) / max).toBeCloseTo(1, 1);
  });

  test('near servers are pinged first', () => {
    const core = createFilledCore({ s1: 0.2, s2: 0.004, s3: 0.05 });
    const nowMs = core.nextDeadlineMs() ?? 0;
    const { asked } = answerPings(core, core.step({ type: 'tick' }, nowMs), {
      nowMs,
      isAlive: () => false,
    });
    expect(asked).toEqual(['s2', 's3', 's1']);
  });
});

describe('a server that may have failed', () => {
  const key = { areaId: 'wan', datacenter: 'dc2' };

  test('is pinged as soon as a call to it failed, and keeps its calls while it answers', () => {
    const core = createCore();
    core.step({ type: 'area-added', areaId: 'wan' }, 0);
    core.step({ type: 'server-joined', areaId: 'wan', server: server('only') }, 0);
    for (const type of ['call-failed', 'server-failed', 'call-slow'] as const) {
      const effects = core.step({ type, ...key, name: 'only' }, 1);
      expect(effects).toMatchObject([{ type: 'ping', server: { name: 'only' } }]);
      expect(headName(core)).toBe('only');
      expect(answerPings(core, effects, { nowMs: 2, isAlive: () => true }).asked).toEqual(['only']);
    }
  });

  test('gets no calls after an unanswered ping; other servers get them, if any is left', () => {
    const core = createFilledCore();
    for (const [name, next] of [
      ['s1', 's2'],
      ['s2', 's3'],
      ['s3', 'unreachable'],
    ] as const) {
      const asked = core.step({ type: 'server-failed', ...key, name }, 1);
      answerPings(core, asked, { nowMs: 2, isAlive: () => false });
      expect(headName(core)).toBe(next);
    }
  });

  test('that does not answer for 3 s gets no calls, and gets them again after a late answer', () => {
    const core = createCore();
    core.step({ type: 'area-added', areaId: 'wan' }, 0);
    core.step({ type: 'server-joined', areaId: 'wan', server: server('only') }, 0);
    const [ping] = core.step({ type: 'call-failed', ...key, name: 'only' }, 10);
    expect(core.nextDeadlineMs()).toBe(3010);
    expect(core.step({ type: 'tick' }, 3010)).toMatchObject([{ type: 'datacenter-offline' }]);
    expect(headName(core)).toBe('unreachable');
    const pingId = ping?.type === 'ping' ? ping.pingId : 0;
    const effects = core.step({ type: 'ping-finished', pingId, isAlive: true }, 9000);
    expect(effects).toMatchObject([{ type: 'datacenter-online' }]);
    expect(headName(core)).toBe('only');
  });
});

describe('datacenters sorted by distance', () => {
  test('begin with the own one, end with unknown distances, and equal ones are sorted by name', () => {
    const core = createCore({ a1: 0.01, a2: 0.03, a3: 0.02, b1: 0.015 });
    core.step({ type: 'area-added', areaId: 'wan' }, 0);
    for (const [name, datacenter] of [
      ['a1', 'a'],
      ['a2', 'a'],
      ['a3', 'a'],
      ['b1', 'b'],
      ['z1', 'z'],
      ['y1', 'y'],
    ] as const) {
      core.step({ type: 'server-joined', areaId: 'wan', server: server(name, datacenter) }, 0);
    }
    expect(core.datacentersByDistance()).toEqual(['dc1', 'b', 'a', 'y', 'z']);
  });

  test('use the upper middle distance if a datacenter has an even number of servers', () => {
    const core = createCore({ a1: 0.01, a2: 0.03, b1: 0.02 });
    core.step({ type: 'area-added', areaId: 'wan' }, 0);
    for (const [name, datacenter] of [
      ['a1', 'a'],
      ['a2', 'a'],
      ['b1', 'b'],
    ] as const) {
      core.step({ type: 'server-joined', areaId: 'wan', server: server(name, datacenter) }, 0);
    }
    expect(core.datacentersByDistance()).toEqual(['dc1', 'b', 'a']);
  });
});

test('a server that the host finds silent gets no calls until the host hears it', () => {
  const core = createFilledCore();
  const key = { areaId: 'wan', datacenter: 'dc2' } as const;
  for (const name of ['s1', 's2']) core.step({ type: 'server-silent', ...key, name }, 1);
  expect(headName(core)).toBe('s3');
  expect(core.step({ type: 'server-silent', ...key, name: 's3' }, 1)).toMatchObject([
    { type: 'datacenter-offline' },
  ]);
  expect(headName(core)).toBe('unreachable');
  expect(core.step({ type: 'server-heard', ...key, name: 's2' }, 2)).toMatchObject([
    { type: 'datacenter-online' },
  ]);
  expect(headName(core)).toBe('s2');
});
