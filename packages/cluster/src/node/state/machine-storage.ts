import type { OutcomeHash } from '../../core/outcome-hash.js';
import type { DiskMachine, MemoryMachine } from '../../group.js';
import { isOnDisk } from '../../options.js';
import type { Codec } from '../codec.js';
import type { Host } from '../host.js';
import { DiskStorage } from './disk-storage.js';
import { MemoryStorage } from './memory-storage.js';
import type { Storage } from './storage.js';

/** Opens the storage for a program's machine, in a directory that is locked. */
export async function openMachine(
  machine: MemoryMachine<unknown, unknown, unknown> | DiskMachine<unknown, unknown>,
  hash: OutcomeHash,
  parts: { readonly directory: string; readonly codec: Codec; readonly host: Host },
): Promise<Storage> {
  if (!isOnDisk(machine)) return new MemoryStorage(machine, hash, parts);
  await machine.open(parts.directory);
  try {
    const storage = new DiskStorage(machine, hash, parts.host);
    await storage.reload();
    return storage;
  } catch (error) {
    await machine.close();
    throw error;
  }
}
