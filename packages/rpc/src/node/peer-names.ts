import type { PeerCertificate } from 'node:tls';
import { type OptionRule, option } from '@konsul/runtime/internal';
import { withFault } from './dial-fault.js';

export const peerNamesRule: OptionRule = option.rule(
  'a list of DNS names, such as shop.example.com or *.shop.example.com',
  (value) =>
    value === 'any' ||
    (Array.isArray(value) &&
      value.length > 0 &&
      value.every((name) => typeof name === 'string' && /^(\*\.)?[^*,]+$/.test(name))),
);

/**
 * Returns an error unless the certificate has one of the names. A wildcard in the certificate stands
 * for no other name, since a company may give `*.example.com` to all its services.
 */
export function checkPeerName(peer: PeerCertificate, names: readonly string[]): Error | undefined {
  const shown = namesOf(peer);
  const patterns = shown.flatMap((name) => [name, name.replace(/^[^.]+\./, '*.')]);
  if (names.some((name) => patterns.includes(name.toLowerCase()))) return undefined;
  const text = `the certificate is for ${shown.join(', ') || 'no DNS name'}, which is not among the accepted names`;
  // Node gives this code to a certificate for another host.
  const error = Object.assign(new Error(text), { code: 'ERR_TLS_CERT_ALTNAME_INVALID' });
  return withFault(error, 'OTHER_CERTIFICATE');
}

/** The DNS names in lower case. As in HTTPS, the common name counts only without any. */
function namesOf({ subjectaltname = '', subject }: PeerCertificate): readonly string[] {
  // Node escapes a comma within a name.
  const entries = subjectaltname.split(', ').filter((entry) => entry.startsWith('DNS:'));
  const names = entries.map((entry) => entry.slice('DNS:'.length));
  return (names.length > 0 ? names : [subject?.CN ?? []].flat()).map((name) => name.toLowerCase());
}
