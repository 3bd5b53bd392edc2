import { setImmediate as nextTurn } from 'node:timers/promises';
import { unloadedParts } from './library-parts.js';

/**
 * Imports a module that makes or reads certificates, in a running agent. It needs a library that
 * takes a tenth of a second to load, and much longer on a busy machine. So the parts of the library
 * are loaded first, one in each turn of the event loop, and heartbeats are not delayed.
 */
export async function withLibrary<Module>(load: () => Promise<Module>): Promise<Module> {
  for (const loadPart of unloadedParts()) {
    loadPart();
    await nextTurn();
  }
  return await load();
}
