import { expect, test } from 'vitest';
import { inFederation } from './simulated-calls.js';

test.each([3000, 60_000])(
  'blocking queries at a client agent see the first change after its servers were gone for %i ms',
  (outageMs) =>
    inFederation({ datacenters: ['dc1'], clientCount: 1 }, async ({ federation, dc1, until }) => {
      const keys = ['a', 'b', 'c', 'd', 'e'];
      for (const key of keys) await dc1.ok(`PUT kv/${key}`, 'old');
      const index = (await dc1.ask('GET kv/e')).headers['x-consul-index'];
      const seen: string[] = [];
      for (const key of keys) {
        const query = dc1.ask(`GET kv/${key}?raw&index=${index}&wait=10m`);
        void query.then(({ text }) => seen.push(text));
      }
      await federation.sleep(500);

      federation.world.crash('dc1-server1', { type: 'process' });
      await federation.sleep(outageMs);
      federation.world.restart('dc1-server1');
      await until(async () => (await dc1.ask('GET kv/a')).status === 200);
      for (const key of keys) await dc1.ok(`PUT kv/${key}`, 'new');
      await federation.sleep(5000);
      expect(seen).toEqual(keys.map(() => 'new'));
    }),
);
