/**
 * `Symbol.asyncDispose`, or the symbol that compilers use in its absence. The sandbox of Jest 29 lacks
 * it, and an object would get a field named "undefined".
 */
export const ASYNC_DISPOSE: typeof Symbol.asyncDispose =
  Symbol.asyncDispose ?? Symbol.for('Symbol.asyncDispose');

/**
 * Lets `await using` end an object by its own `close` or `stop`.
 *
 * @returns the same object.
 */
export function disposable<Thing extends { close(): unknown } | { stop(): unknown }>(
  thing: Thing,
): Thing & AsyncDisposable {
  const ending: { close(): unknown } | { stop(): unknown } = thing;
  return Object.assign(thing, {
    async [ASYNC_DISPOSE](): Promise<void> {
      await ('close' in ending ? ending.close() : ending.stop());
    },
  });
}
