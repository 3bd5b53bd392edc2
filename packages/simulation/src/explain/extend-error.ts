import { inspect, types } from 'node:util';

/** A test may throw the same error in many runs, and each must replace the addition of the last. */
const additions = new WeakMap<Error, string>();

/** Jest runs tests in a context with a class `Error` of its own. */
function isError(thrown: unknown): thrown is Error {
  return thrown instanceof Error || types.isNativeError(thrown);
}

/** The message of a thrown value, without an earlier addition. */
export function messageOf(thrown: unknown): string {
  if (!isError(thrown)) return typeof thrown === 'string' ? thrown : inspect(thrown);
  return String(thrown.message).replace(additions.get(thrown) ?? '', '');
}

/** Whether the value skips a run, as `fc.pre` of fast-check and `skip` of Vitest do by throwing. */
export function isSkip(thrown: unknown): boolean {
  const { footprint, code } = Object(thrown) as { footprint?: unknown; code?: unknown };
  return String(footprint).includes('PreconditionFailure') || code === 'VITEST_PENDING';
}

/**
 * Appends to an error's message and to the head of its stack, since runners print one or the other.
 * The error keeps its identity and its fields, from which runners make their diffs. A value that cannot
 * take the addition becomes the cause of a new error.
 */
export function extendError(thrown: unknown, addition: string): Error {
  const message = messageOf(thrown);
  if (!isError(thrown) || !Object.isExtensible(thrown)) {
    return new Error(message + addition, { cause: thrown });
  }
  const stack = String(thrown.stack ?? '').replace(additions.get(thrown) ?? '', '');
  const messageAt = message === '' ? -1 : stack.indexOf(message);
  const headEnd = messageAt < 0 ? stack.search(/\n\s+at |$/) : messageAt + message.length;
  const set = (key: string, value: unknown): boolean =>
    Reflect.defineProperty(thrown, key, { value, writable: true, configurable: true });
  set('message', message + addition);
  set('stack', stack.slice(0, headEnd) + addition + stack.slice(headEnd));
  // Jest leaves out a message that `node:assert` has generated.
  if ('generatedMessage' in thrown) set('generatedMessage', false);
  additions.set(thrown, addition);
  return thrown;
}
