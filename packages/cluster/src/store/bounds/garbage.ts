import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/** This also shrinks the room for young objects, which can take 64 MiB. */
const THOROUGH = { type: 'major', execution: 'sync', flavor: 'last-resort' } as const;

type Collector = (options: typeof THOROUGH) => void;

let borrowed: Collector | undefined;

/** Runs a full garbage collection, where the runtime offers one. */
export function collectGarbage(): void {
  if (globalThis.gc === undefined) borrowed ??= borrowedCollector();
  const collect = (globalThis.gc ?? borrowed) as Collector;
  collect(THOROUGH);
}

/** The flag gives `gc` only to contexts that are created while it is set, so the program sees no change. */
function borrowedCollector(): Collector {
  try {
    setFlagsFromString('--expose-gc');
    const gc = runInNewContext('gc') as Collector;
    setFlagsFromString('--no-expose-gc');
    return gc;
  } catch {
    return () => undefined;
  }
}
