import { decodeText, describeIssues, type StandardSchema } from '@konsul/runtime/internal';
import { ApiError } from '../errors.js';

export type { StandardSchema };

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
      reason ??= `${remark}${describeIssues(result.issues)}`;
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
