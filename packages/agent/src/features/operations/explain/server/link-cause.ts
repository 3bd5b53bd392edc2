import { isRpcError } from '@konsul/rpc';
import { isSerfError } from '@konsul/serf';
import { NothingFound } from '../../../../cluster/finding-pool.js';
import { isAreaMissing, joinReasons } from '../../../../cluster/gossip/join-reason.js';
import type { CauseName } from '../causes.js';
import type { LinkFailure } from '../findings.js';

/**
 * Patterns in an error's codes and text, each with its cause; the first match counts. The codes
 * come from the operating system, from OpenSSL, and from the refusals of the server port and of
 * gossip.
 */
const SIGNS: readonly (readonly [CauseName, RegExp])[] = [
  ['consul', /this is Consul/],
  ['relay-denied', /passes on no calls/],
  ['dial-only', /only be reached by connections that it opens/],
  ['behind-gateway', /\bGATEWAY_SERVER_DOWN\b/],
  ['gateway-wrong', /\bGATEWAY_(?:UNKNOWN_SERVER|NO_SERVERS)\b/],
  ['gateway-wrong', /through the gateway \S+ tls: .*(?:wrong version|packet length)/],
  ['gateway-down', /through the gateway \S+ (?:dial tcp|tls: closed by peer)/],
  ['gossip-key', /\b(?:not-encrypted|decrypt-failed|encrypted-without-key)\b/],
  ['issuer-expired', /certificate has expired: the authority/],
  ['certificate-purpose', /\bINVALID_PURPOSE\b|(?:unsupported|unsuitable) certificate purpose/],
  ['own-certificate-purpose', /alert unsupported certificate/],
  ['own-certificate-expired', /alert certificate expired|ALERT_CERTIFICATE_EXPIRED/i],
  ['certificate-refused', /alert (?:unknown ca|bad certificate|certificate|decrypt)|TLSV1_ALERT/i],
  ['certificate-refused', /\b(?:CERTIFICATE_REQUIRED|WRONG_CERTIFICATE)\b/],
  ['certificate-expired', /\bCERT_HAS_EXPIRED\b|certificate has expired/],
  ['certificate-early', /\bCERT_NOT_YET_VALID\b|certificate is not yet valid/],
  ['certificate-name', /\bERR_TLS_CERT_ALTNAME_INVALID\b|altnames|not a server/],
  [
    'certificate-foreign',
    /\b(?:UNABLE_TO_\w+|SELF_SIGNED_CERT\w*|DEPTH_ZERO_\w+|CERT_(?:UNTRUSTED|SIGNATURE_FAILURE|REJECTED))\b|self.signed certificate|unable to (?:get|verify)/,
  ],
  ['tls-one-sided', /\bTLS_RE(?:QUIRED|FUSED)\b|seems not to use TLS|wrong version number/],
  ['version', /\bVERSION_MISMATCH\b|bad-versions|incompatible/],
  ['wrong-datacenter', /part of wrong datacenter/],
  ['address-elsewhere', /\bWRONG_DATACENTER\b|peer is in datacenter/],
  ['name-unresolved', /\b(?:ENOTFOUND|EAI_AGAIN|EAI_NONAME)\b|no such host/],
  ['no-route', /\b(?:EHOSTUNREACH|ENETUNREACH|EHOSTDOWN)\b|no route to host|unreachable network/],
  ['refused', /\bECONNREFUSED\b|connection refused/],
  ['no-answer', /\b(?:DIAL_TIMEOUT|ETIMEDOUT)\b|i\/o timeout|timed out|no answer/],
  ['overloaded', /\b(?:DEADLINE_EXCEEDED|TOO_MANY_CALLS|BUSY)\b/],
];

/** Finds the cause of a failed connection, call or join. */
export function linkFailure(error: unknown): LinkFailure {
  if (error instanceof NothingFound) return { cause: 'nothing-found', detail: error.message };
  const detail = textOf(error);
  if (isAreaMissing(detail)) return { cause: 'area-missing', detail };
  const words = wordsOf(error).join(' ');
  const found = SIGNS.find(([, pattern]) => pattern.test(words));
  return { cause: found?.[0] ?? 'interrupted', detail };
}

/** A pool that backs off repeats the error of its last dial, which says nothing about the present. */
export function isOverloadedAtPresent(error: unknown): boolean {
  if (isRpcError(error) && error.code === 'DIAL_FAILED') return false;
  return linkFailure(error).cause === 'overloaded';
}

function textOf(error: unknown): string {
  if (isRpcError(error)) return error.remote?.message ?? error.detail;
  return isSerfError(error) ? joinReasons(error) : String(error);
}

/** The codes and texts of an error and of its causes. */
function wordsOf(error: unknown): readonly string[] {
  if (!(error instanceof Error)) return [String(error)];
  const { code = '', refusalCode = '' } = error as Error & {
    readonly code?: unknown;
    readonly refusalCode?: unknown;
  };
  const reasons = isSerfError(error)
    ? error.joinFailures.map(({ reason, detail }) => `${reason} ${detail}`)
    : [];
  const deeper = error.cause === undefined ? [] : wordsOf(error.cause);
  return [String(code), String(refusalCode), error.message, ...reasons, ...deeper];
}
