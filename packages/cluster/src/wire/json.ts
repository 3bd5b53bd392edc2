import { describeIssues, type StandardSchema } from '@konsul/runtime';
import { ClusterError, reasonOf, refuseOption } from '../errors.js';

/** The largest message, command or answer, in bytes of JSON. */
export const VALUE_BYTES_MAX: number = 1024 * 1024;
const ISSUE_COUNT_MAX = 10;

/** A schema; undefined takes any JSON. */
export type Schema = StandardSchema<unknown> | undefined;

/** A value as JSON, with its size. */
export interface Json {
  readonly text: string;
  readonly bytes: number;
}

export function textOfBytes(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString();
}

/**
 * Encodes a value as a list of one item, or of none for undefined.
 *
 * @throws ClusterError INVALID_VALUE, TOO_LARGE
 */
export function encodeValue(value: unknown, subject: string): Json {
  let text: string;
  try {
    text = `[${JSON.stringify(value) ?? ''}]`;
  } catch (cause) {
    throw new ClusterError('INVALID_VALUE', `${subject} is not JSON: ${reasonOf(cause)}`, {
      cause,
    });
  }
  const bytes = Buffer.byteLength(text) - 2;
  if (bytes <= VALUE_BYTES_MAX) return { text, bytes };
  const limit = `the limit is ${VALUE_BYTES_MAX}. Store large data elsewhere, and send its key`;
  throw new ClusterError('TOO_LARGE', `${subject} has ${bytes} bytes of JSON; ${limit}`);
}

/**
 * Encodes a value, and checks it as its receivers will get it: JSON changes a Date, for example.
 *
 * @throws ClusterError INVALID_VALUE, TOO_LARGE
 */
export function encodeChecked(schema: Schema, value: unknown, subject: string): Json {
  const json = encodeValue(value, subject);
  if (json.text.includes('{}')) refuseEmptied(value, subject);
  if (schema !== undefined) validated(schema, (JSON.parse(json.text) as unknown[])[0], subject);
  return json;
}

/** JSON writes these values as `{}`. A promise is usually a forgotten `await`. */
function refuseEmptied(value: unknown, subject: string): void {
  JSON.stringify(value, (_, item: unknown) => {
    const kind = [Promise, Map, Set].find((type) => item instanceof type);
    if (kind === undefined) return item;
    throw new ClusterError(
      'INVALID_VALUE',
      `${subject} holds a ${kind.name}, which JSON would empty`,
    );
  });
}

/**
 * The value that a schema makes of its input.
 *
 * @throws ClusterError INVALID_VALUE
 */
export function validated(schema: Schema, value: unknown, subject: string): unknown {
  if (schema === undefined) return value;
  const result = schema['~standard'].validate(value);
  if (result instanceof Promise) {
    result.catch(() => undefined);
    refuseOption(`the schema of ${subject} must not be async`);
  }
  if (result.issues === undefined) return result.value;
  const issues = describeIssues(result.issues.slice(0, ISSUE_COUNT_MAX));
  throw new ClusterError('INVALID_VALUE', `${subject} does not fit its schema, as JSON: ${issues}`);
}
