import { looksSealed, sealedBytes } from '../wire/encryption.js';
import { KEY } from '../wire/field-keys.js';
import { LABEL_HEADER_BYTES } from '../wire/label.js';
import { MESSAGE_TYPE } from '../wire/message-types.js';

const CHECKSUM_HEADER_BYTES = 5;
const COMPOUND_HEADER_BYTES = 2;
const LENGTH_BYTES = 2;
/** A message's first key follows its type byte and its map header. */
const FIRST_KEY_OFFSET = 2;

const NAMES: ReadonlyMap<number, string> = new Map(
  Object.entries(MESSAGE_TYPE).map(([name, type]) => [type, name]),
);

/**
 * The type of a packet, from its first bytes after any label: the type of its only or first message,
 * `compress` for a compressed packet, or `encrypt` for an encrypted one.
 */
export function packetType(packet: Uint8Array): string {
  const hasLabel = packet[0] === MESSAGE_TYPE.label;
  const bytes = hasLabel ? packet.subarray(LABEL_HEADER_BYTES + (packet[1] ?? 0)) : packet;
  if (isEncrypted(bytes)) return 'encrypt';
  let offset = 0;
  if (bytes[offset] === MESSAGE_TYPE.checksum) offset += CHECKSUM_HEADER_BYTES;
  if (bytes[offset] === MESSAGE_TYPE.compound) {
    const partCount = bytes[offset + 1] ?? 0;
    offset += COMPOUND_HEADER_BYTES + LENGTH_BYTES * partCount;
  }
  const type = bytes[offset];
  return (type === undefined ? undefined : NAMES.get(type)) ?? 'unknown';
}

/**
 * An encrypted packet begins with its version, 0 or 1, and these are also the types of a ping and an
 * indirect ping. Our codec continues those with a fixed key, where encryption has random bytes.
 */
function isEncrypted(bytes: Uint8Array): boolean {
  if (!looksSealed(bytes) || bytes.length < sealedBytes(1, 0)) return false;
  const firstKey = bytes[0] === MESSAGE_TYPE.ping ? KEY.Node : KEY.Nack;
  return firstKey.some((byte, at) => bytes[FIRST_KEY_OFFSET + at] !== byte);
}
