import { AgentError } from '../../../errors.js';
import { JsonView } from '../../json-view.js';
import type { ApiKvPair } from '../kv/pair.js';

/** The sessions that hold a semaphore, and how many may do so. */
export interface SemaphoreRecord {
  readonly limit: number;
  readonly holders: readonly string[];
}

/**
 * Parses the shared key that lists a semaphore's holders. A missing or empty key means that there
 * are none.
 * @throws AgentError if the stored limit differs from `limit`.
 */
export function readRecord(pair: ApiKvPair | undefined, limit: number): SemaphoreRecord {
  if (pair === undefined || pair.value.length === 0) return { limit, holders: [] };
  const record = new JsonView(JSON.parse(pair.value.toString()));
  const stored = record.field('Limit').number() ?? 0;
  if (stored !== limit) {
    const text = `semaphore limit conflict (lock: ${stored}, local: ${limit}); give -n=${stored} as its holders do`;
    throw new AgentError('UNEXPECTED_RESPONSE', text);
  }
  return { limit, holders: Object.keys(record.field('Holders').fields()) };
}

/** Writes the record in the format of Consul's clients. */
export function writeRecord({ limit, holders }: SemaphoreRecord): string {
  return JSON.stringify({
    Limit: limit,
    Holders: Object.fromEntries(holders.map((holder) => [holder, true])),
  });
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
