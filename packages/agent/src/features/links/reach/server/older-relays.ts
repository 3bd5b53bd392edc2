import type { RemoteFailure } from '@konsul/rpc';
import type { LinkCause } from '../link-causes.js';

/** The words of release 0.4 and earlier; the first match counts. A new cause needs no line here. */
const WORDS: readonly (readonly [LinkCause, RegExp])[] = [
  ['relay-denied', /passes on no calls/],
  ['dial-only', /only be reached by connections that it opens/],
  ['behind-gateway', /\bGATEWAY_SERVER_DOWN\b/],
  ['gateway-wrong', /\bGATEWAY_(?:UNKNOWN_SERVER|NO_SERVERS)\b/],
  ['gateway-wrong', /through the gateway \S+ tls: .*(?:wrong version|packet length)/],
  ['gateway-down', /through the gateway \S+ (?:dial tcp|tls: closed by peer)/],
  ['issuer-expired', /certificate has expired: the authority/],
  ['certificate-purpose', /(?:unsupported|unsuitable) certificate purpose/],
  ['own-certificate-purpose', /alert unsupported certificate/],
  ['own-certificate-expired', /alert certificate expired/],
  ['certificate-refused', /alert (?:unknown ca|bad certificate|certificate|decrypt)/],
  ['certificate-refused', /\b(?:CERTIFICATE_REQUIRED|WRONG_CERTIFICATE)\b/],
  ['certificate-expired', /certificate has expired/],
  ['certificate-early', /certificate is not yet valid/],
  ['certificate-name', /altnames|not a server/],
  ['certificate-foreign', /self.signed certificate|unable to (?:get|verify)/],
  ['tls-one-sided', /\bTLS_RE(?:QUIRED|FUSED)\b|seems not to use TLS|wrong version number/],
  ['version', /\bVERSION_MISMATCH\b/],
  ['address-elsewhere', /\bWRONG_DATACENTER\b|peer is in datacenter/],
  ['name-unresolved', /\bENOTFOUND\b|no such host/],
  ['no-route', /\bEHOSTDOWN\b|no route to host|network is unreachable/],
  ['refused', /\bECONNREFUSED\b|connection refused/],
  ['no-answer', /i\/o timeout|timed out|no answer/],
  ['overloaded', /\bBUSY\b/],
  ['interrupted', /closed by peer|connection reset by peer/],
];

const OF_RELAYS: readonly string[] = [
  'NO_PATH_TO_DATACENTER',
  'DATACENTER_UNREACHABLE',
  'UNKNOWN_OUTCOME',
];

/** Why a relay that sends no code has not passed a call on, as far as its text tells. */
export function causeInRelayText({ code, message }: RemoteFailure): LinkCause {
  if (!OF_RELAYS.includes(code)) return 'unexplained';
  return WORDS.find(([, pattern]) => pattern.test(message))?.[0] ?? 'unexplained';
}
