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

/** Makes a refusal with a fatal alert. It needs no key, since it comes before the handshake has any. */
export function refusal(alert: number, reason: string): Refusal {
  return { reason, alert: Uint8Array.of(21, 3, 3, 0, 2, 2, alert) };
}
