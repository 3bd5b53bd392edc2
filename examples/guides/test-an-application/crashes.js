import { simulateFederation } from '@konsul/agent/testing';
import * as fc from 'fast-check';

const { redeem } = await import(process.argv[2]);

async function hasOneWinner({ victim, atMs }) {
  const latency = { type: 'fixed', ms: 50 };
  const options = { seed: 1, acl: false, latency };
  const federation = await simulateFederation(options);
  const { world, sleep } = federation;
  const shop = (datacenter) => ({ fetch: federation.agent(datacenter).fetch, sleep });
  const crash = async () => {
    await sleep(atMs);
    world.crash(victim, { type: 'process' });
    await sleep(1000);
    world.restart(victim);
  };
  const [ann, bob] = await federation.run(() =>
    Promise.all([
      redeem(shop('dc2'), 'spring', 'ann'),
      redeem(shop('dc3'), 'spring', 'bob'),
      crash(),
    ]),
  );
  if (ann === bob) throw new Error('not exactly one winner');
}

const crash = fc.record({
  victim: fc.constantFrom('dc1-server1', 'dc2-server1', 'dc3-server1'),
  atMs: fc.nat(10).map((steps) => steps * 10),
});
await fc.assert(fc.property(crash, hasOneWinner), { seed: 1, numRuns: 10 }).then(
  () => console.log('one winner in 10 runs'),
  (error) => console.log(`${error.cause.message}\n${error.message}`),
);
