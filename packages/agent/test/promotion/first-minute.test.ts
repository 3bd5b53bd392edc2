import { expect, test } from 'vitest';
import { kvOperation } from '../federation/simulated-calls.js';
import { withoutFederation } from './emptied-datacenters.js';

test.each([1, 2, 4, 6])(
  'no write fails or runs twice while the federation is bootstrapped (seed %d)',
  (seed) =>
    withoutFederation({ seed, acl: true, datacenters: ['dc1'] }, async ({ federation, dc1 }) => {
      await federation.sleep(1000);
      const writes = [
        (name: string) => dc1.ok('PUT acl/token', { Description: name }),
        (name: string) => dc1.ok('PUT acl/policy', { Name: name }),
        (name: string) => dc1.ok(`PUT kv/global/${name}?cas=0`, 'x'),
        (name: string) => dc1.ok(`PUT kv/global/${name}?cas=0&durable`, 'x'),
        (name: string) => dc1.ok('PUT txn', [kvOperation('cas', `global/${name}`)]),
        (name: string) => dc1.ok('PUT config?cas=0', { Kind: 'service-defaults', Name: name }),
        (name: string) =>
          dc1.ok(`PUT connect/intentions/exact?source=a&destination=${name}`, { Action: 'allow' }),
        () => dc1.ok('PUT connect/intentions/exact?source=a&destination=b', { Action: 'deny' }),
      ];
      const writers = [...writes, ...writes].map(async (write, at) => {
        for (let round = 0; round < 4; round += 1)
          expect(await write(`w-${at}-${round}`)).toBeTruthy();
      });
      await federation.sleep(seed);
      await Promise.all([dc1.ok('PUT operator/federation/found'), ...writers]);
      const tokens = await dc1.ok<{ Description: string }[]>('GET acl/tokens');
      expect(tokens.filter(({ Description }) => Description.startsWith('w-'))).toHaveLength(8);
    }),
);
