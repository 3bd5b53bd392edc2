import { createHash, type Hash } from 'node:crypto';
import { type Disk, errorCodesOf } from '@konsul/runtime/internal';

/** Locks with their sockets, and files that are still being written. No agent takes data from them. */
const TRANSIENT = /\.lock(\.|$)|\.sock$|\.new$/;
/** Errors that say something lasting about a file. Any other leaves its content unknown. */
const LASTING_CODES: readonly string[] = ['ENOENT', 'EACCES', 'EPERM'];

/** A hash of the names and contents of these entries of a directory, and of all files below them. */
export async function digestOfEntries(
  disk: Disk,
  directory: string,
  names: readonly string[],
): Promise<string> {
  const hash = createHash('sha256');
  for (const name of await disk.list(directory)) {
    if (names.includes(name)) await addEntry(hash, disk, `${directory}/${name}`);
  }
  return hash.digest('hex');
}

async function addEntry(hash: Hash, disk: Disk, path: string): Promise<void> {
  try {
    const bytes = await disk.readFile(path);
    hash.update(`${path}\0${bytes.length}\0`).update(bytes);
  } catch (error) {
    // A simulated disk answers ENOENT for a folder.
    const [code = ''] = errorCodesOf(error);
    if (code !== 'EISDIR' && !LASTING_CODES.includes(code)) throw error;
    if (code === 'EACCES' || code === 'EPERM') return void hash.update(`${path}\0${code}\0`);
    for (const name of await disk.list(path)) {
      if (!TRANSIENT.test(name)) await addEntry(hash, disk, `${path}/${name}`);
    }
  }
}
