import { setImmediate as nextTurn } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/** Whether nothing but weak references leads to an object. */
export async function isCollected(reference: WeakRef<object>): Promise<boolean> {
  // A new weak reference holds its object until the end of the turn.
  await nextTurn();
  setFlagsFromString('--expose-gc');
  (runInNewContext('gc') as () => void)();
  return reference.deref() === undefined;
}
