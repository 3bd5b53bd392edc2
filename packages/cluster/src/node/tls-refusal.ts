import { isRpcError, type RpcError } from '@konsul/rpc';
import { ClusterError, type ClusterErrorCode, failureOf, reasonOf } from '../errors.js';

export const SAME_SECRET: string =
  'Give all members the same secret, or certificates from one CA. ' +
  'To change a secret, deploy [new, old] first, to members and clients';
/** OpenSSL's codes for a chain that ends at no trusted authority. */
const UNTRUSTED = /^UNABLE_TO_(VERIFY_LEAF|GET_ISSUER)|SELF_SIGNED_CERT|^CERT_SIGNATURE_FAILURE/;
/** A connection that ends without an error of the system has the code INTERNAL. */
const INTERRUPTED = /^(ECONNRESET|ECONNABORTED|EPIPE|ETIMEDOUT|INTERNAL)$/;
const CURES: Readonly<Record<string, string>> = {
  CERT_HAS_EXPIRED: "Renew it, or correct this machine's clock",
  CERT_NOT_YET_VALID: "Correct the clock of this machine or of the certificate's issuer",
  INVALID_PURPOSE: 'Issue it for both serverAuth and clientAuth',
};

/**
 * Explains why a dial with TLS has failed.
 *
 * @param ownFault the fault of this member's certificate, if it has one.
 * @returns undefined if no certificate was refused, as when the handshake was slow or cut off.
 */
export function tlsRefusalOf(
  address: string,
  cause: unknown,
  ownFault: string | undefined,
): ClusterError | undefined {
  if (!isRpcError(cause, 'HANDSHAKE_FAILED')) return undefined;
  const refusal = cause.dialPhase === 'tls' ? refusalByUs(cause) : refusalByPeer(cause, ownFault);
  if (refusal === undefined) return undefined;
  return new ClusterError(refusal.code, `the member at ${address} ${refusal.text}`, { cause });
}

interface Refusal {
  readonly code: ClusterErrorCode;
  readonly text: string;
}

function refusalByUs(error: RpcError): Refusal | undefined {
  const { code, message } = failureOf(error.cause);
  if (INTERRUPTED.test(code)) return undefined;
  if (UNTRUSTED.test(code)) {
    const text = `has another secret or other certificates. ${SAME_SECRET}`;
    return { code: 'WRONG_SECRET', text };
  }
  const cure = CURES[code] ?? 'Check the option tls of both members';
  const text = `has a certificate that this member refuses: ${message}. ${cure}`;
  return { code: 'INVALID_CERTIFICATE', text };
}

/** In TLS 1.3 a server checks our certificate after our handshake has ended, and Node just closes. */
function refusalByPeer(error: RpcError, ownFault: string | undefined): Refusal {
  if (error.refusalCode === 'WRONG_CERTIFICATE') {
    const text = `refuses this member: ${failureOf(error.cause).message}. Check the option tls of that member`;
    return { code: 'INVALID_CERTIFICATE', text };
  }
  if (ownFault !== undefined)
    return { code: 'INVALID_CERTIFICATE', text: `refuses this member: ${ownFault}` };
  const text =
    `has a certificate that this member trusts, but does not accept ours (${reasonOf(error.cause)}). ` +
    'Its log gives the reason; check its CAs and its clock';
  return { code: 'WRONG_SECRET', text };
}
