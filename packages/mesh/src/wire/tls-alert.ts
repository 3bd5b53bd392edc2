/** The alerts by which a gateway tells a caller the reason of a refusal. Source: RFC 8446 section 6. */
export const UNKNOWN_CA = 48;
export const ACCESS_DENIED = 49;
export const INTERNAL_ERROR = 80;
export const UNRECOGNIZED_NAME = 112;

/** The reason why a connection is not passed on: as a text for the log, and as a TLS alert for the caller. */
export interface Refusal {
  readonly reason: string;
  readonly alert: Uint8Array;
}

/**
 * Creates a refusal with a fatal TLS alert. The alert is not encrypted, since the handshake has not
 * produced keys yet.
 */
export function refusal(alert: number, reason: string): Refusal {
  return { reason, alert: Uint8Array.of(21, 3, 3, 0, 2, 2, alert) };
}
