import { seededRng } from '@konsul/runtime/core';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { type ReverseInput, ReversePlan } from './reverse-plan.js';

const names = ['a', 'b', 'c'];
const named = fc.constantFrom(...names);

/** A random sequence of events on the connections that one server dials to other servers. */
const events = fc.array(
  fc.record({
    afterMs: fc.integer({ min: 0, max: 3_000 }),
    name: named,
    kind: fc.constantFrom('opened', 'refused', 'used', 'lost', 'forgotten', 'gone', 'tick'),
  }),
  { maxLength: 200 },
);

/**
 * Drives a `ReversePlan` as the real driver does, and records the pending dials and the idle
 * connections.
 */
class World {
  readonly plan: ReversePlan;
  readonly dialling = new Map<string, number>();
  readonly idle = new Map<string, number>();
  readonly dials: { readonly name: string; readonly atMs: number }[] = [];
  nowMs = 0;

  constructor(seed: number) {
    this.plan = new ReversePlan(seededRng(seed));
    this.input({ type: 'servers', names });
  }

  input(input: ReverseInput): void {
    for (const { type, name } of this.plan.step(input, this.nowMs)) {
      if (type === 'close') this.idle.set(name, 0);
      else {
        this.dialling.set(name, (this.dialling.get(name) ?? 0) + 1);
        this.dials.push({ name, atMs: this.nowMs });
      }
    }
  }

  settle(name: string, type: 'opened' | 'refused'): void {
    const count = this.dialling.get(name) ?? 0;
    if (count === 0) return;
    this.dialling.set(name, count - 1);
    if (type === 'opened') this.idle.set(name, (this.idle.get(name) ?? 0) + 1);
    this.input({ type, name });
  }

  end(name: string, isUsed: boolean): void {
    const count = this.idle.get(name) ?? 0;
    if (count === 0) return;
    this.idle.set(name, count - 1);
    this.input({ type: 'ended', name, isUsed });
  }

  /** Lets time pass while every dial succeeds. */
  heal(durationMs: number): void {
    const endMs = this.nowMs + durationMs;
    for (;;) {
      while ([...this.dialling.values()].some((count) => count > 0))
        for (const name of names) this.settle(name, 'opened');
      const nextMs = this.plan.nextDeadlineMs() ?? Number.POSITIVE_INFINITY;
      if (nextMs > endMs) break;
      this.nowMs = Math.max(this.nowMs, nextMs);
      this.input({ type: 'tick' });
    }
    this.nowMs = endMs;
  }
}

describe('a server that cannot be dialled', () => {
  test('has two idle connections with each server soon after any trouble, and never dials twice at once', async () => {
    await fc.assert(
      fc.property(events, fc.integer(), (list, seed) => {
        const world = new World(seed);
        for (const { afterMs, name, kind } of list) {
          world.nowMs += afterMs;
          if (kind === 'opened' || kind === 'refused') world.settle(name, kind);
          else if (kind === 'used' || kind === 'lost') world.end(name, kind === 'used');
          else if (kind === 'forgotten') world.input({ type: 'forgotten', name });
          else if (kind === 'tick') world.input({ type: 'tick' });
          else if ([...world.dialling.values()].every((count) => count === 0)) {
            world.input({ type: 'servers', names: names.filter((other) => other !== name) });
            world.input({ type: 'servers', names });
          }
          expect(Math.max(...world.dialling.values())).toBeLessThanOrEqual(1);
          expect(Math.max(0, ...world.idle.values())).toBeLessThanOrEqual(2);
        }
        world.heal(6_000);
        expect(names.map((name) => world.idle.get(name))).toEqual([2, 2, 2]);
        expect(world.plan.idleCount).toBe(6);
        expect(world.plan.nextDeadlineMs()).toBeUndefined();
      }),
    );
  });

  test('is not kept busy by a server that uses every connection at once', () => {
    const world = new World(1);
    while (world.nowMs < 60_000) {
      for (const name of names) {
        world.settle(name, 'opened');
        world.end(name, true);
      }
      world.nowMs += 1;
      world.input({ type: 'tick' });
    }
    const count = world.dials.filter(({ name }) => name === 'a').length;
    expect(count).toBeGreaterThan(500);
    expect(count).toBeLessThanOrEqual(20 + 600 + 1);
  });

  test('returns at another moment than the rest of its site', () => {
    const returns = Array.from({ length: 50 }, (_, seed) => {
      const world = new World(seed);
      world.heal(20_000);
      world.end('a', false);
      world.end('a', false);
      return world.plan.nextDeadlineMs();
    });
    expect(new Set(returns).size).toBe(50);
    expect(Math.max(...returns.map((atMs) => atMs ?? 0))).toBeLessThan(20_200);
  });
});
