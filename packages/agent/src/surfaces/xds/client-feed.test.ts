import { expect, test } from 'vitest';
import { ClientFeed } from './client-feed.js';
import type { FeedOptions } from './feed.js';

test('a plan that cannot be translated ends its stream, and not the process', async () => {
  const targets = [{ name: 'web', addresses: [{ host: 'web.example', port: 80, weight: 1 }] }];
  const planWithoutMatch = { service: 'web', routes: [{ shares: [{ name: 'web', targets }] }] };
  const ended = await new Promise((resolve) => {
    const follow = (_: unknown, { onPlan }: { onPlan: (plan: object) => void }): void =>
      queueMicrotask(() => onPlan(planWithoutMatch));
    const options = {
      ...{ follower: { follow }, clock: { nowMs: () => 0, schedule: () => () => undefined } },
      lookUp: () => Promise.resolve(['127.0.0.1']),
      onOffer: () => undefined,
      onEnd: resolve,
    };
    new ClientFeed(options as unknown as FeedOptions).ask(['web']);
  });
  expect(ended).toBe('internal');
});
