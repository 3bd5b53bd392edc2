/**
 * A reason for a failed dial that the dialling side has found, and for which neither the operating
 * system nor the peer gives a code. `errorCodesOf` of `@konsul/runtime` lists it.
 */
export type DialFault =
  /** The peer names another datacenter than the wanted one. */
  | 'OTHER_DATACENTER'
  /** The peer has another node name than the wanted one. */
  | 'OTHER_NODE'
  /** The peer has shown no certificate of our authorities. */
  | 'UNTRUSTED_CERTIFICATE'
  /** The peer's certificate is trusted, but is not that of a server of its datacenter. */
  | 'OTHER_CERTIFICATE'
  /** An authority in the peer's chain has expired. */
  | 'AUTHORITY_EXPIRED'
  /** The peer's port seems not to use TLS, or a gateway was to be dialled without TLS. */
  | 'NO_TLS'
  /** The connection ended before the hello was sent. */
  | 'CLOSED_BEFORE_HELLO'
  /** The connection ended between the hello and its answer, as when our certificate is refused. */
  | 'CLOSED_AFTER_HELLO'
  /** The peer cannot be dialled, and has no connection open to this side. */
  | 'NO_REVERSE_CONNECTION'
  /** Nothing answers at the address of the gateway. */
  | 'GATEWAY_DOWN'
  /** A program without TLS answers at the address of the gateway. */
  | 'NOT_A_GATEWAY';

/** Marks an error as the place where a fault was found. */
export function withFault<Marked extends Error>(error: Marked, faultCode: DialFault): Marked {
  return Object.assign(error, { faultCode });
}
