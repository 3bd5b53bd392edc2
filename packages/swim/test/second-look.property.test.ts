import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { namesTo, Watcher } from './support/watcher.js';

const lookAnswer = fc.option(
  fc.record({
    afterMs: fc.integer({ min: 1, max: 4_500 }),
    from: fc.constantFrom('m1', 'm2'),
  }),
  { nil: undefined },
);

describe('after any answers at any time', () => {
  test('an accused member has missed the required number of probes in a row', async () => {
    await fc.assert(
      fc.property(
        fc.array(lookAnswer, { maxLength: 12 }),
        fc.integer({ min: 1, max: 8 }),
        fc.boolean(),
        fc.integer({ min: 1, max: 4 }),
        (answers, otherCount, areNacksSent, probeAttemptCount) => {
          const ways = { answers, areNacksSent };
          const watcher = new Watcher(namesTo(otherCount), { probeAttemptCount }, ways);
          const accusedAtMs = watcher.untilState('suspect');
          const firstMs = watcher.lookStartsMs
            .filter((atMs) => atMs < accusedAtMs)
            .at(-probeAttemptCount);
          if (firstMs === undefined) throw new Error('too few looks');
          expect(accusedAtMs - firstMs).toBeGreaterThanOrEqual(1_000 * probeAttemptCount - 1);
          // A timely answer to one of these probe attempts would have prevented the suspicion.
          const inTime = watcher.answersInTime(firstMs, accusedAtMs);
          expect(inTime).toEqual([]);
        },
      ),
    );
  });

  test('silent members are declared dead as early as after one probe, apart from the minimum time to refute', async () => {
    await fc.assert(
      fc.property(
        fc.integer({ min: 1, max: 8 }),
        fc.boolean(),
        fc.integer({ min: 1, max: 6 }),
        fc.integer({ min: 2, max: 4 }),
        (otherCount, areNacksSent, suspicionMultiplier, probeAttemptCount) => {
          const accusations = (attempts: number): { accusedMs: number; deadMs: number } => {
            const tuning = { probeAttemptCount: attempts, suspicionMultiplier };
            const watcher = new Watcher(namesTo(otherCount), tuning, { areNacksSent });
            return {
              accusedMs: watcher.untilState('suspect'),
              deadMs: watcher.untilState('dead'),
            };
          };
          const once = accusations(1);
          const often = accusations(probeAttemptCount);
          const floorMs = (suspicionMultiplier * 1_000) / 2;
          const furtherMs = often.accusedMs - once.accusedMs;
          const laterMs = often.deadMs - once.deadMs;
          expect(laterMs).toBeGreaterThanOrEqual(-1);
          expect(laterMs).toBeLessThanOrEqual(Math.max(0, furtherMs - floorMs) + 1);
        },
      ),
    );
  });
});
