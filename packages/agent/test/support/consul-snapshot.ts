import { Buffer } from 'node:buffer';
import { createHash } from 'node:crypto';
import { gzipSync } from 'node:zlib';
import { writeTar } from '../../src/features/operations/snapshots/tar.js';

/** The types of values in Consul's snapshots: bytes, text, lists and structures. */
export type ConsulValue =
  | null
  | boolean
  | number
  | bigint
  | string
  | Uint8Array
  | readonly ConsulValue[]
  | { readonly [field: string]: ConsulValue };

/**
 * Encodes a value in the older msgpack format, as Consul does. That format uses the same type for
 * text and bytes.
 */
export function packConsul(value: ConsulValue): Buffer {
  if (value === null) return Buffer.from([0xc0]);
  if (typeof value === 'boolean') return Buffer.from([value ? 0xc3 : 0xc2]);
  if (typeof value === 'bigint') {
    const bytes = Buffer.alloc(9, 0xcf);
    bytes.writeBigUInt64BE(value, 1);
    return bytes;
  }
  if (typeof value === 'number') return packNumber(value);
  if (typeof value === 'string') return packRaw(Buffer.from(value));
  if (value instanceof Uint8Array) return packRaw(value);
  if (Array.isArray(value)) {
    return Buffer.concat([headOf(0xdc, value.length), ...value.map(packConsul)]);
  }
  const fields = Object.entries(value);
  const parts = fields.flatMap(([name, field]) => [packConsul(name), packConsul(field)]);
  return Buffer.concat([headOf(0xde, fields.length), ...parts]);
}

function packNumber(value: number): Buffer {
  if (Number.isInteger(value) && value >= 0 && value < 128) return Buffer.from([value]);
  const bytes = Buffer.alloc(9, 0xcb);
  if (Number.isInteger(value)) {
    bytes[0] = 0xd3;
    bytes.writeBigInt64BE(BigInt(value), 1);
  } else bytes.writeDoubleBE(value, 1);
  return bytes;
}

function packRaw(bytes: Uint8Array): Buffer {
  if (bytes.length > 0xffff) {
    const long = Buffer.alloc(5, 0xdb);
    long.writeUInt32BE(bytes.length, 1);
    return Buffer.concat([long, bytes]);
  }
  const head = bytes.length < 32 ? Buffer.from([0xa0 | bytes.length]) : headOf(0xda, bytes.length);
  return Buffer.concat([head, bytes]);
}

function headOf(type: number, count: number): Buffer {
  const head = Buffer.from([type, 0, 0]);
  head.writeUInt16BE(count, 1);
  return head;
}

/** A snapshot with these records. Each record has a type and a value. */
export function consulSnapshot(
  records: readonly (readonly [type: number, value: ConsulValue])[],
  changes: Readonly<Record<string, unknown>> = {},
): Buffer {
  const parts = records.flatMap(([type, value]) => [Buffer.from([type]), packConsul(value)]);
  return consulArchive(Buffer.concat([packConsul({ LastIndex: 42 }), ...parts]), changes);
}

/** The archive file of a snapshot. */
export function consulArchive(
  state: Buffer,
  changes: Readonly<Record<string, unknown>> = {},
): Buffer {
  const meta = { Version: 1, ID: '2-42-1700000000000', Index: 42, Term: 2, Size: state.length };
  const files = [
    { name: 'meta.json', bytes: Buffer.from(JSON.stringify({ ...meta, ...changes })) },
    { name: 'state.bin', bytes: state },
  ];
  const sums = files.map(
    ({ name, bytes }) => `${createHash('sha256').update(bytes).digest('hex')}  ${name}\n`,
  );
  return gzipSync(writeTar([...files, { name: 'SHA256SUMS', bytes: Buffer.from(sums.join('')) }]));
}
