import { seededRng } from '@konsul/runtime';
import { VirtualClock } from '@konsul/simulation';
import { expect, test } from 'vitest';
import { Validity } from './cache-validator.js';
import { Subscription } from './subscription.js';

test('a subscription ends before its list of dropped answers grows without bound', async () => {
  const clock = new VirtualClock();
  const subscription = new Subscription({
    isStale: false,
    ask: () => Promise.reject(new Error('the server lags')),
    now: () => ({ atMs: clock.nowMs(), writeCount: 0 }),
    onEnded: () => undefined,
    clock,
    rng: seededRng(1),
  });
  const kept = new Validity();
  subscription.add(kept);
  subscription.accept('session');
  const drop = (): void => subscription.forget(subscription.add(new Validity()));
  for (let count = 1; count < 4096; count += 1) drop();
  const confirming = subscription.confirm();
  clock.advanceBy(1);
  expect([await confirming, kept.status]).toEqual([undefined, 'current']);
  drop();
  expect(kept.status).toBe('changed');
});
