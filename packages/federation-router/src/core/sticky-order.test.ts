import { type Rng, randomBetween, seededRng } from '@konsul/runtime/core';
import { expect, test } from 'vitest';
import { RouterCore } from './router-core.js';
import type { RouterEffect, RouterInput } from './router-messages.js';

const FIVE = ['s1', 's2', 's3', 's4', 's5'];
const timings = {
  rebalanceIntervalMs: 120_000,
  rebalanceJitterMs: 60_000,
  rebalanceConnectionsPerSecond: 16,
  offlineCheckIntervalMs: 10_000,
};

interface Setting {
  readonly millisecondsTo?: (name: string, rng: Rng) => number;
  readonly datacenter?: string;
  readonly isSticky?: boolean;
}

/** The router of one caller. All callers learn the servers in one order, and so begin at the same. */
class Caller {
  readonly down = new Set<string>();
  readonly #core: RouterCore;
  readonly #datacenter: string;
  #nowMs = 0;

  constructor(seed: number, setting: Setting) {
    const { millisecondsTo = () => Infinity, datacenter = 'dc1', isSticky = true } = setting;
    const noise = seededRng(-seed);
    this.#datacenter = datacenter;
    this.#core = new RouterCore({
      localDatacenter: 'dc1',
      timings,
      isSticky,
      rng: seededRng(seed),
      distanceOf: (_, { name }) => millisecondsTo(name, noise) / 1000,
    });
    this.step({ type: 'area-added', areaId: 'lan' });
    for (const name of FIVE) this.join(name);
  }

  get server(): string {
    const found = this.#core.findRoute(this.#datacenter);
    return found.type === 'route' ? found.server.name : found.type;
  }

  join(name: string): void {
    this.down.delete(name);
    const server = { name, datacenter: this.#datacenter, endpoint: { host: name, port: 8300 } };
    this.step({ type: 'server-joined', areaId: 'lan', server });
  }

  lose(name: string): void {
    this.down.add(name);
    this.step({ type: 'call-failed', areaId: 'lan', datacenter: this.#datacenter, name });
  }

  /** Runs the next periodic check. @returns whether the caller has moved. */
  check(): boolean {
    const before = this.server;
    this.#nowMs += 180_000;
    this.step({ type: 'tick' });
    return this.server !== before;
  }

  step(input: RouterInput): void {
    const effects: RouterEffect[] = [...this.#core.step(input, this.#nowMs)];
    for (const effect of effects) {
      if (effect.type !== 'ping') continue;
      const isAlive = !this.down.has(effect.server.name);
      const { pingId } = effect;
      effects.push(...this.#core.step({ type: 'ping-finished', pingId, isAlive }, this.#nowMs));
    }
  }
}

/** Callers that have made their first check. */
function fleetOf(count: number, setting: Setting = {}): Caller[] {
  const fleet = Array.from({ length: count }, (_, at) => new Caller(at + 1, setting));
  check(fleet);
  return fleet;
}

/** @returns the share of the checks that moved their caller. */
function check(fleet: readonly Caller[], roundCount = 1): number {
  let movedCount = 0;
  for (let round = 0; round < roundCount; round += 1)
    movedCount += fleet.filter((one) => one.check()).length;
  return movedCount / fleet.length / roundCount;
}

function shareOf(fleet: readonly Caller[], name: string): number {
  return fleet.filter(({ server }) => server === name).length / fleet.length;
}

/** The largest difference from an even share, as a part of that share. */
function unevenness(fleet: readonly Caller[], names: readonly string[]): number {
  return Math.max(...names.map((name) => Math.abs(shareOf(fleet, name) * names.length - 1)));
}

/** Estimates in one network, which jump between the bands below and above 1 ms. */
const inOneZone = (_: string, rng: Rng): number => randomBetween(rng, 0.4, 1.6);

test('10,000 callers share the servers evenly, also after one is added and one restarts', () => {
  const fleet = fleetOf(10_000, { millisecondsTo: inOneZone });
  expect(unevenness(fleet, FIVE)).toBeLessThan(0.1);
  for (const one of fleet) one.join('s6');
  expect(shareOf(fleet, 's6')).toBe(0);
  check(fleet);
  expect(unevenness(fleet, [...FIVE, 's6'])).toBeLessThan(0.1);
  for (const one of fleet) one.lose('s1');
  expect(unevenness(fleet, [...FIVE.slice(1), 's6'])).toBeLessThan(0.1);
  for (const one of fleet) one.join('s1');
  expect(shareOf(fleet, 's1')).toBe(0);
  check(fleet);
  expect(unevenness(fleet, [...FIVE, 's6'])).toBeLessThan(0.1);
});

test('a caller moves only to a server that is new or has returned', () => {
  const fleet = fleetOf(100);
  const first = fleet.map(({ server }) => server);
  expect(check(fleet, 3)).toBe(0);
  for (const one of fleet) one.lose('s1');
  expect(check(fleet)).toBe(0);
  for (const one of fleet) one.join('s1');
  check(fleet);
  expect(fleet.map(({ server }) => server)).toEqual(first);
  for (const one of fleet) one.join('s6');
  check(fleet);
  const moved = fleet.filter(({ server }, at) => server !== first[at]);
  expect(new Set(moved.map(({ server }) => server))).toEqual(new Set(['s6']));
});

test('noisy estimates seldom move a caller', () => {
  const fleet = fleetOf(200, { millisecondsTo: inOneZone });
  check(fleet, 10);
  expect(check(fleet, 10)).toBeLessThan(0.02);
});

test('callers stay with the two servers of their zone, and share them', () => {
  const zone = ['s2', 's4'];
  const millisecondsTo = (name: string, rng: Rng): number =>
    randomBetween(rng, 0.1, 0.5) + (zone.includes(name) ? 0 : 1);
  const fleet = fleetOf(400, { millisecondsTo });
  check(fleet, 3);
  expect(shareOf(fleet, 's2') + shareOf(fleet, 's4')).toBeGreaterThan(0.99);
  expect(unevenness(fleet, zone)).toBeLessThan(0.2);
  expect(check(fleet, 5)).toBeLessThan(0.01);
});

test('a caller leaves a server that has become far, and returns when it is near again', () => {
  const distances = new Map<string, number>();
  const [caller] = fleetOf(1, { millisecondsTo: (name) => distances.get(name) ?? 0.5 }) as [Caller];
  const own = caller.server;
  distances.set(own, 20);
  expect(caller.check()).toBe(true);
  distances.clear();
  check([caller], 10);
  expect(caller.server).toBe(own);
});

test('a missing estimate leaves a server as near or as far as it was', () => {
  const distances = new Map(FIVE.map((name) => [name, ['s1', 's2'].includes(name) ? 0.5 : 20]));
  const fleet = fleetOf(50, { millisecondsTo: (name) => distances.get(name) ?? Infinity });
  for (const name of ['s1', 's3']) distances.delete(name);
  expect(check(fleet, 3)).toBe(0);
});

test('a server without any estimate counts as near', () => {
  const fleet = fleetOf(100, { millisecondsTo: (name) => ({ s1: 0.5, s2: Infinity })[name] ?? 20 });
  expect(shareOf(fleet, 's1') + shareOf(fleet, 's2')).toBe(1);
  expect(unevenness(fleet, ['s1', 's2'])).toBeLessThan(0.3);
});

test('after the loss of the near server, a caller takes the next nearest', () => {
  const millisecondsTo = (name: string): number => ({ s1: 0.2, s5: 5 })[name] ?? 60;
  const fleet = fleetOf(20, { millisecondsTo });
  for (const one of fleet) one.lose('s1');
  expect(shareOf(fleet, 's5')).toBe(1);
});

test.each([{ isSticky: false }, { datacenter: 'dc2' }])('with %o, checks draw anew', (setting) => {
  expect(check(fleetOf(100, setting))).toBeGreaterThan(0.6);
});
