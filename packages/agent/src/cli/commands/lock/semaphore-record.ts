import { AgentError } from '../../../errors.js';
import { sortedEntries } from '../../sorted-entries.js';
import type { ApiKvPair } from '../kv/pair.js';

/** The sessions that hold a semaphore, and how many may do so. */
export interface SemaphoreRecord {
  readonly limit: number;
  readonly holders: readonly string[];
}

/** The JSON of a record. Source: Consul's clients. */
interface StoredRecord {
  readonly Limit: number;
  readonly Holders: Readonly<Record<string, boolean>> | null;
}

/**
 * Parses the shared key that lists a semaphore's holders. A missing or empty key means that there
 * are none.
 * @throws AgentError if the stored limit differs from `limit`.
 */
export function readRecord(pair: ApiKvPair | undefined, limit: number): SemaphoreRecord {
  if (pair === undefined || pair.value.length === 0) return { limit, holders: [] };
  const record: Partial<StoredRecord> | null = JSON.parse(pair.value.toString());
  const stored = record?.Limit ?? 0;
  if (stored !== limit) {
    const text = `semaphore limit conflict (lock: ${stored}, local: ${limit}); give -n=${stored} as its holders do`;
    throw new AgentError('UNEXPECTED_RESPONSE', text);
  }
  return { limit, holders: sortedEntries(record?.Holders).map(([session]) => session) };
}

/** Writes the record in the format of Consul's clients. */
export function writeRecord({ limit, holders }: SemaphoreRecord): string {
  return JSON.stringify({
    Limit: limit,
    Holders: Object.fromEntries(holders.map((holder) => [holder, true])),
  } satisfies StoredRecord);
}

/**
 * Returns the record with `session` added to the holders, and with the holders that are not in
 * `living` removed. Returns undefined if other live sessions already hold all slots.
 */
export function withPlace(
  record: SemaphoreRecord,
  session: string,
  living: ReadonlySet<string>,
): SemaphoreRecord | undefined {
  const others = record.holders.filter((holder) => holder !== session && living.has(holder));
  return others.length < record.limit ? { ...record, holders: [...others, session] } : undefined;
}

/** Removes a session from the holders. */
export function withoutPlace(record: SemaphoreRecord, session: string): SemaphoreRecord {
  return { ...record, holders: record.holders.filter((holder) => holder !== session) };
}
