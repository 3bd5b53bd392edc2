import { X509Certificate } from 'node:crypto';
import { isBelow, type RootAnswer } from '../features/operations/machines/server/root-query.js';

const CERTIFICATE = /-----BEGIN CERTIFICATE-----[\s\S]+?-----END CERTIFICATE-----/g;

/** The roots that a client agent has loaded, and its stored certificate with the chain. */
export interface OwnTrust {
  readonly roots: readonly string[];
  readonly current: string | undefined;
}

/** Whether a client agent could do with only the roots that have these fingerprints. */
export function rootAnswer(fingerprints: readonly string[], own: OwnTrust): RootAnswer {
  const kept = own.roots
    .map((pem) => new X509Certificate(pem))
    .filter(({ fingerprint256 }) => fingerprints.includes(fingerprint256));
  if (kept.length === 0) return 'root-missing';
  return needsOtherRoot(own.current, kept) ? 'certificate-old' : 'ready';
}

/** Whether a root is being replaced, and the certificate is not below the new one, which files list first. */
export function isBelowFormerRoot({ roots, current }: OwnTrust): boolean {
  const [newest, former] = roots;
  if (newest === undefined || former === undefined) return false;
  return needsOtherRoot(current, [new X509Certificate(newest)]);
}

/** An agent without a certificate, or with its self-signed placeholder, gets one from the servers. */
function needsOtherRoot(current: string | undefined, roots: readonly X509Certificate[]): boolean {
  let chain: readonly X509Certificate[];
  try {
    chain = (current?.match(CERTIFICATE) ?? []).map((pem) => new X509Certificate(pem));
  } catch {
    return false;
  }
  const [own] = chain;
  return own !== undefined && !own.verify(own.publicKey) && !isBelow(chain, roots);
}
