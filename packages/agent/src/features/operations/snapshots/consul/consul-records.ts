import { Buffer } from 'node:buffer';
import { MsgpackReader, type Packed } from './msgpack.js';

/**
 * The types of records in a snapshot, by the byte that precedes each record. Source: Consul's state
 * machine.
 */
const TYPES: Readonly<Record<number, string>> = {
  0: 'Register',
  2: 'KVS',
  3: 'Session',
  5: 'Tombstone',
  6: 'CoordinateBatchUpdate',
  7: 'PreparedQuery',
  9: 'Autopilot',
  10: 'Area',
  12: 'Intention',
  13: 'ConnectCA',
  14: 'ConnectCAProviderState',
  15: 'ConnectCAConfig',
  16: 'Index',
  17: 'ACLToken',
  19: 'ACLPolicy',
  22: 'ConfigEntry',
  23: 'ACLRole',
  25: 'ACLBindingRule',
  27: 'ACLAuthMethod',
  29: 'ChunkingState',
  30: 'FederationState',
  31: 'SystemMetadata',
  32: 'ServiceVirtualIP',
  33: 'FreeVirtualIP',
  35: 'Peering',
  38: 'PeeringTrustBundle',
  40: 'PeeringSecrets',
  42: 'Resource',
  65: 'Namespace',
  69: 'Partition',
};

/** A record in a snapshot of Consul. */
export interface ConsulRecord {
  /** Consul's name for the type of the record; for an unknown type, its number. */
  readonly type: string;
  readonly value: Packed;
  readonly sizeBytes: number;
}

/** Returns the records of one type. */
export type RecordsOf = (type: string) => readonly Packed[];

/**
 * Yields the records of a Consul snapshot's state, in order.
 *
 * @throws RangeError if the bytes are not a Consul state, or are truncated.
 */
export function* consulRecords(state: Uint8Array): Generator<ConsulRecord> {
  const reader = new MsgpackReader(state);
  if (!(reader.next() instanceof Map)) throw new RangeError('it does not begin with a header');
  while (!reader.isAtEnd) {
    const from = reader.offset;
    // Each record starts with a raw type byte. It is below 128, so the msgpack reader can read it
    // as an integer.
    const type = reader.next();
    if (typeof type !== 'number')
      throw new RangeError(`there is no kind of record at byte ${from}`);
    const value = reader.next();
    const name = TYPES[type] ?? `type ${type}`;
    yield { type: name, value, sizeBytes: reader.offset - from };
  }
}

/** The number of records of each type. The type with the most bytes comes first. */
export function countConsulRecords(
  state: Uint8Array,
): readonly { readonly table: string; readonly count: number; readonly bytes: number }[] {
  const sums = new Map<string, { count: number; bytes: number }>();
  for (const { type, sizeBytes } of consulRecords(state)) {
    const { count, bytes } = sums.get(type) ?? { count: 0, bytes: 0 };
    sums.set(type, { count: count + 1, bytes: bytes + sizeBytes });
  }
  const rows = Array.from(sums, ([table, sum]) => ({ table, ...sum }));
  return rows.sort((left, right) => right.bytes - left.bytes);
}

/** Returns one field of a record; null if the value is not a record, or has no such field. */
export function fieldOf(value: Packed, name: string): Packed {
  return value instanceof Map ? ((value as ReadonlyMap<string, Packed>).get(name) ?? null) : null;
}

/** A text field; empty if there is none. */
export function textOf(value: Packed, name: string): string {
  const field = fieldOf(value, name);
  return field instanceof Uint8Array ? Buffer.from(field).toString('utf8') : '';
}

/** A field of bytes; empty if there is none. */
export function bytesOf(value: Packed, name: string): Uint8Array {
  const field = fieldOf(value, name);
  return field instanceof Uint8Array ? field : new Uint8Array(0);
}

/** A field with a list of texts; empty if there is none. */
export function textsOf(value: Packed, name: string): readonly string[] {
  return itemsOf(fieldOf(value, name)).map((item) => String(jsonOf(item)));
}

/** A field with a whole number from 0 to 2^53; 0 for anything else. */
export function countOf(value: Packed, name: string): number {
  const field = fieldOf(value, name);
  return typeof field === 'number' && Number.isSafeInteger(field) && field > 0 ? field : 0;
}

/** Returns the items of a list; an empty array if the value is not a list. */
export function itemsOf(value: Packed): readonly Packed[] {
  return Array.isArray(value) ? (value as readonly Packed[]) : [];
}

/** Seconds from the year 1, where Go's times begin, to 1970. */
const GO_EPOCH_SECONDS = 62_135_596_800n;

/**
 * Reads a time field as milliseconds since 1970; undefined if no time was set. Source: Go's binary
 * form of times.
 *
 * @throws RangeError if the field is not a valid time.
 */
export function timeMsOf(value: Packed, name: string): number | undefined {
  const field = fieldOf(value, name);
  if (field === null) return undefined;
  const isTime = field instanceof Uint8Array && (field.length === 15 || field.length === 16);
  if (!isTime) throw new RangeError(`${name} is not a time`);
  const bytes = Buffer.from(field);
  const seconds = bytes.readBigInt64BE(1);
  if (seconds === 0n) return undefined;
  const ms = Number(seconds - GO_EPOCH_SECONDS) * 1000 + Math.floor(bytes.readUInt32BE(9) / 1e6);
  // JavaScript's `Date` cannot represent times beyond this limit.
  if (Math.abs(ms) > 8.64e15) throw new RangeError(`${name} is not a time`);
  return ms;
}

/** A value as JSON. All bytes are read as text. */
export function jsonOf(value: Packed): unknown {
  if (value instanceof Uint8Array) return Buffer.from(value).toString('utf8');
  if (Array.isArray(value)) return value.map(jsonOf);
  if (value instanceof Map) {
    return Object.fromEntries(Array.from(value, ([name, inner]) => [name, jsonOf(inner)]));
  }
  return typeof value === 'bigint' ? Number(value) : value;
}

/** The named fields of a record as JSON, without those that the record lacks. */
export function picked(value: Packed, names: readonly string[]): Record<string, unknown> {
  const found = names.map((name) => [name, jsonOf(fieldOf(value, name))] as const);
  return Object.fromEntries(found.filter(([, inner]) => inner !== null));
}

/** JSON without the fields that have Go's zero values; undefined if nothing is left. */
export function withoutZeros(json: unknown): unknown {
  if (Array.isArray(json)) return json.length === 0 ? undefined : json;
  if (typeof json !== 'object' || json === null) return json || undefined;
  const fields = Object.entries(json).map(([name, inner]) => [name, withoutZeros(inner)]);
  const used = fields.filter(([, inner]) => inner !== undefined);
  return used.length === 0 ? undefined : Object.fromEntries(used);
}

/** JSON in the form of a record. Consul's JSON files have the same fields as its snapshots. */
export function packedOf(json: unknown): Packed {
  if (typeof json === 'string') return Buffer.from(json);
  if (Array.isArray(json)) return json.map(packedOf);
  if (typeof json !== 'object' || json === null) return (json ?? null) as Packed;
  return new Map(Object.entries(json).map(([name, inner]) => [name, packedOf(inner)]));
}
