import { type Rng, randomBetween, seededRng } from '@konsul/runtime/core';
import { describe, expect, test } from 'vitest';
import { type LeaderDelay, LeaderDelayMeter } from './leader-delay.js';
import { ListCheck } from './list-check.js';
import { RouterCore } from './router-core.js';
import type { RouterEffect, RouterInput } from './router-messages.js';
import { type ServingState, servingStateOf } from './serving.js';

const NAMES = ['leader', 'far', 'near'] as const;
type Name = (typeof NAMES)[number];
const CALLER_COUNT = 150;
const MINUTE_MS = 60_000;
const STEP_MS = 2000;
const timings = {
  rebalanceIntervalMs: 120_000,
  rebalanceJitterMs: 60_000,
  rebalanceConnectionsPerSecond: 16,
  offlineCheckIntervalMs: 10_000,
};

interface Network {
  /** The duration of a server's linearizable read. */
  readonly readMs?: (name: Name, nowMs: number, rng: Rng) => number;
  readonly pingMs?: (name: Name) => number;
  /** The estimate from the network coordinates. */
  readonly estimateMs?: (name: Name, rng: Rng) => number;
  readonly stateOf?: (name: Name) => ServingState;
  /** A server that tells no delay. */
  readonly silent?: Name;
  /** The answer of all servers, in place of their measurements. */
  readonly leaderDelay?: LeaderDelay;
}

const FAR_FOLLOWER: Network = { readMs: (name) => (name === 'far' ? 600 : 1) };
const allSlow = (name: Name, roundTripMs: number): number =>
  name === 'leader' ? roundTripMs : 2 * roundTripMs;

/** Three servers, and callers that have settled on them. Each caller makes a call in every step. */
class Fleet {
  pingCount = 0;
  readonly #rng = seededRng(1);
  readonly #servers = NAMES.map((name) => ({ name, meter: new LeaderDelayMeter(), readAtMs: 0 }));
  readonly #cores: readonly RouterCore[];
  #network: Network = {};
  #nowMs = 0;

  constructor() {
    this.#cores = Array.from({ length: CALLER_COUNT }, (_, seed) => {
      const core = new RouterCore({
        localDatacenter: 'dc1',
        timings,
        isSticky: true,
        rng: seededRng(seed),
        distanceOf: (_, { name }) =>
          (this.#network.estimateMs?.(name as Name, this.#rng) ?? 0.2) / 1000,
      });
      core.step({ type: 'area-added', areaId: 'lan' }, 0);
      for (const name of NAMES) {
        const server = { name, datacenter: 'dc1', endpoint: { host: name, port: 8300 } };
        core.step({ type: 'server-joined', areaId: 'lan', server }, 0);
      }
      return core;
    });
    this.run(3 * MINUTE_MS);
    this.pingCount = 0;
  }

  get places(): Name[] {
    return this.#cores.map(placeOf);
  }

  countAt(name: Name): number {
    return this.places.filter((place) => place === name).length;
  }

  /** @returns the targets of all moves. */
  run(durationMs: number, network: Network = {}, input?: 'call-answered-late' | 'call-slow') {
    this.#network = network;
    const moves: Name[] = [];
    for (const endMs = this.#nowMs + durationMs; this.#nowMs < endMs;) {
      this.#nowMs += STEP_MS;
      for (const server of this.#servers) {
        while (server.readAtMs < this.#nowMs) {
          const readMs = network.readMs?.(server.name, server.readAtMs, this.#rng) ?? 1;
          server.meter.add(readMs, server.readAtMs);
          server.readAtMs += readMs + 500;
        }
      }
      for (const core of this.#cores) {
        const name = placeOf(core);
        const isLate = (network.readMs?.(name, this.#nowMs, this.#rng) ?? 1) >= 200;
        const type = input ?? (isLate ? 'call-answered-late' : undefined);
        if (type) this.#step(core, { type, areaId: 'lan', datacenter: 'dc1', name });
        if ((core.nextDeadlineMs() ?? 0) <= this.#nowMs) this.#step(core, { type: 'tick' });
        if (placeOf(core) !== name) moves.push(placeOf(core));
      }
    }
    return moves;
  }

  #step(core: RouterCore, input: RouterInput): void {
    const { pingMs, stateOf, silent } = this.#network;
    let nowMs = this.#nowMs;
    const effects: RouterEffect[] = [...core.step(input, nowMs)];
    for (const effect of effects) {
      if (effect.type !== 'ping') continue;
      const { pingId } = effect;
      const name = effect.server.name as Name;
      const { meter } = this.#servers.find((one) => one.name === name) ?? {};
      const leaderDelay =
        name === silent ? undefined : (this.#network.leaderDelay ?? meter?.delay(nowMs));
      const serving = stateOf?.(name) ?? 'serving';
      this.pingCount += 1;
      nowMs += pingMs?.(name) ?? 1;
      const answer = { pingId, isAlive: true, serving, leaderDelay };
      effects.push(...core.step({ type: 'ping-finished', ...answer }, nowMs));
    }
  }
}

function placeOf(core: RouterCore): Name {
  const found = core.findRoute('dc1');
  if (found.type !== 'route') throw new Error(found.type);
  return found.server.name as Name;
}

describe('callers of a far follower', () => {
  test.each<[string, Network, 'call-slow'?]>([
    ['after late answers', FAR_FOLLOWER],
    ['after the ping of a waiting call', FAR_FOLLOWER, 'call-slow'],
    ['if it is far from them', { ...FAR_FOLLOWER, pingMs: (name) => (name === 'far' ? 600 : 1) }],
    ['if the near follower tells no delay', { ...FAR_FOLLOWER, silent: 'near' }],
  ])('spread over the other servers %s', (_, network, input) => {
    const fleet = new Fleet();
    const count = fleet.countAt('far');
    const moves = fleet.run(30_000, network, input);
    expect([fleet.countAt('far'), moves.length]).toEqual([0, count]);
    expect(moves.filter((to) => to === 'near').length).toBeGreaterThan(count / 3);
    expect(moves.filter((to) => to === 'leader').length).toBeGreaterThan(count / 3);
    expect(fleet.run(6 * MINUTE_MS, network, input)).toEqual([]);
  });

  test('return when it has been near for five minutes', () => {
    const fleet = new Fleet();
    const before = fleet.places;
    fleet.run(MINUTE_MS, FAR_FOLLOWER);
    expect(fleet.run(4.9 * MINUTE_MS)).toEqual([]);
    fleet.run(3.2 * MINUTE_MS);
    expect(fleet.places).toEqual(before);
  });

  test('move once if its link is congested in waves', () => {
    const fleet = new Fleet();
    const count = fleet.countAt('far');
    const readMs = (name: Name, nowMs: number) =>
      name === 'far' && nowMs % 100_000 < 40_000 ? 600 : 1;
    expect(fleet.run(15 * MINUTE_MS, { readMs })).toHaveLength(count);
  });

  test('also leave for servers that were slow a moment ago', () => {
    const fleet = new Fleet();
    fleet.run(MINUTE_MS, { readMs: (name) => allSlow(name, 600) });
    fleet.run(30_000, FAR_FOLLOWER);
    expect(fleet.countAt('far')).toBe(0);
  });
});

test.each<[string, Network]>([
  ['all servers are equally slow', { readMs: (name) => allSlow(name, 600) }],
  ['all links jitter', { readMs: (name, _, rng) => allSlow(name, randomBetween(rng, 20, 700)) }],
  ['all links have waves', { readMs: (name, ms) => allSlow(name, ms % 80_000 < 40_000 ? 600 : 1) }],
  [
    'slow links distort the estimates',
    { readMs: (name) => allSlow(name, 600), estimateMs: (_, rng) => randomBetween(rng, 0, 300) },
  ],
  ['a follower is a little slower', { readMs: (name) => (name === 'far' ? 150 : 1) }],
  [
    'a follower is slow at times',
    { readMs: (name, ms) => (name === 'far' && ms % 10_000 < 5000 ? 600 : 1) },
  ],
  [
    'the faster servers have no leader',
    { ...FAR_FOLLOWER, stateOf: (name) => (name === 'far' ? 'serving' : 'uncertain') },
  ],
])('no caller moves while %s', (_, network) => {
  const fleet = new Fleet();
  // The servers need a few reads to know that they are slow, and no periodic check is due yet.
  expect(fleet.run(8 * MINUTE_MS, network)).toEqual([]);
});

test('late answers move no caller from a server that is still in an election', () => {
  const stateOf = (name: Name): ServingState => (name === 'far' ? 'not-serving' : 'uncertain');
  expect(new Fleet().run(10_000, { stateOf }, 'call-answered-late')).toEqual([]);
});

test('callers next to a far follower go to it, even if all servers are slow', () => {
  const distanceMs = (name: Name): number => (name === 'far' ? 1 : 600);
  for (const readMs of [FAR_FOLLOWER.readMs, (name: Name) => allSlow(name, 600)]) {
    const fleet = new Fleet();
    fleet.run(8 * MINUTE_MS, { readMs, pingMs: distanceMs, estimateMs: distanceMs } as Network);
    expect(fleet.countAt('far')).toBe(CALLER_COUNT);
  }
});

test('late answers of a near server cost one ping in 8 s', () => {
  const fleet = new Fleet();
  fleet.run(MINUTE_MS, {}, 'call-answered-late');
  expect(fleet.pingCount).toBeLessThanOrEqual(CALLER_COUNT * 8);
});

test.each<[string, LeaderDelay, number]>([
  ['busy', { minMs: 5, medianMs: 250, recentFarMs: 0 }, 1],
  ['healed', { minMs: 1, medianMs: 1, recentFarMs: 600 }, 1],
  ['far', { minMs: 600, medianMs: 600, recentFarMs: 600 }, 3],
])('an early check pings the others only if its server is far: %s', (_, leaderDelay, count) => {
  const fleet = new Fleet();
  fleet.run(STEP_MS, { leaderDelay }, 'call-answered-late');
  expect(fleet.pingCount).toBe(CALLER_COUNT * count);
});

test('a periodic check leaves a server that cannot serve only for one that serves', () => {
  const fleet = new Fleet();
  const count = fleet.countAt('far');
  expect(count).toBeGreaterThan(0);
  const runWhileOthersAre = (state: ServingState) =>
    fleet.run(4 * MINUTE_MS, { stateOf: (name) => (name === 'far' ? 'not-serving' : state) });
  expect(runWhileOthersAre('uncertain')).toEqual([]);
  expect(runWhileOthersAre('serving')).toHaveLength(count);
  expect(fleet.countAt('far')).toBe(0);
});

test.each<[ServingState[], number, number, number | undefined]>([
  [['uncertain', 'not-serving', 'uncertain'], 1, 3, undefined],
  [['uncertain', 'not-serving', 'serving'], 1, 3, 2],
  [['not-serving', 'uncertain', 'serving'], 0, 3, 2],
  [['serving', 'not-serving', 'serving'], 1, 1, 0],
  [['uncertain', 'serving', 'serving'], 1, 2, 1],
  [['uncertain', 'uncertain', 'serving'], 1, 2, 1],
])('a periodic check of %j from %i pings %i, and chooses %s', (states, at, pingCount, position) => {
  const servers = states.map((_, port) => ({
    name: `s${port}`,
    datacenter: 'dc1',
    endpoint: { host: '10.0.0.1', port },
  }));
  const check = new ListCheck(servers, true);
  const pinged = states.filter((serving, index) => {
    if (check.candidate === undefined) return false;
    check.note({ serving }, index === at, 0);
    return true;
  });
  expect([pinged.length, check.chosen()]).toEqual([pingCount, position]);
});

test('a periodic check leaves a server that does not answer for an uncertain one', () => {
  const server = { name: 's', datacenter: 'dc1', endpoint: { host: '10.0.0.1', port: 1 } };
  const check = new ListCheck([server, { ...server, name: 't' }], true);
  check.note(false, true, 0);
  check.note({ serving: 'uncertain' }, false, 0);
  expect(check.chosen()).toBe(1);
});

test('callers that begin their early checks together repeat them at different times', () => {
  const fleet = new Fleet();
  fleet.run(STEP_MS, {}, 'call-answered-late');
  for (let step = 0; step < 5; step += 1) {
    fleet.pingCount = 0;
    fleet.run(STEP_MS, {}, 'call-answered-late');
    expect(fleet.pingCount).toBeLessThan(0.7 * CALLER_COUNT);
  }
});

test.each([
  [200, 16],
  [600, 12],
  [1500, 7],
  [9000, 4],
])('a server whose reads take %i ms is far after %i of them', (readMs, count) => {
  const meter = new LeaderDelayMeter();
  const minima = Array.from({ length: count }, (_, at) => {
    meter.add(readMs, at * (readMs + 500));
    return meter.delay(0)?.minMs;
  });
  expect(minima.slice(-2)).toEqual([0, readMs]);
});

test('slow measurements put off the state not-serving, by four timeouts each at most', () => {
  const stateAt = (dataAgeMs: number, measuringMs: number): ServingState =>
    servingStateOf({ isLeaderKnown: true, dataAgeMs, measuringMs });
  expect([stateAt(4400, 1200), stateAt(4401, 1200)]).toEqual(['uncertain', 'not-serving']);
  expect([stateAt(6000, 9000), stateAt(6001, 9000)]).toEqual(['uncertain', 'not-serving']);
});
