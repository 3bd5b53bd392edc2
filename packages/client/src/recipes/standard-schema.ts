import { decodeText } from '@konsul/runtime';
import { ApiError } from '../errors.js';

interface Issue {
  readonly message: string;
  readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined;
}

type Result<Value> =
  | { readonly value: Value; readonly issues?: undefined }
  | { readonly issues: readonly Issue[] };

/** A schema of zod, valibot, arktype or any other library that implements Standard Schema. */
export interface StandardSchema<Value> {
  readonly '~standard': {
    readonly version: 1;
    readonly validate: (value: unknown) => Result<Value> | Promise<Result<Value>>;
  };
}

/**
 * Checks the value of a key, first as JSON and then as text: people store `on` as often as `"on"`.
 *
 * @param bytes undefined if the key does not exist.
 * @throws ApiError `INVALID_VALUE`. Only the schema's own messages may quote the value.
 */
export async function validateValue<Value>(
  key: string,
  bytes: Uint8Array | undefined,
  schema: StandardSchema<Value>,
): Promise<Value> {
  let reason: string | undefined;
  try {
    const { inputs, remark } = readingsOf(bytes);
    for (const input of inputs) {
      const result = await schema['~standard'].validate(input);
      if (result.issues === undefined) return result.value;
      reason ??= `${remark}${result.issues.map(describeIssue).join('; ')}`;
    }
  } catch (cause) {
    const words = cause instanceof Error ? cause.message : String(cause);
    throw new ApiError('INVALID_VALUE', `the key "${key}" cannot be read: ${words}`, { cause });
  }
  throw new ApiError('INVALID_VALUE', `the key "${key}" ${reason}`);
}

function readingsOf(bytes: Uint8Array | undefined): { inputs: unknown[]; remark: string } {
  if (bytes === undefined) return { inputs: [undefined], remark: 'does not exist: ' };
  const text = decodeText(bytes);
  try {
    return { inputs: [JSON.parse(text), text], remark: 'does not fit the schema: ' };
  } catch {
    return { inputs: [text], remark: 'is not JSON, and its text does not fit the schema: ' };
  }
}

function describeIssue({ message, path = [] }: Issue): string {
  const names = path.map((step) => String(typeof step === 'object' ? step.key : step));
  return names.length === 0 ? message : `${names.join('.')}: ${message}`;
}
