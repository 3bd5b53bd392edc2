import { beforeEach, describe, expect, test } from 'vitest';
import type { Advert } from './advert.js';
import type { Neighbour } from './neighbour.js';
import { ReachCore } from './reach-core.js';
import type { ReachEffect } from './reach-messages.js';

const RTT_MS = 20;

function serverOf(datacenter: string, at = 0): Neighbour {
  const name = `s${at}.${datacenter}`;
  return {
    areaId: datacenter,
    server: { name, datacenter, endpoint: { host: name, port: 8300 } },
  };
}

function advert(...path: readonly string[]): Advert {
  return { path, costMs: 10 * path.length };
}

/** A `ReachCore` in dc1. The tests decide how its neighbours answer. */
class Scene {
  neighbours: Neighbour[] = [serverOf('hub'), serverOf('dc3')];
  /**
   * The route adverts with which each datacenter answers heartbeats. Undefined means that its
   * servers do not answer.
   */
  answers = new Map<string, readonly Advert[] | undefined>();
  relayTo = new Map<string, readonly string[]>();
  directOnly: readonly string[] = [];
  nowMs = 1000;
  /** Answers on their way. */
  readonly #due: { atMs: number; act: () => readonly ReachEffect[] }[] = [];
  readonly core = new ReachCore({
    localDatacenter: 'dc1',
    neighbours: () => this.neighbours,
    mayRelay: (neighbour, datacenter) => this.relayTo.get(neighbour)?.includes(datacenter) === true,
    isDirectOnly: (datacenter) => this.directOnly.includes(datacenter),
  });

  /** Runs the core, and returns all effects except routine heartbeats, each with its time. */
  pass(durationMs: number): readonly (readonly [number, ReachEffect])[] {
    const untilMs = this.nowMs + durationMs;
    const seen: [number, ReachEffect][] = [];
    const due = this.#due;
    const take = (effects: readonly ReachEffect[]): void => {
      for (const effect of effects) {
        if (effect.type !== 'heartbeat' || effect.adverts !== undefined)
          seen.push([this.nowMs, effect]);
        if (effect.type !== 'heartbeat') continue;
        const { heartbeatId, neighbour } = effect;
        const adverts = this.answers.get(neighbour.server.datacenter);
        if (adverts === undefined) continue;
        const act = (): readonly ReachEffect[] =>
          this.core.step({ type: 'answered', heartbeatId, adverts }, this.nowMs);
        due.push({ atMs: this.nowMs + RTT_MS, act });
      }
    };
    for (;;) {
      due.sort((a, b) => a.atMs - b.atMs);
      const tickAtMs = Math.max(this.nowMs, this.core.nextDeadlineMs());
      const next = due[0]?.atMs ?? Number.POSITIVE_INFINITY;
      if (Math.min(tickAtMs, next) > untilMs) break;
      this.nowMs = Math.min(tickAtMs, next);
      take(
        next <= tickAtMs
          ? (due.shift()?.act() ?? [])
          : this.core.step({ type: 'tick' }, this.nowMs),
      );
    }
    this.nowMs = untilMs;
    return seen;
  }

  /** Advances to the next round of heartbeats. */
  beat(): readonly ReachEffect[] {
    this.nowMs = this.core.nextDeadlineMs();
    return this.core.step({ type: 'tick' }, this.nowMs);
  }

  tell(datacenter: string, adverts: readonly Advert[]): readonly ReachEffect[] {
    const serverName = `s0.${datacenter}`;
    return this.core.step({ type: 'advertised', datacenter, serverName, adverts }, this.nowMs);
  }
}

let scene: Scene;

beforeEach(() => {
  scene = new Scene();
  scene.answers.set('hub', [advert('dc4')]);
  scene.answers.set('dc3', []);
  scene.pass(1000);
});

const pathsTo = (datacenter: string, passed?: readonly string[]): readonly string[] =>
  scene.core.routesTo(datacenter, passed).map(({ path }) => path.join(' '));

describe('routes', () => {
  test('lead neither through nor by a relay to a datacenter that is direct only', () => {
    scene.answers.set('hub', [advert('dc3'), advert('dc3', 'dc6'), advert('dc4')]);
    scene.answers.set('dc3', [advert('dc5')]);
    scene.relayTo.set('hub', ['dc3', 'dc5']).set('dc3', ['hub']);
    scene.pass(1000);
    const advertCounts = () => ['hub', 'dc3'].map((name) => scene.core.advertsFor(name).length);
    expect([scene.core.datacenters.length, pathsTo('dc3').length]).toEqual([5, 2]);
    expect(advertCounts()).toEqual([2, 1]);
    scene.directOnly = ['dc3'];
    scene.pass(1000);
    expect([...scene.core.datacenters].sort()).toEqual(['dc3', 'dc4', 'hub']);
    expect(pathsTo('dc3')).toEqual(['dc3']);
    expect(advertCounts()).toEqual([0, 0]);
  });

  test('lead to neighbours, and through them to others', () => {
    expect(pathsTo('hub')).toEqual(['hub']);
    expect(pathsTo('dc4')).toEqual(['hub dc4']);
    expect(pathsTo('dc4', ['hub'])).toEqual([]);
    expect(pathsTo('dc5')).toEqual([]);
  });

  test('over an own link come before cheaper ones through others', () => {
    scene.tell('hub', [{ path: ['dc3'], costMs: 0 }]);
    expect(pathsTo('dc3')).toEqual(['dc3', 'hub dc3']);
  });

  test('that lead back here are ignored', () => {
    scene.tell('hub', [advert('dc1', 'dc5'), advert('dc6', 'hub', 'dc5')]);
    expect(pathsTo('dc5')).toEqual([]);
  });

  test('of a server that is no neighbour are ignored', () => {
    expect(scene.tell('dc9', [advert('dc5')])).toEqual([]);
    expect(pathsTo('dc5')).toEqual([]);
  });

  test('come from the newest adverts, not from an answer that is older', () => {
    const beat = scene
      .beat()
      .find(
        (effect) => effect.type === 'heartbeat' && effect.neighbour.server.datacenter === 'hub',
      );
    scene.nowMs += 1;
    scene.tell('hub', [advert('dc5')]);
    const heartbeatId = beat?.type === 'heartbeat' ? beat.heartbeatId : 0;
    scene.core.step({ type: 'answered', heartbeatId, adverts: [advert('dc4')] }, scene.nowMs + 1);
    expect(pathsTo('dc5')).toEqual(['hub dc5']);
    expect(pathsTo('dc4')).toEqual([]);
  });
});

describe('a neighbour', () => {
  test('is told nothing unless its area allows it', () => {
    expect(scene.core.advertsFor('dc3')).toEqual([]);
    scene.relayTo.set('dc3', ['dc4', 'dc3', 'dc1']);
    expect(scene.core.advertsFor('dc3')).toMatchObject([{ path: ['hub', 'dc4'] }]);
    scene.relayTo.set('hub', ['dc4']);
    expect(scene.core.advertsFor('hub')).toEqual([]);
  });

  test('is told no route that would make it refuse the whole list', () => {
    const between = Array.from({ length: 15 }, (_, at) => `relay${at}`);
    const adverts = [advert('dc4'), advert(...between), advert(...between, 'far')];
    scene.neighbours.push(serverOf('a.b'));
    scene.answers.set('hub', adverts).set('a.b', [advert('dc5')]);
    scene.relayTo.set('dc3', ['dc4', 'relay14', 'far', 'a.b', 'dc5']);
    scene.pass(1000);
    expect(scene.core.answerFor('dc3', undefined).adverts.map(({ path }) => path)).toEqual([
      ['hub', 'dc4'],
      ['hub', ...between],
    ]);
  });

  test('is told of changes at once, and once', () => {
    scene.relayTo.set('dc3', ['dc4', 'dc5']);
    expect(scene.pass(1000).map(([, effect]) => effect)).toMatchObject([
      { type: 'heartbeat', adverts: [{ path: ['hub', 'dc4'] }] },
    ]);
    scene.answers.set('hub', [advert('dc4'), advert('dc5')]);
    const reported = scene.tell('hub', [advert('dc4'), advert('dc5')]);
    expect(reported).toMatchObject([
      { type: 'route-changed', datacenter: 'dc5', path: ['hub', 'dc5'] },
      { type: 'heartbeat', adverts: [{ path: ['hub', 'dc4'] }, { path: ['hub', 'dc5'] }] },
    ]);
    expect(scene.pass(2000)).toEqual([]);
  });
});

describe('a silent server', () => {
  test('is avoided after 1 s, gets new connections after 2 s, and is given up after 4 s', () => {
    scene.answers.set('hub', undefined);
    const heardAtMs = scene.nowMs;
    const effects = scene.pass(2500);
    const timeOf = (type: ReachEffect['type']): number =>
      (effects.find(([, effect]) => effect.type === type)?.[0] ?? 0) - heardAtMs;
    expect(timeOf('silent')).toBeGreaterThan(500);
    expect(timeOf('silent')).toBeLessThanOrEqual(1020);
    expect(timeOf('renew') - timeOf('silent')).toBe(1000);
    expect(pathsTo('hub')).toEqual([]);
    expect(scene.core.isExpected('hub', scene.nowMs)).toBe(true);
    expect(scene.core.isExpected('dc4', scene.nowMs)).toBe(true);
    scene.pass(1600);
    expect(scene.core.isExpected('hub', scene.nowMs)).toBe(false);
    expect(scene.core.isExpected('dc9', scene.nowMs)).toBe(false);
  });

  test('is back with its first answer', () => {
    scene.answers.set('hub', undefined);
    scene.pass(3000);
    expect(scene.core.failuresOf('hub')).toMatchObject([{ server: 's0.hub', type: 'silent' }]);
    scene.answers.set('hub', [advert('dc4')]);
    const types = scene.pass(600).map(([, effect]) => effect.type);
    expect(types).toContain('heard');
    expect(pathsTo('dc4')).toEqual(['hub dc4']);
    expect(scene.core.failuresOf('hub')).toEqual([]);
  });

  test('is not one that this process could not hear, because it did not run', () => {
    scene.nowMs += 5000;
    const effects = scene.core.step({ type: 'tick' }, scene.nowMs);
    expect(effects.map(({ type }) => type)).not.toContain('silent');
  });
});

test('a server that refuses our certificate is alive, but no route leads through it', () => {
  const refusal = { type: 'refused', reason: 'no certificate' } as const;
  for (const effect of scene.beat()) {
    if (effect.type !== 'heartbeat') continue;
    const { heartbeatId } = effect;
    scene.core.step({ type: 'answered', heartbeatId, adverts: [], refusal }, scene.nowMs + 1);
  }
  expect(scene.core.datacenters).toEqual([]);
  expect(scene.core.failuresOf('dc3')).toMatchObject([refusal]);
});

test('the routes through a server stay while it changes to TLS', () => {
  const scene = new Scene();
  scene.neighbours = [serverOf('hub')];
  scene.answers.set('hub', [advert('dc2')]);
  scene.pass(10_000);
  scene.neighbours = scene.neighbours.map(({ areaId, server }) => ({
    areaId,
    server: { ...server, useTls: true },
  }));
  expect(scene.pass(10_000).filter(([, { type }]) => type === 'route-changed')).toEqual([]);
  expect(scene.beat()).toContainEqual(
    expect.objectContaining({ type: 'heartbeat', neighbour: scene.neighbours[0] }),
  );
});
