import { Buffer } from 'node:buffer';

const CERTIFICATE =
  /-----BEGIN (?:X509 )?CERTIFICATE-----([^-]*)-----END (?:X509 )?CERTIFICATE-----/g;

/**
 * Marks a certificate as trusted for TLS servers and TLS clients, in DER: `{ { serverAuth,
 * clientAuth } }`. Source: X509_CERT_AUX of OpenSSL.
 */
const TLS_TRUST = Buffer.from('3016301406082b0601050507030106082b06010505070302', 'hex');

/**
 * Rewrites CA certificates (in PEM) so that TLS accepts each one as a trust anchor, even an
 * intermediate without its root, as Go, curl and Consul do. OpenSSL otherwise needs the whole chain
 * up to a self-signed certificate, unless the certificate is a `TRUSTED CERTIFICATE`, which lists
 * its trusted uses. Pass the result as option `ca` of Node's TLS, on clients and servers.
 */
export function trustAnchors(pem: string): string {
  return pem.replace(CERTIFICATE, (_, body: string) => {
    const bytes = Buffer.concat([Buffer.from(body, 'base64'), TLS_TRUST]);
    const lines = bytes.toString('base64').match(/.{1,64}/g) ?? [];
    return [
      '-----BEGIN TRUSTED CERTIFICATE-----',
      ...lines,
      '-----END TRUSTED CERTIFICATE-----',
    ].join('\n');
  });
}
