import { setImmediate as nextTurn } from 'node:timers/promises';

/** Long enough for a very busy machine. */
const WAIT_MS_MAX = 60_000;

/**
 * Waits in real time until a condition is met; for `until` of contract subjects. Rejects after a
 * minute.
 */
export async function eventually(condition: () => boolean): Promise<void> {
  const startMs = performance.now();
  while (!condition()) {
    if (performance.now() - startMs > WAIT_MS_MAX) {
      throw new Error(`it did not come to hold within ${WAIT_MS_MAX} ms`);
    }
    await nextTurn();
  }
}
