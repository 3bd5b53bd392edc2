/** Largest TTL. Source: RFC 2181 section 8. */
const TTL_SECONDS_MAX = 2 ** 31 - 1;

/** A duration in whole seconds, within the limits of a record. */
export function ttlSeconds(ttlMs: number): number {
  return Math.min(TTL_SECONDS_MAX, Math.max(0, Math.floor(ttlMs / 1000)));
}

/**
 * The TTL for a service, given its name in lower case. Uses the table's entry for that exact name,
 * else the longest matching `prefix*` entry, else 0.
 */
export function serviceTtlMs(service: string, table: Readonly<Record<string, number>>): number {
  let longest = -1;
  let ttlMs = 0;
  for (const [given, patternTtlMs] of Object.entries(table)) {
    const pattern = given.toLowerCase();
    if (pattern === service) return patternTtlMs;
    const prefix = pattern.slice(0, -1);
    if (!pattern.endsWith('*') || !service.startsWith(prefix) || prefix.length <= longest) continue;
    longest = prefix.length;
    ttlMs = patternTtlMs;
  }
  return ttlMs;
}
