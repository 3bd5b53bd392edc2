import type { World } from './world.js';

/** Starts a node at the end of a fault. A program that has finished stays down, or it would do its work twice. */
export function restartAfterFault(world: World, name: string): void {
  if (!world.hasFinished(name)) world.restart(name);
  else world.note(name, 'stays down, since it has exited with 0');
}
