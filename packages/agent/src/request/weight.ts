/**
 * The largest weight (approximate size in bytes) of a part that is handled in one turn of the event
 * loop.
 */
export const PART_WEIGHT_MAX = 65_536;

/**
 * The fixed weight that is added for every value, since reading, naming and copying it takes time
 * whatever its size.
 */
const VALUE_WEIGHT = 16;

/**
 * Estimates the size of a value in bytes when it is encoded. Stops counting above `weightMax`, so
 * that the estimate never takes longer than processing one part of an answer.
 */
export function weightOf(value: unknown, weightMax: number = Number.POSITIVE_INFINITY): number {
  if (typeof value === 'string') return VALUE_WEIGHT + value.length;
  if (typeof value !== 'object' || value === null) return VALUE_WEIGHT;
  if (value instanceof Uint8Array) return VALUE_WEIGHT + value.length;
  let weight = VALUE_WEIGHT;
  if (Array.isArray(value)) {
    for (let at = 0; at < value.length && weight <= weightMax; at += 1) {
      weight += weightOf(value[at], weightMax - weight);
    }
    return weight;
  }
  const members = value as Readonly<Record<string, unknown>>;
  for (const name in members) {
    if (weight > weightMax) break;
    const member = members[name];
    // Most members are texts and numbers, and a call for each would double the time.
    if (typeof member === 'object') weight += weightOf(member, weightMax - weight);
    else weight += VALUE_WEIGHT + (typeof member === 'string' ? member.length : 0);
  }
  return weight;
}
