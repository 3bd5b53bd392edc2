import { Buffer } from 'node:buffer';
import { X509Certificate } from 'node:crypto';

const CERTIFICATE =
  /-----BEGIN (?:X509 )?CERTIFICATE-----([^-]*)-----END (?:X509 )?CERTIFICATE-----/g;

/**
 * Marks a certificate as trusted for TLS servers and TLS clients, in DER: `{ { serverAuth,
 * clientAuth } }`. Source: X509_CERT_AUX of OpenSSL.
 */
const TLS_TRUST = Buffer.from('3016301406082b0601050507030106082b06010505070302', 'hex');
/** The same two uses, as object identifiers. */
const TLS_USES = ['1.3.6.1.5.5.7.3.1', '1.3.6.1.5.5.7.3.2'];

/**
 * Rewrites CA certificates (in PEM) so that TLS accepts each one as a trust anchor, even an
 * intermediate without its root, as Go, curl and Consul do. OpenSSL otherwise needs the whole chain
 * up to a self-signed certificate, unless the certificate is a `TRUSTED CERTIFICATE`, which lists
 * its trusted uses. Pass the result as option `ca` of Node's TLS, on clients and servers.
 *
 * Self-signed roots stay unchanged. So does everything on Bun and Deno, which cannot read the other
 * form.
 */
export function trustAnchors(pem: string): string {
  if (process.versions['bun'] || process.versions['deno']) return pem;
  return pem.replace(CERTIFICATE, (certificate, body: string) => {
    if (isPlainAnchor(certificate)) return certificate;
    const bytes = Buffer.concat([Buffer.from(body, 'base64'), TLS_TRUST]);
    const lines = bytes.toString('base64').match(/.{1,64}/g) ?? [];
    return [
      '-----BEGIN TRUSTED CERTIFICATE-----',
      ...lines,
      '-----END TRUSTED CERTIFICATE-----',
    ].join('\n');
  });
}

/**
 * Whether a certificate is self-signed, and so an anchor as it is. A root that is limited to other
 * uses than both ends of TLS does not count: only the mark lets OpenSSL use it for both.
 */
function isPlainAnchor(pem: string): boolean {
  try {
    const certificate = new X509Certificate(pem);
    const uses = certificate.keyUsage ?? TLS_USES;
    return certificate.checkIssued(certificate) && TLS_USES.every((use) => uses.includes(use));
  } catch {
    // The TLS library reports a damaged certificate.
    return false;
  }
}
