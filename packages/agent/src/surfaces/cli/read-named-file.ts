import type { Buffer } from 'node:buffer';

/**
 * Reads a file. Every error contains the file's name. Node's own message does not if the path can
 * be opened but not read, for example for a folder.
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
