import process from 'node:process';

/** The positions (seed and time) of all worlds whose promises are running now. */
const watched = new Set<() => string>();
let isWatching = false;

/**
 * Prints the seed and time of a world to stderr if an uncaught error ends the process. An error in
 * a promise callback may reach no other handler, and without its seed it could not be reproduced.
 *
 * @returns a function that ends the watch. Starting and ending a watch must be cheap, because both
 * happen for every event.
 */
export function watchUncaught(where: () => string): () => void {
  if (!isWatching) {
    isWatching = true;
    process.on('uncaughtExceptionMonitor', report);
  }
  watched.add(where);
  return () => void watched.delete(where);
}

function report(error: unknown): void {
  const reason = error instanceof Error ? error.message : String(error);
  for (const where of watched) {
    process.stderr.write(`simulation: ${where()}: nobody caught: ${reason}\n`);
  }
}
