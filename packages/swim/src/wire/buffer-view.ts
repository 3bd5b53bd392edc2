// Import `Buffer`, because each use of the global calls a getter. The import saves a tenth of the
// time that it takes to read a short message.
import { Buffer } from 'node:buffer';

/** The same bytes as a Buffer, without a copy. */
export function bufferView(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes)
    ? bytes
    : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}
