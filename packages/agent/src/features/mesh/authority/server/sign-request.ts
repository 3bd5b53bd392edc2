import { type Identity, parseIdentity } from '@konsul/mesh/core';
import {
  issueLeaf,
  type LeafSubject,
  type Life,
} from '../../../../certificates/authority-certificates.js';
import type { Signer } from '../../../../certificates/issue.js';
import { type ReadRequest, readRequest } from '../../../../certificates/request.js';
import { RequestError } from '../../../../request/request-error.js';
import type { SigningRequest } from '../messages.js';

/** The signing key and its datacenter. */
export interface SigningPlace {
  readonly signer: Required<Signer>;
  readonly trustDomain: string;
  readonly datacenter: string;
  readonly life: Life;
}

/**
 * Issues a certificate for the service `name`. Rejects with RequestError `INVALID` if the request
 * cannot be read, or names anything but that service in this datacenter. The endpoint has checked
 * the caller's token before.
 */
export async function signRequest(
  { name, requestPem }: SigningRequest,
  place: SigningPlace,
): Promise<string> {
  const request = await readRequest(requestPem).catch((error: unknown) => {
    const reason = error instanceof Error ? error.message : String(error);
    throw new RequestError('INVALID', `the certificate request cannot be read: ${reason}`);
  });
  const subject = subjectOf(request, { name, ...place });
  if (typeof subject === 'string') throw new RequestError('INVALID', subject);
  const { publicKeyPem } = request;
  return await issueLeaf(subject, { signer: place.signer, life: place.life, publicKeyPem });
}

/** The subject of the certificate to issue, or a text that says why the request is refused. */
export function subjectOf(
  request: Omit<ReadRequest, 'publicKeyPem'>,
  allowed: Pick<SigningPlace, 'trustDomain' | 'datacenter'> & Pick<SigningRequest, 'name'>,
): LeafSubject | string {
  const { uris, otherCount, dns, ips } = request;
  if (uris.length !== 1 || otherCount > 0) {
    return 'a certificate request must name one URI, and no e-mail address or other name';
  }
  const identity = parseIdentity(uris[0] ?? '');
  if (identity === undefined) return `${JSON.stringify(uris[0])} is not a valid Connect identifier`;
  const problem = placeProblem(identity, allowed);
  if (problem !== undefined) return problem;
  const { name, trustDomain } = allowed;
  if (identity.type !== 'service' || identity.service !== name) return otherName(uris, name);
  if (dns.length + ips.length > 0) return 'a service is known by its URI alone';
  const commonName = `${name}.svc.default.${trustDomain.slice(0, 8)}.consul`;
  return { identity, commonName };
}

function placeProblem(
  identity: Identity,
  { trustDomain, datacenter }: Pick<SigningPlace, 'trustDomain' | 'datacenter'>,
): string | undefined {
  if (identity.trustDomain !== trustDomain.toLowerCase()) {
    return `the certificate request is for the trust domain ${identity.trustDomain}, and this one is ${trustDomain}`;
  }
  if (identity.type === 'authority' || identity.datacenter.toLowerCase() === datacenter) {
    return undefined;
  }
  return `the certificate request is for datacenter ${JSON.stringify(identity.datacenter)}, and this one is ${JSON.stringify(datacenter)}`;
}

function otherName(uris: readonly string[], name: string): string {
  return `the certificate request is for ${uris[0]}, and not for ${JSON.stringify(name)}`;
}
