import { X509Certificate } from 'node:crypto';
import { parseIdentity } from '@konsul/mesh/core';

/**
 * The maximum length of a certificate chain. Every real chain from an agent to its root is shorter.
 */
const LINK_COUNT_MAX = 4;

/** The roots and the datacenter that a client agent's certificate must come from. */
export interface ClientIssuer {
  /** All trusted roots. */
  readonly rootPems: readonly string[];
  readonly datacenter: string;
}

/**
 * Checks that a caller's certificates prove that it is a client agent of this datacenter. Returns
 * the reason if they do not, and undefined if they do.
 *
 * @param shown - the certificates in DER, the caller's own first.
 */
export function clientCertificateProblem(
  shown: readonly Uint8Array[],
  { rootPems, datacenter }: ClientIssuer,
  nowMs: number,
): string | undefined {
  const [own, ...others] = shown.map((bytes) => new X509Certificate(bytes));
  if (own === undefined) {
    return 'a certificate is needed here: give the agent one by auto_encrypt.tls, or cert_file';
  }
  if (!isCurrent(own, nowMs)) return `the certificate was valid until ${own.validTo}`;
  const roots = rootPems.map((pem) => new X509Certificate(pem));
  if (!isVouchedFor(own, { others, roots, nowMs })) {
    return 'the certificate was issued neither by our CA nor by these servers';
  }
  const identity = parseIdentity(uriOf(own) ?? '');
  if (identity?.type === 'client' && identity.datacenter.toLowerCase() === datacenter) {
    return undefined;
  }
  return `the certificate is not that of a client agent of datacenter ${JSON.stringify(datacenter)}`;
}

/**
 * Whether a chain leads from a certificate to a trusted root, through the other certificates that
 * the caller sent.
 */
function isVouchedFor(
  own: X509Certificate,
  parts: {
    readonly others: readonly X509Certificate[];
    readonly roots: readonly X509Certificate[];
    readonly nowMs: number;
  },
): boolean {
  const { others, roots, nowMs } = parts;
  let link: X509Certificate | undefined = own;
  for (let count = 0; link !== undefined && count < LINK_COUNT_MAX; count += 1) {
    const subject: X509Certificate = link;
    const signed = (issuer: X509Certificate): boolean =>
      issuer.ca &&
      isCurrent(issuer, nowMs) &&
      subject.checkIssued(issuer) &&
      subject.verify(issuer.publicKey);
    if (roots.some(signed)) return true;
    link = others.find(signed);
  }
  return false;
}

function isCurrent({ validFrom, validTo }: X509Certificate, nowMs: number): boolean {
  return Date.parse(validFrom) <= nowMs && nowMs < Date.parse(validTo);
}

/** The only URI in a certificate; undefined if there are several, or none. */
export function uriOf({ subjectAltName = '' }: X509Certificate): string | undefined {
  // Split into names. Node puts a name in quotation marks if it contains a separator, such as a
  // comma.
  const names = subjectAltName.match(/[A-Za-z ]+:(?:"(?:[^"\\]|\\.)*"|[^,]*)/g) ?? [];
  const uris = names.map((name) => /^ ?URI:([^"]*)$/.exec(name)?.[1]).filter((uri) => uri);
  return uris.length === 1 ? uris[0] : undefined;
}
