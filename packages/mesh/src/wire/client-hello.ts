/** The result of parsing the first bytes of a connection for the TLS server name (SNI). */
export type ClientHello =
  /** At least `missingBytes` more must come: reading the hello again before that is wasted work. */
  | { readonly type: 'incomplete'; readonly missingBytes: number }
  /** `serverName` is empty if the hello has none. */
  | { readonly type: 'hello'; readonly serverName: string }
  | { readonly type: 'malformed' };

const HANDSHAKE = 22;
const CLIENT_HELLO = 1;
const SERVER_NAME = 0;
const RECORD_HEADER_BYTES = 5;
const MESSAGE_HEADER_BYTES = 4;
/** The longest hello that is read. Post-quantum keys make a hello longer than a packet. */
export const HELLO_BYTES_MAX = 16_384;

/**
 * Reads the server name of a TLS hello, which may come in several records and packets.
 * Source: RFC 8446 section 4.1.2, RFC 6066 section 3.
 */
export function readClientHello(bytes: Buffer, start = 0): ClientHello {
  const message = handshakeMessage(bytes, start);
  if (message === undefined) return { type: 'malformed' };
  if (typeof message === 'number') return { type: 'incomplete', missingBytes: message };
  try {
    return { type: 'hello', serverName: readServerName(message) };
  } catch {
    return { type: 'malformed' };
  }
}

/**
 * The body of the first handshake message, joined from the records that carry it.
 *
 * @returns the least number of missing bytes if it is incomplete, and undefined if it is malformed.
 */
function handshakeMessage(bytes: Buffer, start: number): Buffer | number | undefined {
  const parts: Buffer[] = [];
  let length = 0;
  let wanted: number | undefined;
  for (let at = start; ;) {
    if (bytes.length > at && bytes[at] !== HANDSHAKE) return undefined;
    const from = at + RECORD_HEADER_BYTES;
    if (bytes.length < from) return wanted === undefined ? 1 : wanted - length;
    const recordLength = bytes.readUInt16BE(at + 3);
    if (recordLength === 0 || recordLength > HELLO_BYTES_MAX) return undefined;
    at = from + recordLength;
    const part = bytes.subarray(from, at);
    parts.push(part);
    length += part.length;
    if (wanted === undefined && length >= MESSAGE_HEADER_BYTES) {
      const header = Buffer.concat(parts, MESSAGE_HEADER_BYTES);
      wanted = MESSAGE_HEADER_BYTES + header.readUIntBE(1, 3);
      if (header[0] !== CLIENT_HELLO || wanted > HELLO_BYTES_MAX) return undefined;
    }
    if (wanted !== undefined && length >= wanted) {
      return Buffer.concat(parts, wanted).subarray(MESSAGE_HEADER_BYTES);
    }
  }
}

/** @throws RangeError if a length field points beyond the end of the message. */
function readServerName(hello: Buffer): string {
  let at = 2 + 32;
  at += 1 + hello.readUInt8(at);
  at += 2 + hello.readUInt16BE(at);
  at += 1 + hello.readUInt8(at);
  if (at === hello.length) return '';
  const end = at + 2 + hello.readUInt16BE(at);
  if (end > hello.length) throw new RangeError('extensions beyond the message');
  at += 2;
  while (at + 4 <= end) {
    const type = hello.readUInt16BE(at);
    const length = hello.readUInt16BE(at + 2);
    if (type === SERVER_NAME) {
      const nameLength = hello.readUInt16BE(at + 7);
      if (5 + nameLength > length || at + 4 + length > end)
        throw new RangeError('name beyond its extension');
      return hello.toString('latin1', at + 9, at + 9 + nameLength).toLowerCase();
    }
    at += 4 + length;
  }
  return '';
}
