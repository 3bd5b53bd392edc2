import { setImmediate as nextTurn } from 'node:timers/promises';
import { unloadedParts } from './library-parts.js';

/**
 * Imports a module that creates or reads certificates, without blocking a running agent. Such a
 * module needs the X.509 library, which takes a tenth of a second to load, and much longer on a
 * busy machine. So the library is loaded first, one part in each turn of the event loop, and
 * heartbeats are not delayed.
 */
export async function withLibrary<Module>(load: () => Promise<Module>): Promise<Module> {
  for (const loadPart of unloadedParts()) {
    await loadPart();
    await nextTurn();
  }
  return await load();
}
