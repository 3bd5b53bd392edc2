import { seededRng } from '@konsul/runtime';
import { VirtualClock } from '@konsul/simulation';
import { expect, onTestFinished, test, vi } from 'vitest';
import type { Requester } from '../request/requester.js';
import { watchStatus } from './status-watch.js';

test('a question that stays open is reported again, long before the name is free', async () => {
  const clock = new VirtualClock();
  const answer = { index: 7, value: { mustRenew: true, listingIndex: 1 } };
  const read = (_endpoint: unknown, _token: string, { minIndex = 0, waitMs = 300_000 }) =>
    new Promise((resolve) => {
      if (minIndex < answer.index) resolve(answer);
      else clock.schedule(clock.nowMs() + waitMs, () => resolve(answer));
    });
  const onRenewalDue = vi.fn();
  const watch = watchStatus({
    clock,
    rng: seededRng(1),
    requester: { read } as unknown as Requester,
    token: () => 'token',
    signal: new AbortController().signal,
    onRenewalDue,
    onListingChanged: () => undefined,
  });
  onTestFinished(watch.stop);
  await new Promise(setImmediate);
  expect(onRenewalDue).toHaveBeenCalledTimes(1);
  clock.advanceBy(5000);
  await new Promise(setImmediate);
  expect(onRenewalDue).toHaveBeenCalledTimes(2);
});
