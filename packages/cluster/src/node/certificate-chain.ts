import { X509Certificate } from 'node:crypto';

const CERTIFICATE = /-----BEGIN ([A-Z0-9 ]*CERTIFICATE)-----[^-]*-----END \1-----/g;
const USES = { serverAuth: '1.3.6.1.5.5.7.3.1', clientAuth: '1.3.6.1.5.5.7.3.2' };
const NOTICE_MS_MAX = 30 * 86_400_000;
/** Tools usually renew with a third of the lifetime left, so a working renewal causes no warning. */
const NOTICE_SHARE = 1 / 5;

/** This member's certificate, followed by its issuers. */
export interface Chain {
  readonly links: readonly X509Certificate[];
  /** Whether the last link is one of this member's authorities. */
  readonly isTrusted: boolean;
}

/** Leaves out the authorities that have no part in the certificate: a bundle may hold expired ones. */
export function chainOf(certificatePem: string, authorityPem: string): Chain {
  const [own, ...intermediates] = certificatesIn(certificatePem);
  // A renewed authority can have the name and the key of the old one.
  const authorities = certificatesIn(authorityPem).sort((a, b) => endOf(b) - endOf(a));
  const links = new Set(own === undefined ? [] : [own]);
  for (const link of links) {
    if (authorities.some(({ fingerprint256 }) => fingerprint256 === link.fingerprint256))
      return { links: [...links], isTrusted: true };
    const issuer = [...authorities, ...intermediates].find(
      (other) => link.checkIssued(other) && link.verify(other.publicKey),
    );
    if (issuer !== undefined) links.add(issuer);
  }
  return { links: [...links], isTrusted: false };
}

/** The reason for which a member with the same authorities refuses the chain, with its cure. */
export function chainFault({ links, isTrusted }: Chain, wallMs: number): string | undefined {
  for (const [at, link] of links.entries()) {
    const title = titleOf(link, at);
    if (endOf(link) <= wallMs)
      return `${title} expired on ${link.validTo}. Renew it, or correct this machine's clock`;
    if (Date.parse(link.validFrom) > wallMs)
      return `${title} is not valid before ${link.validFrom}. Wait, or correct this machine's clock`;
    const isAnchor = isTrusted && at === links.length - 1;
    const lacking = Object.entries(USES).filter(([, id]) => link.keyUsage?.includes(id) === false);
    if (lacking.length > 0 && !isAnchor) {
      const names = lacking.map(([name]) => name).join(' and ');
      return `${title} lacks the extended key usage ${names}. Issue it for both serverAuth and clientAuth`;
    }
  }
  if (isTrusted || links.length === 0) return undefined;
  return (
    "no CA in authorityPem has issued this member's certificate. " +
    'Add its CA there, or its intermediates to certificatePem'
  );
}

/** A warning about the first link that expires soon. */
export function expiryNotice({ links }: Chain, wallMs: number): string | undefined {
  for (const [at, link] of links.entries()) {
    const lifetimeMs = endOf(link) - Date.parse(link.validFrom);
    if (endOf(link) - wallMs <= Math.min(NOTICE_MS_MAX, lifetimeMs * NOTICE_SHARE))
      return `${titleOf(link, at)} expires on ${link.validTo}. Renew it, or new connections will fail`;
  }
  return undefined;
}

function certificatesIn(pem: string): X509Certificate[] {
  return (pem.match(CERTIFICATE) ?? []).flatMap((block) => {
    try {
      return [new X509Certificate(block)];
    } catch {
      // TLS starts with a damaged authority, too.
      return [];
    }
  });
}

function endOf({ validTo }: X509Certificate): number {
  return Date.parse(validTo);
}

function titleOf({ subject }: X509Certificate, at: number): string {
  return at === 0 ? "this member's certificate" : `the CA ${JSON.stringify(subject)}`;
}
