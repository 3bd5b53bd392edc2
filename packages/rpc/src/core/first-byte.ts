/**
 * As the first byte of a connection, announces that TLS follows. The encrypted stream then begins
 * with its own first byte, which selects the protocol.
 */
export const TLS_BYTE = 0x03;

/** One of our own protocols follows, introduced by a hello. */
export const KONSUL_BYTE = 0x4b;

/** The protocol that the first byte of a connection selects. */
export type FirstByte = 'tls' | 'konsul' | 'reserved' | 'unknown';

/** The highest first byte that Consul uses. */
const RESERVED_BYTE_MAX = 0x09;

/**
 * Classifies the first byte of a connection. Consul's own bytes, 0x00 to 0x09 except TLS, are
 * reserved, so that a later bridge to Consul's servers can use the same port.
 */
export function classifyFirstByte(byte: number): FirstByte {
  if (byte === TLS_BYTE) return 'tls';
  if (byte === KONSUL_BYTE) return 'konsul';
  return byte <= RESERVED_BYTE_MAX ? 'reserved' : 'unknown';
}
