import { X509Certificate } from 'node:crypto';
import { identityUri } from '@konsul/mesh/core';
import { issueIntermediate } from '../../../../certificates/authority-certificates.js';
import { isHalfOver as isLifeHalfOver } from '../../../../certificates/certificate-life.js';
import { createKey } from '../../../../certificates/keys.js';
import { readCertificate } from '../../../../certificates/read-certificate.js';
import { createRequest, readRequest } from '../../../../certificates/request.js';
import { RequestError } from '../../../../request/request-error.js';
import type { Requester } from '../../../../request/requester.js';
import { caSignIntermediate } from '../endpoints.js';
import type { SigningRequest } from '../messages.js';
import type { AuthoritySettings, Root, SignerDefinition } from '../table.js';
import { signingLife } from './signing-life.js';

/**
 * Makes a new signing key and lets the primary datacenter issue its certificate. The key stays in
 * this datacenter.
 */
export async function requestIntermediate(
  requester: Requester,
  root: Root,
  place: { readonly primary: string; readonly datacenter: string; readonly token: string },
): Promise<SignerDefinition> {
  const { primary, datacenter, token } = place;
  const privateKeyPem = await createKey();
  const uris = [identityUri({ type: 'authority', trustDomain: root.trustDomain })];
  const requestPem = await createRequest(privateKeyPem, { uris });
  const request = { name: datacenter, requestPem };
  const options = { datacenter: primary, token };
  const certificatePem = await requester.serve(caSignIntermediate, request, options);
  const { keyId } = readCertificate(certificatePem);
  return { rootId: root.id, certificatePem, privateKeyPem, keyId };
}

/** Issues the signing certificate of another datacenter. Runs in the primary; rejects with a RequestError. */
export async function signIntermediate(
  { name: datacenter, requestPem }: SigningRequest,
  by: {
    readonly root: Root | undefined;
    readonly signer: SignerDefinition | undefined;
    readonly settings: AuthoritySettings;
    readonly nowMs: number;
  },
): Promise<string> {
  const { root, signer, settings, nowMs } = by;
  if (root === undefined || signer?.certificatePem !== root.certificatePem) {
    throw new RequestError('NOT_READY', 'this datacenter does not have the key of the root yet');
  }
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
 * certificates of older releases, which computed their own identifier for the root's key: OpenSSL
 * refuses the certificate if the root states a different identifier.
 */
export function isFoundBelow(
  { certificatePem }: Pick<SignerDefinition, 'certificatePem'>,
  root: Pick<Root, 'certificatePem'>,
): boolean {
  return new X509Certificate(certificatePem).checkIssued(new X509Certificate(root.certificatePem));
}
