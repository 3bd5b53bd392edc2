const DAY_MS = 86_400_000;
const ALLOWANCE_MIN_MS = 60_000;
const ALLOWANCE_MAX_MS = DAY_MS;
/** The fraction of a certificate's lifetime by which its start is backdated. */
const ALLOWANCE_RATIO = 1 / 10;

/** The period in which a certificate is valid. */
export interface CertificateLife {
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
}

/**
 * The period for a certificate that is issued at this time. It begins up to a day earlier, because
 * other machines refuse a certificate that is not valid yet, and the issuer's clock may be ahead.
 */
export function lifeFrom(nowMs: number, ttlMs: number): CertificateLife {
  const allowanceMs = within(ttlMs * ALLOWANCE_RATIO);
  return { notBeforeMs: nowMs - allowanceMs, notAfterMs: nowMs + ttlMs };
}

/** When a certificate was issued, computed from its period by the rule of {@link lifeFrom}. */
export function issuedAtMs({ notBeforeMs, notAfterMs }: CertificateLife): number {
  const share = ALLOWANCE_RATIO / (1 + ALLOWANCE_RATIO);
  return notBeforeMs + within((notAfterMs - notBeforeMs) * share);
}

/** Whether half of the time between issue and end is over, so that the certificate must be renewed. */
export function isHalfOver(life: CertificateLife, nowMs: number): boolean {
  return nowMs >= (issuedAtMs(life) + life.notAfterMs) / 2;
}

function within(allowanceMs: number): number {
  return Math.min(ALLOWANCE_MAX_MS, Math.max(ALLOWANCE_MIN_MS, allowanceMs));
}
