import type { ProxyPlan } from '@konsul/mesh/core/internal';
import { ManualClock } from '@konsul/runtime/testing/internal';
import { describe, expect, test } from 'vitest';
import { OwnProxy, type ProxyOutcome } from './own-proxy.js';

const PLAN: ProxyPlan = { service: 'web', inbound: undefined, upstreams: [] };
const settled = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

/**
 * A proxy whose start attempts have the listed outcomes, in order, and whose connections never end.
 */
function proxyWith(...starts: (() => Promise<void>)[]) {
  const clock = new ManualClock();
  const calls: string[] = [];
  const outcomes: ProxyOutcome[] = [];
  const create = () => ({
    start: async () => {
      calls.push('start');
      await starts.shift()?.();
    },
    apply: async () => void calls.push('apply'),
    drain: () => new Promise<void>(() => calls.push('drain')),
    stop: () => void calls.push('stop'),
  });
  const proxy = new OwnProxy({ create, clock, report: (outcome) => outcomes.push(outcome) });
  proxy.follow(PLAN);
  return { proxy, clock, calls, outcomes };
}

describe('a proxy that the agent runs', () => {
  test('is started again after a failure, and then only changed', async () => {
    const { proxy, clock, calls, outcomes } = proxyWith(() => Promise.reject(new Error('taken')));
    await settled();
    clock.advanceBy(250);
    proxy.follow(PLAN);
    await settled();
    expect(calls).toEqual(['start', 'start', 'apply']);
    expect(outcomes.map(({ problem }) => problem)).toEqual(['taken', undefined, undefined]);
  });

  test('ends open connections when their time is over', async () => {
    const { proxy, clock, calls } = proxyWith();
    await settled();
    const ended = proxy.end(10_000);
    clock.advanceBy(9_999);
    await settled();
    expect(calls).toEqual(['start', 'drain']);
    clock.advanceBy(1);
    await ended;
    expect(calls).toEqual(['start', 'drain', 'stop']);
  });

  test('leaves no port open if it ends while it starts', async () => {
    let finish = (): void => undefined;
    const start = () =>
      new Promise<void>((resolve) => {
        finish = resolve;
      });
    const { proxy, calls, outcomes } = proxyWith(start);
    await settled();
    await proxy.end(10_000);
    finish();
    await settled();
    expect({ calls, outcomes }).toEqual({ calls: ['start', 'stop', 'stop'], outcomes: [] });
  });
});
