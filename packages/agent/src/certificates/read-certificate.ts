import { createHash, X509Certificate } from 'node:crypto';

/** The properties of a certificate that can be read without loading the X.509 library. */
export interface CertificateFacts {
  /** The SHA-1 hash of the certificate. Consul uses it as the id of a root. */
  readonly fingerprint: string;
  readonly serial: string;
  /** Identifies the public key; see {@link keyIdOf}. */
  readonly keyId: string;
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
}

/** Reads the first certificate in a text. @throws if there is none. */
export function readCertificate(pem: string): CertificateFacts {
  const certificate = new X509Certificate(pem);
  return {
    fingerprint: certificate.fingerprint.toLowerCase(),
    serial: withColons(certificate.serialNumber),
    keyId: keyIdOf(certificate),
    notBeforeMs: Date.parse(certificate.validFrom),
    notAfterMs: Date.parse(certificate.validTo),
  };
}

/** SHA-256 of the public key, in hexadecimal pairs. */
function keyIdOf({ publicKey }: X509Certificate): string {
  const bytes = publicKey.export({ type: 'spki', format: 'der' });
  return withColons(createHash('sha256').update(bytes).digest('hex'));
}

function withColons(hexadecimal: string): string {
  const even = hexadecimal.length % 2 === 0 ? hexadecimal : `0${hexadecimal}`;
  return even.toLowerCase().replace(/(..)(?=.)/g, '$1:');
}
