import { type Disk, writeFileAtomically } from '@konsul/runtime';

/** A position in a log's files: a segment and a byte offset. */
export interface LogPlace {
  readonly sequence: number;
  readonly offset: number;
}

/**
 * Writes a copy of removed bytes beside the log, never over an earlier copy.
 *
 * @returns its path.
 */
export async function keepTorn(
  disk: Disk,
  directory: string,
  { sequence, offset }: LogPlace,
  bytes: Uint8Array,
): Promise<string> {
  const names = new Set(await disk.list(directory));
  let name = `${sequence}-${offset}.torn`;
  for (let count = 2; names.has(name); count += 1) name = `${sequence}-${offset}-${count}.torn`;
  await writeFileAtomically(disk, directory, name, bytes);
  return `${directory}/${name}`;
}
