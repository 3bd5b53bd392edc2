import { MESSAGE_TYPE } from '../wire/message-types.js';

const CHECKSUM_HEADER_BYTES = 5;
const COMPOUND_HEADER_BYTES = 2;
const LENGTH_BYTES = 2;

const NAMES: ReadonlyMap<number, string> = new Map(
  Object.entries(MESSAGE_TYPE).map(([name, type]) => [type, name]),
);

/**
 * The type of a packet, from its first bytes: the type of its only or first message, or `compress`
 * for a compressed packet. Labelled and encrypted packets are not looked into, so their result says
 * nothing about their messages.
 */
export function packetType(bytes: Uint8Array): string {
  let offset = 0;
  if (bytes[offset] === MESSAGE_TYPE.checksum) offset += CHECKSUM_HEADER_BYTES;
  if (bytes[offset] === MESSAGE_TYPE.compound) {
    const partCount = bytes[offset + 1] ?? 0;
    offset += COMPOUND_HEADER_BYTES + LENGTH_BYTES * partCount;
  }
  const type = bytes[offset];
  return (type === undefined ? undefined : NAMES.get(type)) ?? 'unknown';
}
