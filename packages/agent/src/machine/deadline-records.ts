import { createHash } from 'node:crypto';
import { crc32 } from 'node:zlib';

/**
 * A record is the digest of a check's file, a deadline as a 64-bit float, and the CRC-32 of both.
 * Its size divides that of a sector, so that no record lies in two.
 */
export const RECORD_BYTES = 32;
const DIGEST_BYTES = 20;
const CHECKSUM_AT = 28;

/** Identifies one version of a check's file. */
export function digestOf(file: Uint8Array): Uint8Array {
  return new Uint8Array(createHash('sha256').update(file).digest().subarray(0, DIGEST_BYTES));
}

/** Writes a record into `records` at the position `at`. */
export function putRecord(records: Buffer, at: number, digest: Uint8Array, wallMs: number): void {
  records.set(digest, at);
  records.writeDoubleBE(wallMs, at + DIGEST_BYTES);
  records.writeUInt32BE(crc32(records.subarray(at, at + CHECKSUM_AT)), at + CHECKSUM_AT);
}

/** Returns a function that finds the latest deadline for a digest. Damaged records are skipped. */
export function readRecords(bytes: Uint8Array): (digest: Uint8Array) => number | undefined {
  const records = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  const deadlines = new Map<string, number>();
  for (let at = 0; at + RECORD_BYTES <= records.length; at += RECORD_BYTES) {
    const checksum = crc32(records.subarray(at, at + CHECKSUM_AT));
    if (checksum !== records.readUInt32BE(at + CHECKSUM_AT)) continue;
    const key = records.toString('hex', at, at + DIGEST_BYTES);
    const wallMs = records.readDoubleBE(at + DIGEST_BYTES);
    deadlines.set(key, Math.max(wallMs, deadlines.get(key) ?? wallMs));
  }
  return (digest) => deadlines.get(Buffer.from(digest).toString('hex'));
}
