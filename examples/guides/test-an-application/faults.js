import { faultScripts, runWithFaults } from '@konsul/agent/testing';
import fc from 'fast-check';

const { redeem } = await import(process.argv[2]);

/** Ann and Bob race for one voucher after the other, until the last fault has ended. */
async function everyVoucherHasOneWinner({ agent, sleep, isOver }) {
  const shop = { fetch: agent('west').fetch, sleep };
  for (let code = 0; !isOver(); code += 1) {
    const [ann, bob] = await Promise.all([redeem(shop, code, 'ann'), redeem(shop, code, 'bob')]);
    if (ann === bob) return false;
  }
  return true;
}

const scripts = faultScripts(fc, { datacenters: ['east', 'west'], delayMs: 80, spanMs: 500 });
const property = fc.asyncProperty(scripts, (script) =>
  runWithFaults(script, everyVoucherHasOneWinner, { acl: false }),
);
const result = await fc.check(property, { seed: 1, numRuns: 10 });
console.log(result.failed ? 'a script breaks it' : `it holds under ${result.numRuns} scripts`);
if (result.failed) console.log(String(result.counterexample[0]));
