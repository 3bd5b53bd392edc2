import { RaftError } from './errors.js';

/**
 * Requires a `Uint8Array`. Without this check, a string of n characters would be stored as n zero
 * bytes.
 *
 * @param what the beginning of the message, with its article: `a command`.
 * @throws RaftError REFUSED naming the type of the value.
 */
export function requireBytes(value: unknown, what: string): asserts value is Uint8Array {
  if (isBytes(value)) return;
  throw new RaftError('REFUSED', `${what} must be a Uint8Array; it is ${nameOf(value)}`);
}

/**
 * Requires an iterable of chunks. Each chunk is checked when it comes.
 *
 * @throws RaftError REFUSED naming the type of the value.
 */
export function requireChunks(
  value: unknown,
  what: string,
): asserts value is AsyncIterable<unknown> | Iterable<unknown> {
  const isObject = typeof value === 'object' && value !== null;
  if (isObject && (Symbol.asyncIterator in value || Symbol.iterator in value)) return;
  throw new RaftError('REFUSED', `${what} must be chunks of Uint8Array; it is ${nameOf(value)}`);
}

/** True for a `Uint8Array`, of this realm or another one. */
export function isBytes(value: unknown): value is Uint8Array {
  if (value instanceof Uint8Array) return true;
  return ArrayBuffer.isView(value) && tagOf(value) === 'Uint8Array';
}

/** The type of a value, for a message: `a string`, `an Array`, `undefined`. */
export function nameOf(value: unknown): string {
  if (value === undefined || value === null) return String(value);
  const name = typeof value === 'object' ? tagOf(value) : typeof value;
  return /^[aeio]/i.test(name) ? `an ${name}` : `a ${name}`;
}

function tagOf(value: object): string {
  return Object.prototype.toString.call(value).slice(8, -1);
}

/**
 * Ends the iteration over chunks that are no longer needed. It is safe to call after the iteration
 * has finished.
 */
export async function releaseChunks(data: AsyncIterable<Uint8Array>): Promise<void> {
  await data[Symbol.asyncIterator]().return?.();
}
