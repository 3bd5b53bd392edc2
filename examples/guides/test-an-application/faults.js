import { faultScripts, runWithFaults } from '@konsul/agent/testing';
import * as fc from 'fast-check';

const { redeem } = await import(process.argv[2]);

/** Ann and Bob race for one voucher after the other, until the last fault has ended. */
async function everyVoucherHasOneWinner({ agent, sleep, isOver }) {
  const shop = { fetch: agent('west').fetch, sleep };
  for (let code = 0; !isOver(); code += 1) {
    const [ann, bob] = await Promise.all([redeem(shop, code, 'ann'), redeem(shop, code, 'bob')]);
    if (ann === bob) throw new Error('not exactly one winner');
  }
}

const scripts = faultScripts(fc, { datacenters: ['east', 'west'], delayMs: 80, spanMs: 500 });
const property = fc.property(scripts, (script) =>
  runWithFaults(script, everyVoucherHasOneWinner, { acl: false }),
);
await fc.assert(property, { seed: 1, numRuns: 10 }).then(
  () => console.log('it holds under 10 scripts'),
  (error) => console.log(`${error.cause.message}\n${error.message}`),
);
