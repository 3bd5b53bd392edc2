import { randomUUID } from 'node:crypto';
import { mkdir, realpath, rename, rm, stat, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';

/**
 * Atomically writes a file that only its owner may read. A path that is not a regular file, such as
 * `/dev/stdout`, is written to directly. Creates the parent folders, unless `hasFolder` is set.
 *
 * @returns the topmost folder that was created, or undefined if none was.
 */
export async function writeSecret(
  path: string,
  content: string | Uint8Array,
  { hasFolder = false }: { readonly hasFolder?: boolean } = {},
): Promise<string | undefined> {
  const made = hasFolder ? undefined : await mkdir(dirname(path), { recursive: true });
  const target = await realpath(path).catch(() => path);
  const isOther = await stat(target).then(
    (found) => !found.isFile(),
    () => false,
  );
  if (isOther) {
    await writeFile(target, content);
    return made;
  }
  const draft = `${target}.${randomUUID()}`;
  try {
    await writeFile(draft, content, { mode: 0o600, flag: 'wx' });
    await rename(draft, target);
    return made;
  } catch (error) {
    await rm(draft, { force: true });
    throw error;
  }
}
