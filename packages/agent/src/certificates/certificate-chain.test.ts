import { systemClock } from '@konsul/runtime';
import { expect, test } from 'vitest';
import { DAY_MS, dated, pemOf } from '../../test/support/dated-certificates.js';
import { createAgentCertificate } from './agent-certificates.js';
import { ownChainOf } from './certificate-chain.js';
import { readCertificate } from './read-certificate.js';

const root = await dated('root', 50);
const middle = await dated('middle', 80, { by: root });
const leaf = await dated('server.dc1.consul', 365, { by: middle });
const former = await dated('former', -1);
const oldCopy = await dated('root', -1, { keyOf: root });
const crossSigned = await dated('root', -1, { keyOf: root, by: former });
const namesake = await dated('middle', -1);

test.each([
  ['the trusted root', [middle], [root], root],
  ['the intermediate, if the root is unknown', [middle], [], middle],
  ['no authority that it does not depend on', [namesake, middle], [former, root], root],
  ['the renewed copy of its root', [middle], [oldCopy, root], root],
  ['a trusted root, and not its cross-signed copy', [middle, crossSigned], [former, root], root],
  ['a cross-signed copy that it needs', [middle, crossSigned], [], crossSigned],
])('a chain ends with %s', (_title, sent, trusted, expected) => {
  const chain = ownChainOf({ cert: pemOf(leaf, ...sent), ca: pemOf(...trusted) });
  expect(chain?.authority?.toString()).toBe(expected.certificatePem);
});

test("an agent's certificate ends with its root, and an expired root signs none", async () => {
  const identity = { role: 'server', datacenter: 'dc1', domain: 'consul' } as const;
  const signer = { ...middle, rootPems: [former.certificatePem, root.certificatePem] };
  const issueIn = (days: number) =>
    createAgentCertificate(identity, signer, {
      nowMs: systemClock.wallMs() + days * DAY_MS,
      days: 365,
    });
  const { notAfterMs } = readCertificate(root.certificatePem);
  expect(readCertificate((await issueIn(0)).certificatePem)).toMatchObject({ notAfterMs });
  await expect(issueIn(51)).rejects.toThrow('the CA "CN=root" has expired on');
});
