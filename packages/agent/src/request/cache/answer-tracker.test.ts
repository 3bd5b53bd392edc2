import { seededRng } from '@konsul/runtime';
import { VirtualClock } from '@konsul/simulation';
import { expect, test } from 'vitest';
import { ignoredWatches } from '../../store/watch-set.js';
import { Call } from '../call.js';
import type { Endpoint } from '../endpoint.js';
import { readIndex } from '../read-index.js';
import type { ServerRole } from '../server-role.js';
import { AnswerTracker } from './answer-tracker.js';
import { ReadWatch } from './watched-read.js';

const MIB = 1_048_576;

function trackerOf(heapLimitBytes: number) {
  const world = { clock: new VirtualClock(), rng: seededRng(1) };
  const tracker = new AnswerTracker({} as ServerRole, world, { heapLimitBytes });
  let answerId = 0;
  /** @returns whether an answer that depends on `size` keys is tracked. */
  const track = (subscriber: string, route: string[], size = 1): boolean => {
    answerId += 1;
    const call = Call.ofRequest(readIndex as Endpoint, {}, {}).with({
      subscriber,
      answerId,
      route,
    });
    const keys = { size, onFire: () => () => undefined, ...ignoredWatches };
    return tracker.track(call, new ReadWatch(keys, undefined, Infinity)).session !== undefined;
  };
  const fill = (subscriber: string, route: string[]): number =>
    Array.from({ length: 1000 }, () => track(subscriber, route)).filter(Boolean).length;
  return { tracker, track, fill };
}

test('other datacenters get half of the room, and all of that half again after their sessions end', () => {
  const { tracker, track, fill } = trackerOf(MIB);
  const count = fill('far', ['dc2']);
  expect(tracker.bytes / MIB).toBeCloseTo(1 / 20, 2);
  expect(track('near', [])).toBe(true);
  tracker.fitInto(0);
  expect(tracker.bytes).toBe(0);
  tracker.fitInto(Infinity);
  expect(fill('far', ['dc2'])).toBe(count);
});

test('the tracker gives way in steps, so that its agents do not all read again at once', () => {
  const { tracker, track } = trackerOf(1024 * MIB);
  for (let agent = 0; agent < 20; agent += 1) track(`agent-${agent}`, [], Math.ceil(MIB / 200));
  const counts = [1, 2, 3].map(() => {
    tracker.fitInto(0);
    return tracker.sessionCount;
  });
  expect(counts).toEqual([12, 4, 0]);
});
