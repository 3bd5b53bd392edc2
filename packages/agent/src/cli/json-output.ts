import { type FlagSpec, type FlagValues, valueFlags } from '@konsul/runtime/command-line/internal';
import { AgentError } from '../errors.js';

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

/** The flag that chooses the form of the output. */
export const formatFlag: readonly FlagSpec[] = valueFlags({ format: 'pretty, or json for tools.' });

/** Whether `-format` asks for JSON. Throws if it is neither `json` nor `pretty`. */
export function wantsJson(flags: FlagValues): boolean {
  const format = flags.text('format')?.toLowerCase() ?? 'pretty';
  if (format === 'json' || format === 'pretty') return format === 'json';
  throw new AgentError('INVALID_USAGE', `-format must be pretty or json, got ${format}`);
}

/** Prints an answer for `-format=json`. @returns the exit code 0. */
export function sayJson(say: (line: string) => void, answer: unknown): number {
  say(jsonText(answer, 2));
  return 0;
}
