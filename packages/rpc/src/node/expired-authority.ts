import type { DetailedPeerCertificate, TLSSocket } from 'node:tls';
import { withFault } from './dial-fault.js';

/**
 * Adds the name of an expired authority to the error of a handshake. OpenSSL reports the same text
 * for every certificate of a chain, although a new leaf does not cure an expired authority.
 */
export function nameExpiredAuthority(socket: TLSSocket, wallMs: () => number): void {
  let expired: DetailedPeerCertificate | undefined;
  // Node's own listener destroys the socket when it refuses the chain, which is then gone.
  socket.prependOnceListener('secure', () => {
    const chain = new Set([socket.getPeerCertificate(true)]);
    // A root is its own issuer, so the set stops growing there.
    for (const link of chain) if (link?.issuerCertificate) chain.add(link.issuerCertificate);
    expired = [...chain].slice(1).find((link) => Date.parse(link.valid_to) <= wallMs());
  });
  socket.prependOnceListener('error', (error: NodeJS.ErrnoException) => {
    if (error.code !== 'CERT_HAS_EXPIRED' || expired === undefined) return;
    const name = JSON.stringify(expired.subject?.CN ?? expired.fingerprint);
    // glossary-ignore: agents of 0.11 find the cause by these words.
    error.message += `: the authority ${name} was valid until ${expired.valid_to}`;
    withFault(error, 'AUTHORITY_EXPIRED');
  });
}
