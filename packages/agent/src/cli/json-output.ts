/** The least number with 16 digits. Readers of JSON may round numbers of that length. */
const LONG_NUMBER_MIN = 1e15;

/**
 * Writes an answer as JSON for tools. Long flags become texts, so that they keep all digits. Use it
 * also for answers with a free-form part: a field `Flags` there may be a `bigint`, too, on which
 * `JSON.stringify` throws.
 */
export function jsonText(answer: unknown, indent?: number | string): string {
  const exact = (name: string, value: unknown): unknown => {
    const isLong = name === 'Flags' && typeof value === 'number' && value >= LONG_NUMBER_MIN;
    return isLong || typeof value === 'bigint' ? String(value) : value;
  };
  return JSON.stringify(answer, exact, indent);
}
