// Only this file imports the library for certificates. Loading it takes a moment, so code that may
// not need it should import this file dynamically. @peculiar/x509 needs the reflect-metadata
// polyfill. package.json lists this file in `sideEffects`; otherwise a bundler would skip it.
import 'reflect-metadata';
import { X509Certificate } from 'node:crypto';
import * as x509 from '@peculiar/x509';

export { x509 };

/**
 * The first certificate in a PEM text. OpenSSL finds it: the library takes the first block of any
 * kind, and refuses the trust settings at the end of a `TRUSTED CERTIFICATE`.
 *
 * @throws if there is none.
 */
export function decodeCertificate(pem: string): x509.X509Certificate {
  return new x509.X509Certificate(new X509Certificate(pem).raw);
}
