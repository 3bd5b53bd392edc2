import { describeIssues, type SchemaResult, type StandardSchema } from '@konsul/runtime/internal';
import { ClusterError, refuseOption } from './errors.js';

const ISSUE_COUNT_MAX = 10;

/** A schema; undefined takes any value. */
export type Schema = StandardSchema<unknown> | undefined;

/** The `validate` of Yup's Standard Schema is always async, so its own method is called. */
interface YupSchema extends StandardSchema<unknown> {
  validateSync(value: unknown, options: { readonly abortEarly: boolean }): unknown;
}

/**
 * The value that a schema makes of its input.
 *
 * @param isTyped - the value has kept its types, so JSON is not the cause of an issue.
 * @throws ClusterError INVALID_VALUE, INVALID_CONFIG
 */
export function validated(
  schema: Schema,
  value: unknown,
  subject: string,
  isTyped = false,
): unknown {
  if (schema === undefined) return value;
  const result = isYup(schema) ? validateByYup(schema, value) : schema['~standard'].validate(value);
  if (result instanceof Promise) result.catch(() => undefined);
  if (result instanceof Promise || result === undefined)
    refuseOption(`the schema of ${subject} must not be async`);
  if (result.issues === undefined) return result.value;
  const issues = describeIssues(result.issues.slice(0, ISSUE_COUNT_MAX));
  const form = isTyped ? '' : ', as JSON';
  throw new ClusterError('INVALID_VALUE', `${subject} does not fit its schema${form}: ${issues}`);
}

function isYup(schema: StandardSchema<unknown>): schema is YupSchema {
  return Reflect.get(schema['~standard'], 'vendor') === 'yup' && 'validateSync' in schema;
}

/** @returns undefined if a test of the schema is async. */
function validateByYup(schema: YupSchema, value: unknown): SchemaResult<unknown> | undefined {
  try {
    return { value: schema.validateSync(value, { abortEarly: false }) };
  } catch (error) {
    const { name, message, errors } = error as Error & { readonly errors: readonly string[] };
    if (name === 'ValidationError') return { issues: errors.map((text) => ({ message: text })) };
    if (message.includes('returned a Promise')) return undefined;
    throw error;
  }
}
