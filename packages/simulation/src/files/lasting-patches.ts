import type { ProcessWorld } from '../node-apis/node-process.js';
import { Patches } from '../node-apis/patches.js';
import { patchFileBinding } from './binding-patch.js';
import { patchOtherWriters } from './other-writers.js';

const patches = new Patches();
const closedWorlds = new FinalizationRegistry(release);
let worldCount = 0;

/**
 * Patches all that can change the real disk. A callback of a node can outlive its world, and must not pass for the
 * test. Its context holds the world, so the patches stay until the world has been collected.
 * @returns a function to call when the world has closed.
 */
export function guardRealDisk(world: ProcessWorld): () => void {
  if (worldCount === 0) {
    patchFileBinding(patches);
    patchOtherWriters(patches);
  }
  worldCount += 1;
  return () => closedWorlds.register(world, undefined);
}

/** Named imports stay as they are: at the time of a collection, an update would pick up the mocks of some test. */
function release(): void {
  worldCount -= 1;
  if (worldCount === 0) patches.restore();
}
