import { World } from '@konsul/simulation';
import { test } from 'vitest';
import { issueCertificate } from '../../src/certificates/issue.js';
import { createKey, publicKeyOf } from '../../src/certificates/keys.js';
import { inFederation } from '../federation/simulated-calls.js';
import { cure, type } from './operator.js';

const DAY_MS = 86_400_000;
const config = (): string => 'connect { enabled = true }';
const CONFIGURE = 'PUT connect/ca/configuration';
const START_MS = new World({ seed: 1 }).clock.wallMs();
const ROTATE = 'konsul connect ca rotate';
const privateKeyPem = await createKey();

/** The settings that supply a root for services. */
async function suppliedRoot(lifeMs: number): Promise<object> {
  const notAfterMs = START_MS + lifeMs;
  const fields = { commonName: 'Acme', notBeforeMs: 0, notAfterMs, use: 'authority' } as const;
  const RootCert = await issueCertificate(fields, publicKeyOf(privateKeyPem), { privateKeyPem });
  return { Config: { PrivateKey: privateKeyPem, RootCert } };
}

const [short, settings] = await Promise.all([
  suppliedRoot(400 * DAY_MS),
  suppliedRoot(4000 * DAY_MS),
]);

test.each([
  { cause: 'service-root-expiring', days: 395 },
  { cause: 'service-root-expired', days: 401 },
])('a new root ends $cause', ({ cause, days }) =>
  inFederation({ datacenters: ['dc1'], config }, async (scenario) => {
    await scenario.dc1.ok(CONFIGURE, short);
    scenario.federation.world.jumpWall('dc1-server1', days * DAY_MS);
    await cure(scenario, {
      cause,
      at: 'dc1',
      name: 'dc1',
      steps: [{ command: ROTATE, at: 'dc1' }],
    });
  }),
);

test.each([`${ROTATE} -force-without-cross-signing`, 'konsul connect ca set-config'])(
  '%s replaces a lost key',
  (command) =>
    inFederation({ config }, async (scenario) => {
      await scenario.dc1.ok(CONFIGURE, settings);
      await scenario.inSync();
      scenario.federation.world.crash('dc1-server1');
      await scenario.federation.sleep(20_000);
      const promote = 'konsul datacenter promote -without=silent -yes';
      await type(scenario, { command: promote, at: 'dc2' });
      await type(scenario, { command: 'konsul datacenter remove -yes dc1', at: 'dc2' });
      const files = { 'ca.json': JSON.stringify(settings) };
      const more = command.startsWith(ROTATE) ? [] : ['-config-file=ca.json'];
      const steps = [{ command, at: 'dc2', more, files }];
      await cure(scenario, { cause: 'service-root-key-missing', at: 'dc2', name: 'dc2', steps });
    }),
);
