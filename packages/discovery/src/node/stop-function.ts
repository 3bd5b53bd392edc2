/** Turns calls by name off again. `await using` calls it at the end of the block. */
export type StopFunction = (() => Promise<void>) & AsyncDisposable;

export function stopFunction(stop: () => Promise<void>): StopFunction {
  return Object.assign(stop, { [Symbol.asyncDispose]: stop });
}
