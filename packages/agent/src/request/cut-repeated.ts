/** The wire type of fields with bytes in Protocol Buffers. */
const LENGTH_DELIMITED = 2;
const VARINT_BYTES_MAX = 5;

/**
 * Splits a Protocol Buffers message into several messages of about `bytesMax` each. This only works
 * for a message that consists of a single repeated field, such as a list. Any other message, or
 * invalid bytes, is returned in one piece.
 */
export function cutRepeated(message: Uint8Array, bytesMax: number): readonly Uint8Array[] {
  const parts: Uint8Array[] = [];
  const tag = message[0] ?? 0;
  // Handle only one-byte tags. That covers field numbers up to 15, and lists use field 1.
  if ((tag & 7) !== LENGTH_DELIMITED || tag > 0x7f) return [message];
  let partAt = 0;
  for (let at = 0; at < message.length;) {
    if (message[at] !== tag) return [message];
    const length = readVarint(message, at + 1);
    if (length === undefined) return [message];
    at = length.endAt + length.value;
    if (at > message.length) return [message];
    if (at - partAt >= bytesMax || at === message.length) {
      parts.push(message.subarray(partAt, at));
      partAt = at;
    }
  }
  return parts;
}

function readVarint(
  bytes: Uint8Array,
  from: number,
): { readonly value: number; readonly endAt: number } | undefined {
  let value = 0;
  for (let at = 0; at < VARINT_BYTES_MAX; at += 1) {
    const byte = bytes[from + at];
    if (byte === undefined) return undefined;
    value += (byte & 0x7f) * 2 ** (7 * at);
    if (byte < 0x80) return { value, endAt: from + at + 1 };
  }
  return undefined;
}
