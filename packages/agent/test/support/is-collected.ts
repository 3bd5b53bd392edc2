import { setImmediate as nextTurn } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/** Whether nothing but weak references leads to an object. */
export async function isCollected(reference: WeakRef<object>): Promise<boolean> {
  // A new weak reference holds its object until the end of the turn.
  await nextTurn();
  // A function that V8 optimizes in the background holds the variables that it has captured.
  setFlagsFromString('--allow-natives-syntax');
  runInNewContext('%FinalizeOptimization()');
  setFlagsFromString('--no-allow-natives-syntax');
  setFlagsFromString('--expose-gc');
  (runInNewContext('gc') as () => void)();
  return reference.deref() === undefined;
}
