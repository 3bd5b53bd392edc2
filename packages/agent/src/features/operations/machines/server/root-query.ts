// The gossip query by which a server asks client agents whether they could do with only some roots.
import type { X509Certificate } from 'node:crypto';

/** Its payload is the fingerprints of those roots, separated by blanks. */
export const ROOT_QUERY = 'konsul:check-roots';

/** The payload of a client agent's answer. */
export type RootAnswer = 'ready' | 'root-missing' | 'certificate-old';

/** Whether one of the roots has signed a certificate of the chain. */
export function isBelow(
  chain: readonly X509Certificate[],
  roots: readonly X509Certificate[],
): boolean {
  return chain.some((certificate) => roots.some(({ publicKey }) => certificate.verify(publicKey)));
}
