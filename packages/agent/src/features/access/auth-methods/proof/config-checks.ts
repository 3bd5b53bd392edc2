import { X509Certificate } from 'node:crypto';

/** Returns an error text if a field is not an HTTP URL, and otherwise undefined. */
export function urlProblem(field: string, value: string): string | undefined {
  const isHttp = URL.canParse(value) && /^https?:$/.test(new URL(value).protocol);
  return isHttp ? undefined : `${field} must begin with https:// or http://, got ${value}`;
}

/**
 * Returns an error text if a field is not a certificate, and otherwise undefined. An empty field is
 * valid and stands for the certificates that the system trusts.
 */
export function caProblem(field: string, pem: string): string | undefined {
  if (pem === '') return undefined;
  try {
    new X509Certificate(pem);
    return undefined;
  } catch {
    return `error checking ${field}: could not parse CA PEM value successfully`;
  }
}
