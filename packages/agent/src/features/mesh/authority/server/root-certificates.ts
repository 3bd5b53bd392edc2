import { X509Certificate } from 'node:crypto';
import type { Root, SignerDefinition } from '../table.js';

/**
 * The most certificates that link a root to former ones. With a datacenter's intermediate, a chain
 * then has five authorities. Source: Java builds no longer path (`PKIXBuilderParameters`).
 */
export const LINK_COUNT_MAX = 4;

/** The subjects that Konsul and Consul give to the roots that they generate. */
const GENERATED = /^CN=(Konsul CA [0-9a-f]{8}|Consul CA( Primary)? \d+|pri-\w+\.consul\.ca\..*)$/;

/**
 * Whether an operator has supplied a root or its key. The certificate itself must tell, since the
 * stored record of a root does not.
 */
export function isSupplied({ certificatePem }: Pick<Root, 'certificatePem'>): boolean {
  return !GENERATED.test(new X509Certificate(certificatePem).subject);
}

/** Whether a signing key is that of the root itself, and not that of an intermediate. */
export function isKeyOf(
  root: Pick<Root, 'certificatePem'>,
  signer: SignerDefinition | undefined,
): signer is SignerDefinition {
  return signer?.certificatePem === root.certificatePem;
}

/** The links of a root that belong in a chain: those to the latest former roots, until they expire. */
export function usefulLinks(
  root: Pick<Root, 'intermediatePems'>,
  nowMs: number,
): readonly string[] {
  return root.intermediatePems
    .slice(0, LINK_COUNT_MAX)
    .filter((pem) => Date.parse(new X509Certificate(pem).validTo) > nowMs);
}
