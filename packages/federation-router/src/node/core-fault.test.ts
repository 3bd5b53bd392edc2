import { InvariantError } from '@konsul/runtime/core/internal';
import { VirtualClock } from '@konsul/simulation';
import { expect, test } from 'vitest';
import { createFederationRouter, createReach } from '../index.js';

/** Starts both drivers. Each calls a function that throws the error, in its first round of work. */
const STARTS = {
  router(clock: VirtualClock, fail: () => never): void {
    const router = createFederationRouter({ localDatacenter: 'a', ping: async () => true, clock });
    router.addArea('b', fail);
    for (const name of ['s1', 's2'])
      router.serverJoined('b', { name, datacenter: 'b', endpoint: { host: name, port: 1 } });
  },
  reach(clock: VirtualClock, fail: () => never): void {
    const router = { datacenters: fail, serverSilent: fail, serverHeard: fail };
    createReach({ localDatacenter: 'a', router, pool: { call: fail, renew: fail }, clock }).start();
  },
};

test.each(['router', 'reach'] as const)('the %s throws only a broken invariant', (name) => {
  const runWith = (error: Error): void => {
    const clock = new VirtualClock();
    STARTS[name](clock, () => {
      throw error;
    });
    clock.advanceBy(600_000);
  };
  expect(() => runWith(new InvariantError('broken'))).toThrow('broken');
  expect(() => runWith(new Error("of the user's code"))).not.toThrow();
});
