import { fc, test as propertyTest } from '@fast-check/vitest';
import { describe, expect, test } from 'vitest';
import { Breaker } from './breaker.js';

const timings = { patienceMs: 3000, probeDelayMsMin: 1000, probeDelayMsMax: 10_000 };

/**
 * Runs a breaker on virtual time. Each ping succeeds or fails at once, as `isAliveAt` decides.
 * @returns the times of the pings.
 */
function live(
  breaker: Breaker,
  {
    fromMs,
    untilMs,
    isAliveAt,
  }: { fromMs: number; untilMs: number; isAliveAt: (ms: number) => boolean },
): number[] {
  const askedAtMs: number[] = [];
  for (let nowMs = fromMs; nowMs <= untilMs;) {
    breaker.onTick(nowMs);
    if (breaker.isDue(nowMs)) {
      askedAtMs.push(nowMs);
      breaker.onAsked(nowMs);
      if (isAliveAt(nowMs)) breaker.onAlive();
      else breaker.onDead(nowMs);
    }
    nowMs = Math.max(nowMs + 1, breaker.deadlineMs ?? untilMs + 1);
  }
  return askedAtMs;
}

describe('the circuit breaker of a server', () => {
  test('lets calls through until a ping fails, and pings at growing intervals', () => {
    const breaker = new Breaker(timings);
    breaker.onDoubt(0);
    expect(breaker.isOpen).toBe(false);
    const asked = live(breaker, { fromMs: 0, untilMs: 40_000, isAliveAt: () => false });
    expect(asked).toEqual([0, 1000, 3000, 7000, 15_000, 25_000, 35_000]);
    expect(breaker.isOpen).toBe(true);
  });

  test('is reset when the server answers', () => {
    const breaker = new Breaker(timings);
    breaker.onDoubt(0);
    live(breaker, { fromMs: 0, untilMs: 20_000, isAliveAt: (ms) => ms >= 15_000 });
    expect(breaker.isOpen).toBe(false);
    expect(breaker.deadlineMs).toBeUndefined();
    breaker.onDoubt(30_000);
    const asked = live(breaker, { fromMs: 30_000, untilMs: 31_000, isAliveAt: () => false });
    expect(asked).toEqual([30_000, 31_000]);
  });

  propertyTest.prop([fc.array(fc.constantFrom('doubt', 'asked', 'alive', 'dead', 'tick', 'wait'))])(
    'asks one question at a time, and opens only for one that was not answered',
    (inputs) => {
      const breaker = new Breaker(timings);
      let nowMs = 0;
      let askedAtMs: number | undefined;
      for (const input of inputs) {
        const wasOpen = breaker.isOpen;
        if (input === 'wait') nowMs += 1500;
        else if (input === 'doubt') breaker.onDoubt(nowMs);
        else if (input === 'tick') breaker.onTick(nowMs);
        else if (input === 'asked') {
          if (!breaker.isDue(nowMs)) continue;
          expect(askedAtMs).toBeUndefined();
          breaker.onAsked(nowMs);
          askedAtMs = nowMs;
        } else if (askedAtMs !== undefined) {
          if (input === 'alive') breaker.onAlive();
          else breaker.onDead(nowMs);
          expect(breaker.isOpen).toBe(input === 'dead');
          askedAtMs = undefined;
          continue;
        }
        if (!wasOpen && breaker.isOpen)
          expect(nowMs - (askedAtMs ?? nowMs)).toBeGreaterThanOrEqual(3000);
      }
    },
  );
});
