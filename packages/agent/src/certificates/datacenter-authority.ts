import { randomBytes, X509Certificate } from 'node:crypto';
import type { Days, KeyedCertificate } from './agent-certificates.js';
import { ttlBelow } from './certificate-chain.js';
import { lifeFrom } from './certificate-life.js';
import { issueCertificate } from './issue.js';
import { createKey, publicKeyOf } from './keys.js';

const DAY_MS = 86_400_000;

/**
 * Makes the intermediate authority for the agents of one datacenter. It can sign only that
 * datacenter's DNS names, and no further authority. Its subject names the datacenter, so that servers
 * know where a certificate below it belongs, whatever names that one has. It ends with the root at
 * the latest.
 *
 * @throws RangeError if the root has expired.
 */
export async function createDatacenterAuthority(
  { datacenter, domain }: { readonly datacenter: string; readonly domain: string },
  root: KeyedCertificate,
  { nowMs, days }: Days,
): Promise<KeyedCertificate> {
  const issuer = new X509Certificate(root.certificatePem);
  const ttlMs = ttlBelow([issuer], { nowMs, ttlMs: days * DAY_MS });
  const privateKeyPem = await createKey();
  const certificatePem = await issueCertificate(
    {
      ...lifeFrom(nowMs, ttlMs),
      unit: `Konsul datacenter ${datacenter}`,
      // A renewed authority gets another name, so that messages and programs can tell the two apart.
      commonName: `Konsul Agent CA ${randomBytes(4).toString('hex')}`,
      use: 'authority',
      pathLength: 0,
      permittedDomains: [`${datacenter}.${domain}`, 'localhost'],
    },
    publicKeyOf(privateKeyPem),
    root,
  );
  return { certificatePem, privateKeyPem };
}
