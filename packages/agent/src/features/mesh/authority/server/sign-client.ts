import { issueLeaf, type LeafSubject } from '../../../../certificates/authority-certificates.js';
import { type ReadRequest, readRequest } from '../../../../certificates/request.js';
import { RequestError } from '../../../../request/request-error.js';
import type { ClientSigningRequest } from '../messages.js';
import type { SigningPlace } from './sign-request.js';

/** The signing key and the names that are needed to issue clients' certificates. */
export interface ClientSigningPlace extends SigningPlace {
  /** The domain of DNS names, without a final dot. */
  readonly domain: string;
}

/**
 * Issues the certificate that a client agent asks for. Rejects with RequestError `INVALID` if the
 * request cannot be read, or names something that a client may not have. The endpoint has checked
 * the caller's token before.
 */
export async function signClientRequest(
  request: ClientSigningRequest,
  place: ClientSigningPlace,
): Promise<string> {
  const read = await readRequest(request.requestPem).catch((error: unknown) => {
    const reason = error instanceof Error ? error.message : String(error);
    throw new RequestError('INVALID', `the certificate request cannot be read: ${reason}`);
  });
  const subject = clientSubjectOf(read, request, place);
  if (typeof subject === 'string') throw new RequestError('INVALID', subject);
  const { publicKeyPem } = read;
  return await issueLeaf(subject, { signer: place.signer, life: place.life, publicKeyPem });
}

/** The subject of the certificate to issue, or a text that says why the request is refused. */
export function clientSubjectOf(
  { dns, ips, uris, otherCount }: Omit<ReadRequest, 'publicKeyPem'>,
  { name, datacenter }: Pick<ClientSigningRequest, 'name' | 'datacenter'>,
  place: Pick<ClientSigningPlace, 'trustDomain' | 'datacenter' | 'domain'>,
): LeafSubject | string {
  if (datacenter.toLowerCase() !== place.datacenter) {
    return `the agent is of datacenter ${JSON.stringify(datacenter)}, and this one is ${JSON.stringify(place.datacenter)}`;
  }
  if (!/^[^\s/\p{Cc}]{1,255}$/u.test(name)) {
    return `${JSON.stringify(name)} is not a valid node name`;
  }
  if (uris.length + otherCount > 0) {
    return 'an agent may ask for DNS names and IP addresses only';
  }
  const { trustDomain, domain } = place;
  const reserved = dns.find((one) => isServerName(one, domain));
  if (reserved !== undefined) return `${JSON.stringify(reserved)} is a name that only servers have`;
  const commonName = `client.${place.datacenter}.${domain}`;
  return {
    identity: { type: 'client', trustDomain, datacenter: place.datacenter, node: name },
    commonName,
    dns: [...new Set([commonName, 'localhost', ...dns])],
    ips: [...new Set(['127.0.0.1', '::1', ...ips])],
  };
}

/**
 * Whether a DNS name may belong to a server: `server.dc1.consul`, `node.server.dc1.consul`, or a
 * wildcard that covers one of them. Node also matches a part of a label, as in `s*.dc1.consul`.
 */
function isServerName(name: string, domain: string): boolean {
  const lower = name.toLowerCase().replace(/\.$/, '');
  if (!lower.endsWith(`.${domain}`)) return false;
  const labels = lower.slice(0, -domain.length - 1).split('.');
  return lower.includes('*') || labels.at(-2) === 'server';
}
