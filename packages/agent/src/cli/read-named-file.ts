import type { Buffer } from 'node:buffer';

/**
 * Reads a file, and makes sure that every error message contains the file's name. Node's own
 * message lacks the name if the path can be opened but not read, as with a folder.
 */
export async function readNamedFile(path: string): Promise<Buffer> {
  const { readFile } = await import('node:fs/promises');
  try {
    return await readFile(path);
  } catch (error) {
    if (!(error instanceof Error) || 'path' in error) throw error;
    const named = new Error(`${error.message} '${path}'`, { cause: error });
    throw Object.assign(named, { syscall: 'read', path });
  }
}
