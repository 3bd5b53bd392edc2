import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

let borrowed: (() => void) | undefined;

/** Runs a full garbage collection, where the runtime offers one. */
export function collectGarbage(): void {
  if (globalThis.gc !== undefined) return void globalThis.gc();
  borrowed ??= borrowedCollector();
  borrowed();
}

/** The flag gives `gc` only to contexts that are created while it is set, so the program sees no change. */
function borrowedCollector(): () => void {
  try {
    setFlagsFromString('--expose-gc');
    const gc = runInNewContext('gc') as () => void;
    setFlagsFromString('--no-expose-gc');
    return gc;
  } catch {
    return () => undefined;
  }
}
