import { X509Certificate } from 'node:crypto';
import type { CertificateLife } from './certificate-life.js';

/** The extended key usage "TLS client authentication". Source: RFC 5280, section 4.2.1.12. */
const CLIENT_AUTH = '1.3.6.1.5.5.7.3.2';

/** The certificates in a PEM text, in their order. @throws if one is damaged. */
export function parseCertificates(pem = ''): readonly X509Certificate[] {
  const blocks = pem.match(/-----BEGIN [A-Z0-9 ]*CERTIFICATE-----[^-]+-----END [^-]+-----/g) ?? [];
  return blocks.map((block) => new X509Certificate(block));
}

export function lifeOf({ validFrom, validTo }: X509Certificate): CertificateLife {
  return { notBeforeMs: Date.parse(validFrom), notAfterMs: Date.parse(validTo) };
}

/** The subject on one line, quoted for a message. */
export function subjectText({ subject = '' }: X509Certificate): string {
  return JSON.stringify(subject.replaceAll('\n', ', '));
}

/** Sorts certificates by their end, the earliest first. Equal ones keep their order. */
export function byEnd(certificates: readonly X509Certificate[]): readonly X509Certificate[] {
  return [...certificates].sort((one, other) => lifeOf(one).notAfterMs - lifeOf(other).notAfterMs);
}

/**
 * The authorities that a certificate depends on, from its issuer up to the root. Like OpenSSL, this
 * prefers a trusted issuer to one that is sent along, so a cross-signed copy of a trusted root does
 * not count. Of several copies of an authority, the one that ends last counts.
 */
export function issuersOf(
  own: X509Certificate,
  known: {
    readonly sent: readonly X509Certificate[];
    readonly trusted: readonly X509Certificate[];
  },
): readonly X509Certificate[] {
  const path = [own];
  // The loop also visits the issuers that it adds.
  for (const link of path) {
    const hasSigned = (by: X509Certificate): boolean =>
      link.checkIssued(by) && link.verify(by.publicKey);
    if (hasSigned(link)) break;
    const bestOf = (all: readonly X509Certificate[]): X509Certificate | undefined =>
      byEnd(all.filter((by) => !path.includes(by) && hasSigned(by))).at(-1);
    const issuer = bestOf(known.trusted) ?? bestOf(known.sent);
    if (issuer !== undefined) path.push(issuer);
  }
  return path.slice(1);
}

/** A listener's own certificate, with the authority above it that ends first. */
export interface OwnChain {
  readonly own: X509Certificate;
  /** Undefined if the files contain no issuer. */
  readonly authority: X509Certificate | undefined;
}

/** Returns undefined for a listener without a certificate. */
export function ownChainOf(pem: {
  readonly cert?: string;
  readonly ca?: string;
}): OwnChain | undefined {
  const [own, ...sent] = parseCertificates(pem.cert);
  if (own === undefined) return undefined;
  const [authority] = byEnd(issuersOf(own, { sent, trusted: parseCertificates(pem.ca) }));
  return { own, authority };
}

/** Whether servers refuse a certificate from a caller. One that lists no usages may serve for all. */
export function lacksClientAuth({ keyUsage }: X509Certificate): boolean {
  return keyUsage !== undefined && !keyUsage.includes(CLIENT_AUTH);
}

/**
 * Shortens the lifetime of a new certificate, so that it ends with its issuers at the latest.
 * Otherwise its holder would keep it, unrenewed, when no peer accepts it any more.
 *
 * @throws RangeError if an issuer has expired.
 */
export function ttlBelow(
  issuers: readonly X509Certificate[],
  { nowMs, ttlMs }: { readonly nowMs: number; readonly ttlMs: number },
): number {
  const [first] = byEnd(issuers);
  if (first === undefined) return ttlMs;
  const { notAfterMs } = lifeOf(first);
  if (notAfterMs > nowMs) return Math.min(ttlMs, notAfterMs - nowMs);
  const end = new Date(notAfterMs).toISOString();
  throw new RangeError(`the CA ${subjectText(first)} has expired on ${end}`);
}
