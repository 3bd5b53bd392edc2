import { X509Certificate } from 'node:crypto';
import { identityUri } from '@konsul/mesh/core';
import { issueIntermediate } from '../../../../certificates/authority-certificates.js';
import {
  isHalfOver as isLifeHalfOver,
  lifeFrom,
} from '../../../../certificates/certificate-life.js';
import { crossSign, pathLengthOf } from '../../../../certificates/issue.js';
import { createKey } from '../../../../certificates/keys.js';
import { readCertificate } from '../../../../certificates/read-certificate.js';
import { createRequest, readRequest } from '../../../../certificates/request.js';
import type { Offload } from '../../../../host.js';
import { RequestError } from '../../../../request/request-error.js';
import type { SigningRequest } from '../messages.js';
import type { AuthoritySettings, Root, SignerDefinition } from '../table.js';
import { signingLife } from './signing-life.js';

/** Makes a new signing key and has its certificate issued. The key stays in this datacenter. */
export async function requestIntermediate(
  root: Root,
  how: {
    readonly datacenter: string;
    readonly offload: Offload;
    readonly certify: (request: SigningRequest) => Promise<string>;
  },
): Promise<SignerDefinition> {
  const { datacenter, offload, certify } = how;
  const privateKeyPem = await offload(() => createKey());
  const uris = [identityUri({ type: 'authority', trustDomain: root.trustDomain })];
  const requestPem = await offload(() => createRequest(privateKeyPem, { uris }));
  const certificatePem = await certify({ name: datacenter, requestPem });
  // The root may have been replaced during the request, or the primary may not be up to date.
  if (
    !new X509Certificate(certificatePem).verify(new X509Certificate(root.certificatePem).publicKey)
  ) {
    throw new RequestError(
      'NOT_READY',
      'the new intermediate comes from another root than the active one',
    );
  }
  const { keyId } = readCertificate(certificatePem);
  return { rootId: root.id, certificatePem, privateKeyPem, keyId };
}

/** The active root with its key, and the settings of the datacenter that holds the key. */
export interface SigningRoot {
  readonly root: Root;
  readonly signer: SignerDefinition;
  readonly settings: AuthoritySettings;
  readonly nowMs: number;
}

/** Cross-signs the root that is to replace the active one. Rejects if the active one may not. */
export async function signSuccessor(
  successorPem: string,
  { root, signer, settings, nowMs }: SigningRoot,
): Promise<string> {
  if (pathLengthOf(root.certificatePem) === 0) {
    throw new RequestError(
      'INVALID',
      'the root allows no CA below it (pathlen:0); use a root without that limit',
    );
  }
  const { ttlMs } = signingLife(root, signer, { nowMs, ttlMs: settings.intermediateTtlMs });
  return await crossSign(successorPem, signer, lifeFrom(nowMs, ttlMs));
}

/** Issues the signing certificate of another datacenter. Rejects with a RequestError. */
export async function signIntermediate(
  { name: datacenter, requestPem }: SigningRequest,
  { root, signer, settings, nowMs }: SigningRoot,
): Promise<string> {
  const { publicKeyPem } = await readRequest(requestPem).catch((error: unknown) => {
    const reason = error instanceof Error ? error.message : String(error);
    throw new RequestError('INVALID', `the certificate request cannot be read: ${reason}`);
  });
  const life = signingLife(root, signer, { nowMs, ttlMs: settings.intermediateTtlMs });
  const identity = { trustDomain: root.trustDomain, datacenter };
  return await issueIntermediate(identity, { signer, life, publicKeyPem });
}

/** Whether half of the life of a signing certificate is over. */
export function isHalfOver({ certificatePem }: SignerDefinition, nowMs: number): boolean {
  return isLifeHalfOver(readCertificate(certificatePem), nowMs);
}

/**
 * Whether programs can verify a signing certificate against its root. That may fail for
 * stored certificates of early releases, which computed an identifier for the root's key: OpenSSL
 * refuses the certificate if the root states a different identifier.
 */
export function isFoundBelow(
  { certificatePem }: Pick<SignerDefinition, 'certificatePem'>,
  root: Pick<Root, 'certificatePem'>,
): boolean {
  return new X509Certificate(certificatePem).checkIssued(new X509Certificate(root.certificatePem));
}
