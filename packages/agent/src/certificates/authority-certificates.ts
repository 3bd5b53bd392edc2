import { randomBytes } from 'node:crypto';
import { type Identity, identityUri } from '@konsul/mesh/core';
import type { KeyedCertificate } from './agent-certificates.js';
import { type CertificateLife, lifeFrom } from './certificate-life.js';
import { issueCertificate, type Signer } from './issue.js';
import type { KeyKind } from './key-kind.js';
import { createKey, publicKeyOf } from './keys.js';

const COMMON_NAME_LENGTH_MAX = 64;

/** The time of issue and the length of a certificate's life. */
export interface Life {
  readonly nowMs: number;
  readonly ttlMs: number;
}

/** Makes the root certificate of an authority, with a new key or with a given one. */
export async function createRoot(
  trustDomain: string,
  life: Life,
  key: KeyKind | string,
): Promise<KeyedCertificate> {
  const privateKeyPem = typeof key === 'string' ? key : await createKey(key);
  // The name is the only record that an operator has supplied the key.
  const name = typeof key === 'string' ? 'Konsul CA of supplied key' : 'Konsul CA';
  const certificatePem = await issueCertificate(
    {
      ...boundsOf(life),
      // Use a unique name: programs that trust several roots find the right one by its name.
      commonName: `${name} ${randomBytes(4).toString('hex')}`,
      names: { uris: [identityUri({ type: 'authority', trustDomain })] },
      use: 'authority',
    },
    publicKeyOf(privateKeyPem),
    { privateKeyPem },
  );
  return { certificatePem, privateKeyPem };
}

/**
 * Issues the intermediate certificate with which a datacenter signs service certificates when the
 * root belongs to another datacenter.
 */
export async function issueIntermediate(
  identity: { readonly trustDomain: string; readonly datacenter: string },
  by: { readonly signer: Required<Signer>; readonly life: Life; readonly publicKeyPem: string },
): Promise<string> {
  const { trustDomain, datacenter } = identity;
  const commonName = `Konsul CA ${datacenter} ${randomBytes(4).toString('hex')}`;
  const names = { uris: [identityUri({ type: 'authority', trustDomain })] };
  const form = { ...boundsOf(by.life), commonName, names, use: 'authority' as const };
  return await issueCertificate(form, by.publicKeyPem, by.signer);
}

/** The holder of a certificate for a service or an agent, and the holder's other names. */
export interface LeafSubject {
  readonly identity: Identity;
  readonly commonName: string;
  readonly dns?: readonly string[];
  readonly ips?: readonly string[];
}

/** Signs the certificate of a service or an agent. */
export async function issueLeaf(
  { identity, commonName, dns = [], ips = [] }: LeafSubject,
  by: { readonly signer: Required<Signer>; readonly life: Life; readonly publicKeyPem: string },
): Promise<string> {
  const names = { uris: [identityUri(identity)], dns, ips };
  const name = commonName.slice(0, COMMON_NAME_LENGTH_MAX);
  const form = { ...boundsOf(by.life), commonName: name, names, use: 'peer' as const };
  return await issueCertificate(form, by.publicKeyPem, by.signer);
}

function boundsOf({ nowMs, ttlMs }: Life): CertificateLife {
  return lifeFrom(nowMs, ttlMs);
}
