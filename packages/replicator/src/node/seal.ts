import { createHash, createHmac, timingSafeEqual } from 'node:crypto';
import type { Sealed } from '../wire/sealed-codec.js';

/** The sender, the receiver and the type of a message. Its seals are only valid for these. */
export interface Route {
  readonly kind: 'call' | 'answer' | 'write';
  readonly from: string;
  readonly to: string;
}

/**
 * Computes one seal (an HMAC) for each secret, in order. A seal proves that the sender knows the
 * secret without revealing it. Only datacenters with the same secret can check it.
 */
export function sealsOf(
  content: Uint8Array,
  secrets: readonly string[],
  route: Route,
): readonly Uint8Array[] {
  const subject = subjectOf(content, route);
  return secrets.map((secret) => sealBy(secret, subject));
}

/**
 * Returns a function that looks for the seal made with a given secret among a message's seals. That
 * function returns the seal's position, or -1 if there is none.
 */
export function sealFinder({ content, seals }: Sealed, route: Route): (secret: string) => number {
  const subject = subjectOf(content, route);
  return (secret) => {
    const own = sealBy(secret, subject);
    return seals.findIndex((seal) => seal.length === own.length && timingSafeEqual(seal, own));
  };
}

function sealBy(secret: string, subject: string): Uint8Array {
  return createHmac('sha256', secret).update(subject).digest();
}

/**
 * The input of a seal's HMAC. It contains a hash of the content, so that large content is read only
 * once for all secrets.
 */
function subjectOf(content: Uint8Array, { kind, from, to }: Route): string {
  return JSON.stringify([kind, from, to, createHash('sha256').update(content).digest('hex')]);
}
