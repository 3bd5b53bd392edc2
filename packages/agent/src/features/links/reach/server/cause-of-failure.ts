import { isRpcError } from '@konsul/rpc';
import { errorCodesOf } from '@konsul/runtime/internal';
import { sentLinkCause } from '../../../../request/remote-failure.js';
import { RequestError } from '../../../../request/request-error.js';
import { isLinkCause, type LinkCause } from '../link-causes.js';

/**
 * The causes by their codes; the first line that has a code of the error counts. The codes come from
 * the operating system, from OpenSSL, from the server port, from gossip, and from the rules of pools.
 */
const CODES: readonly (readonly [LinkCause, RegExp])[] = [
  ['consul', /^MEMBER_RUNS_CONSUL$/],
  ['wrong-datacenter', /^MEMBER_OF_OTHER_DATACENTER$/],
  ['wrong-segment', /^MEMBER_OF_OTHER_SEGMENT$/],
  ['wrong-pool', /^MEMBER_OF_OTHER_POOL$/],
  ['other-cluster', /^MEMBER_OF_OTHER_CLUSTER$/],
  ['name-conflict', /^(?:DATACENTER_NAME_CONFLICT|CALL_FORBIDDEN)$/],
  ['node-id-taken', /^NODE_ID_TAKEN$/],
  ['dial-only', /^NO_REVERSE_CONNECTION$/],
  ['behind-gateway', /^GATEWAY_SERVER_DOWN$/],
  ['gateway-wrong', /^(?:GATEWAY_UNKNOWN_SERVER|GATEWAY_NO_SERVERS|NOT_A_GATEWAY)$/],
  ['gateway-down', /^GATEWAY_DOWN$/],
  ['gossip-key', /^(?:not-encrypted|decrypt-failed|encrypted-without-key)$/],
  ['issuer-expired', /^AUTHORITY_EXPIRED$/],
  ['certificate-purpose', /^INVALID_PURPOSE$/],
  // The codes of alerts begin with a version of TLS, whose spelling depends on that of OpenSSL.
  ['own-certificate-purpose', /_ALERT_UNSUPPORTED_CERTIFICATE$/],
  ['own-certificate-expired', /_ALERT_CERTIFICATE_EXPIRED$/],
  ['certificate-refused', /_ALERT_(?:UNKNOWN_CA|BAD_CERTIFICATE|CERTIFICATE_|DECRYPT_ERROR)/],
  ['certificate-refused', /^(?:CERTIFICATE_REQUIRED|WRONG_CERTIFICATE)$/],
  ['certificate-expired', /^CERT_HAS_EXPIRED$/],
  ['certificate-early', /^CERT_NOT_YET_VALID$/],
  ['certificate-name', /^(?:ERR_TLS_CERT_ALTNAME_INVALID|OTHER_CERTIFICATE)$/],
  ['certificate-foreign', /^(?:UNABLE_TO_|SELF_SIGNED_CERT|DEPTH_ZERO_|UNTRUSTED_CERTIFICATE$)/],
  ['certificate-foreign', /^CERT_(?:UNTRUSTED|SIGNATURE_FAILURE|REJECTED)$/],
  ['tls-one-sided', /^(?:TLS_REQUIRED|TLS_REFUSED|NO_TLS|ERR_SSL_WRONG_VERSION_NUMBER)$/],
  ['version', /^(?:VERSION_MISMATCH|incompatible)$/],
  ['address-elsewhere', /^(?:WRONG_DATACENTER|OTHER_DATACENTER)$/],
  ['name-unresolved', /^(?:ENOTFOUND|EAI_AGAIN|EAI_NONAME)$/],
  ['no-route', /^(?:EHOSTUNREACH|ENETUNREACH|EHOSTDOWN)$/],
  ['refused', /^ECONNREFUSED$/],
  // Only a time limit cancels the calls whose failures are explained.
  ['no-answer', /^(?:DIAL_TIMEOUT|ETIMEDOUT|DEADLINE_EXCEEDED|CANCELLED|timeout)$/],
  ['overloaded', /^(?:TOO_MANY_CALLS|BUSY)$/],
  ['interrupted', /^(?:CLOSED_(?:BEFORE|AFTER)_HELLO|CONNECTION_CLOSED|ECONNRESET|EPIPE)$/],
  ['interrupted', /^unanswered$/],
];

/** The cause that the codes of a failure name. */
export function causeOfCodes(codes: readonly string[]): LinkCause {
  const line = CODES.find(([, pattern]) => codes.some((code) => pattern.test(code)));
  return line?.[0] ?? 'unexplained';
}

/** The cause of a failed connection or call. */
export function causeOfFailure(error: unknown): LinkCause {
  if (error instanceof RequestError) {
    // The last route is the longest, and is tried only because the others have failed.
    const ofRoutes = error.routeFailures.map(({ linkCause }) => known(linkCause));
    const ofRoute = ofRoutes.reverse().find((cause) => cause !== 'unexplained');
    if (ofRoute !== undefined) return ofRoute;
    if (error.cause instanceof Error) return causeOfFailure(error.cause);
  }
  if (!isRpcError(error) || error.remote === undefined) return causeOfCodes(errorCodesOf(error));
  return known(sentLinkCause(error.remote));
}

/** A newer release may name a cause that this one does not have. */
function known(name: string | undefined): LinkCause {
  return name !== undefined && isLinkCause(name) ? name : 'unexplained';
}
