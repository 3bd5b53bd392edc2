// Measures a rotation of a token behind bulk data on a thin link; see ../README.md.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { resolve } from 'node:path';
import { readOptions } from '../../test/support/load/options.mjs';
import { ownCheckout } from '../../test/support/processes/agent-process.mjs';
import { withRealHub } from '../../test/support/processes/real-hub.mjs';
import { isInOwnNetwork } from '../../test/support/processes/separate-network.mjs';
import { withSimulatedHub } from './simulated-hub.mjs';
import { must, timeUntil } from './steps.mjs';

const options = readOptions(
  {
    rows: ['simulated', 'real'],
    before: '',
    sides: ['ours', 'before'],
    megabytes: [2, 10],
    kbits: 256,
    delay: 25,
    /** Set by `isInOwnNetwork`. */
    'in-own-network': false,
  },
  {
    before: 'Another built checkout, which is measured in the same run.',
    sides: 'mixed is a real spoke of this checkout with a primary of the other.',
    delay: 'The delay of the link in each direction, in milliseconds.',
    rows: 'simulated runs on virtual time, and real runs agents with TLS in network namespaces.',
  },
);
const VALUE_BYTES = 100_000;
const before = options.before && resolve(options.before);
/** The checkouts of the primary and of the spoke. */
const SIDES = {
  ours: [ownCheckout, ownCheckout],
  before: [before, before],
  mixed: [before, ownCheckout],
};
const HUBS = {
  simulated: ([checkout], use) =>
    withSimulatedHub({ checkout, spokeCount: 1, delayMs: options.delay }, use),
  real: (checkouts, use) => withRealHub({ checkouts, delayMs: options.delay }, use),
};

/** Returns the seconds for which the deleted token works at the spoke. */
async function measureRotation(hub, megabytes) {
  const makeToken = async (Name) => {
    await must(hub, 'dc1', 'PUT /v1/acl/policy', { Name, Rules: 'key "a" { policy = "read" }' });
    return await must(hub, 'dc1', 'PUT /v1/acl/token', { Policies: [{ Name }] });
  };
  const secondsUntil = async ({ SecretID }, wanted) => {
    const hasStatus = async () =>
      (await hub.request('dc2', 'GET', `/v1/kv/a?token=${SecretID}`)).status === wanted;
    const withinMs = 60_000 + (3 * megabytes * 8e6) / options.kbits;
    return (await timeUntil(hub, hasStatus, { withinMs })) / 1000;
  };
  await must(hub, 'dc2', 'PUT /v1/kv/a', 'a');
  const old = await makeToken('old');
  assert((await secondsUntil(old, 200)) < Infinity, 'the token never works');
  hub.limit(options.kbits);
  await hub.sleep(3000);
  for (let key = 0; key < (megabytes * 1e6) / VALUE_BYTES; key += 1)
    await must(hub, 'dc1', `PUT /v1/kv/global/${key}`, randomBytes(VALUE_BYTES));
  const next = await makeToken('next');
  await must(hub, 'dc1', `DELETE /v1/acl/token/${old.AccessorID}`);
  const seconds = await secondsUntil(old, 403);
  // Only afterwards, since a call with the new token would fetch the deletion, too.
  await must(hub, 'dc2', `GET /v1/kv/a?token=${next.SecretID}`);
  return seconds;
}

async function measureRow(row) {
  const sides = options.sides.filter((side) => row === 'real' || side !== 'mixed');
  for (const megabytes of options.megabytes) {
    for (const side of sides.filter((one) => !SIDES[one].includes(''))) {
      const seconds = await HUBS[row](SIDES[side], (hub) => measureRotation(hub, megabytes));
      const figures = `the deleted token works for ${seconds.toFixed(1)} s`;
      console.log(`${row}, ${side}, behind ${megabytes} MB at ${options.kbits} kbit/s: ${figures}`);
    }
  }
}

for (const [known, names] of [
  [HUBS, options.rows],
  [SIDES, options.sides],
]) {
  const unknown = names.find((name) => !Object.hasOwn(known, name));
  assert(unknown === undefined, `there is no "${unknown}"; there are ${Object.keys(known)}`);
}
if (!options.rows.includes('real') || isInOwnNetwork()) {
  for (const row of options.rows) await measureRow(row);
} else process.exitCode ??= 1;
