import type { FlagValues } from '@konsul/runtime/command-line';
import { AgentError } from '../../../errors.js';
import { kvTable } from '../../../features/data/kv/table.js';
import {
  type ConsulRecord,
  consulRecords,
  textOf,
} from '../../../features/operations/snapshots/consul/consul-records.js';
import { fromByteString } from '../../../store/byte-string.js';
import { recordsOfTable } from '../../../store/snapshot-contents.js';

/** A key of the KV store, and its size in a snapshot. */
export interface SizedKey {
  readonly key: string;
  readonly bytes: number;
}

/** The total size of the keys below a prefix. */
export interface KeyUsage {
  readonly prefix: string;
  readonly count: number;
  readonly bytes: number;
}

/** Which keys to sum up, and in which groups. */
export interface UsageOptions {
  /** How many parts of a key, separated by slashes, form the prefix of its group. */
  readonly depth: number;
  /** Only count keys that begin with this text. */
  readonly filter: string;
}

/**
 * Reads the flags of `snapshot inspect` that ask for statistics on keys. Returns undefined if none
 * of them is given.
 */
export function readUsageOptions(flags: FlagValues): UsageOptions | undefined {
  const depth = flags.text('kvdepth');
  const filter = flags.text('kvfilter');
  if (!flags.isOn('kvdetails')) {
    if (depth === undefined && filter === undefined) return undefined;
    const detail = `-${depth === undefined ? 'kvfilter' : 'kvdepth'} needs -kvdetails`;
    throw new AgentError('INVALID_USAGE', detail);
  }
  if (depth !== undefined && !/^[1-9]\d{0,3}$/.test(depth)) {
    const detail = `-kvdepth must be a number above 0, not ${JSON.stringify(depth)}`;
    throw new AgentError('INVALID_USAGE', detail);
  }
  return { depth: Number(depth ?? 2), filter: filter ?? '' };
}

/** Sums up the sizes of keys by prefix, the largest first. */
export function usageOfKeys(
  keys: Iterable<SizedKey>,
  { depth, filter }: UsageOptions,
): readonly KeyUsage[] {
  const sums = new Map<string, KeyUsage>();
  for (const { key, bytes } of keys) {
    if (!key.startsWith(filter)) continue;
    const prefix = key.split('/').slice(0, depth).join('/');
    const sum = sums.get(prefix) ?? { prefix, count: 0, bytes: 0 };
    sums.set(prefix, { prefix, count: sum.count + 1, bytes: sum.bytes + bytes });
  }
  return [...sums.values()].sort(
    (left, right) => right.bytes - left.bytes || (left.prefix < right.prefix ? -1 : 1),
  );
}

/** The keys in a snapshot of Konsul. */
export function* keysOfOurs(state: Uint8Array): Generator<SizedKey> {
  for (const { value, bytes } of recordsOfTable(kvTable, state)) {
    yield { key: fromByteString(value.key), bytes };
  }
}

/**
 * The keys in a snapshot of Consul.
 *
 * @throws RangeError if the bytes are no snapshot, or incomplete.
 */
export function* keysOfConsuls(state: Uint8Array): Generator<SizedKey> {
  for (const { type, value, sizeBytes } of consulRecords(state) as Iterable<ConsulRecord>) {
    if (type === 'KVS') yield { key: textOf(value, 'Key'), bytes: sizeBytes };
  }
}
