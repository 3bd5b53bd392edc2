import { ByteReader } from './byte-reader.js';
import type { ByteWriter } from './byte-writer.js';

/**
 * The reason why a server refuses a peer that has dialled it. It names no cluster and no id, since
 * a stranger who knew both would be accepted.
 *
 * - `other-cluster`, `other-id`, `no-member`, `other-version`: the hello is refused.
 * - `other-group`: the connection stays, but the server does not accept the peer as its leader.
 */
export type Refusal = 'other-cluster' | 'other-id' | 'no-member' | 'other-version' | 'other-group';

const MAGIC = 0x4e46524b; // "KRFN" read as little-endian
/** A reason keeps its position for ever. */
const REFUSALS: readonly Refusal[] = [
  'other-cluster',
  'other-id',
  'no-member',
  'other-version',
  'other-group',
];

/** Layout: magic (4), reason (1). Releases without refusals ignore the frame. */
export function encodeRefusal(writer: ByteWriter, refusal: Refusal): void {
  writer.u32(MAGIC);
  writer.u8(REFUSALS.indexOf(refusal));
}

/** @returns undefined when the bytes are not a refusal that this code knows. */
export function decodeRefusal(bytes: Uint8Array): Refusal | undefined {
  const reader = new ByteReader(bytes);
  if (reader.u32() !== MAGIC) return undefined;
  const refusal = REFUSALS[reader.u8()];
  return reader.failed ? undefined : refusal;
}
