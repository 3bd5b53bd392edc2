/** The least number with 16 digits. Readers of JSON may round numbers of that length. */
const LONG_NUMBER_MIN = 1e15;

/** Writes an answer as JSON for tools. Long flags become texts, so that they keep all digits. */
export function jsonText(answer: unknown, indent?: number): string {
  const exact = (name: string, value: unknown): unknown => {
    const isNumber = typeof value === 'number' || typeof value === 'bigint';
    return name === 'Flags' && isNumber && value >= LONG_NUMBER_MIN ? String(value) : value;
  };
  return JSON.stringify(answer, exact, indent);
}
