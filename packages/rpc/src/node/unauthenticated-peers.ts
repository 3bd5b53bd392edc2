import { X509Certificate } from 'node:crypto';
import type { Socket } from 'node:net';
import { type DetailedPeerCertificate, TLSSocket } from 'node:tls';

/** The most certificates that are read from a peer; no real chain is longer. */
const CERTIFICATE_COUNT_MAX = 8;

/**
 * True when the certificate of a peer comes from none of the listener's authorities, or when the
 * peer has none. TLS reports a resumed session as authorized even if it never had a certificate, so
 * check for that, too. `getPeerX509Certificate` would not do: on a dialled socket, it takes the
 * certificate out of the chain that later checks read.
 */
export function isUnauthenticated(socket: TLSSocket): boolean {
  return !socket.authorized || socket.getPeerCertificate()?.raw === undefined;
}

/** The peer's own certificate; undefined unless one of the listener's authorities vouches for it. */
export function trustedCertificateOf(socket: Socket): X509Certificate | undefined {
  const isTrusted = socket instanceof TLSSocket && socket.authorized;
  const raw: Buffer | undefined = isTrusted ? socket.getPeerCertificate()?.raw : undefined;
  return raw && new X509Certificate(raw);
}

/** The peer's certificate and the ones that it sent after it, in DER. */
export function certificatesOf(socket: TLSSocket): readonly Uint8Array[] {
  const certificates: Uint8Array[] = [];
  let next: Partial<DetailedPeerCertificate> | undefined = socket.getPeerCertificate(true);
  while (next?.raw !== undefined && certificates.length < CERTIFICATE_COUNT_MAX) {
    certificates.push(next.raw);
    // A root certificate names itself as its issuer.
    next = next.issuerCertificate === next ? undefined : next.issuerCertificate;
  }
  return certificates;
}
