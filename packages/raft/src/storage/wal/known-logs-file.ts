import { type Disk, writeFileAtomically } from '@konsul/runtime/internal';
import type { KnownLogs } from '../raft-storage.js';

const NAME = 'known-logs.json';

/** Undefined if the file is missing or damaged. The server then meets its peers anew. */
export async function readKnownLogs(disk: Disk, directory: string): Promise<KnownLogs | undefined> {
  if (!(await disk.list(directory)).includes(NAME)) return undefined;
  const text = new TextDecoder().decode(await disk.readFile(`${directory}/${NAME}`));
  try {
    const entries = Object.entries<unknown>(JSON.parse(text));
    return Object.fromEntries(
      entries.flatMap(([id, logId]) => (typeof logId === 'string' ? [[id, logId]] : [])),
    );
  } catch {
    return undefined;
  }
}

export function writeKnownLogs(disk: Disk, directory: string, logs: KnownLogs): Promise<void> {
  return writeFileAtomically(disk, directory, NAME, new TextEncoder().encode(JSON.stringify(logs)));
}
