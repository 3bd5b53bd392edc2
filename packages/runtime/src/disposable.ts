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
    async [Symbol.asyncDispose](): Promise<void> {
      await ('close' in ending ? ending.close() : ending.stop());
    },
  });
}
