import { lstatSync, readdirSync } from 'node:fs';
import { hashOf } from './inputs.js';

/** Tools write these folders of `node_modules` while tests run. */
const CACHE = /^\.(cache|vite.*|tmp)$/;

/**
 * Differs after any change in these `node_modules` folders, also one that npm has not made. It compares
 * sizes and times, since reading all files would take seconds. Links are not followed.
 */
export function installedVersion(folders: readonly string[]): string {
  const lines: string[] = [];
  const visit = (path: string): void => {
    const stat = lstatSync(path, { throwIfNoEntry: false });
    if (stat?.isDirectory()) {
      for (const name of readdirSync(path).sort()) if (!CACHE.test(name)) visit(`${path}/${name}`);
    } else if (stat !== undefined) lines.push(`${path} ${stat.size} ${stat.mtimeMs}`);
  };
  for (const folder of folders) visit(folder);
  return hashOf(lines.join('\n'));
}
