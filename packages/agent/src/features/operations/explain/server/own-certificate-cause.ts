import type { X509Certificate } from 'node:crypto';
import {
  lacksClientAuth,
  lifeOf,
  type OwnChain,
  ownChainOf,
  subjectText,
} from '../../../../certificates/certificate-chain.js';
import { readListenerPem } from '../../../../config/certificate-files.js';
import type { TlsListenerSettings } from '../../../../config/network-settings.js';
import type { LinkFailure } from '../findings.js';

/**
 * Looks at this agent's certificate if a server has refused it, and leaves other failures as they
 * are. A server mostly gives no reason: it closes the connection right after TLS has begun.
 */
export function withOwnCertificate(
  failure: LinkFailure,
  listener: TlsListenerSettings,
  nowMs: number,
): LinkFailure {
  const { cause, detail } = failure;
  const isClosed = cause === 'interrupted' && failure.isClosedAfterHello === true;
  if (!isClosed && cause !== 'certificate-refused' && cause !== 'own-certificate-expired')
    return failure;
  const refusal = isClosed ? 'certificate-refused' : cause;
  const chain = chainOf(listener);
  if (chain === undefined) return { cause: refusal, detail };
  const { own, authority } = chain;
  const isExpired = (one: X509Certificate): boolean => lifeOf(one).notAfterMs <= nowMs;
  const file = `${detail}; ${listener.certFile}`;
  if (authority !== undefined && isExpired(authority)) {
    const end = `${subjectText(authority)}, which was valid until ${authority.validTo}`;
    return { cause: 'issuer-expired', detail: `${file} depends on the CA ${end}` };
  }
  if (lacksClientAuth(own))
    return { cause: 'own-certificate-purpose', detail: `${file} lacks clientAuth` };
  return {
    cause: isExpired(own) ? 'own-certificate-expired' : refusal,
    detail: `${file} is valid until ${own.validTo}`,
  };
}

function chainOf(listener: TlsListenerSettings): OwnChain | undefined {
  try {
    return ownChainOf(readListenerPem('tls.internal_rpc', listener));
  } catch {
    return undefined;
  }
}
