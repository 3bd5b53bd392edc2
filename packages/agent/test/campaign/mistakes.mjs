import { readFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';

/**
 * Bugs that are planted in the real code, to prove that the campaign would find them. Each replaces
 * `text`, which must occur exactly once in `file` below `src/`, while the sources are bundled. Seeds
 * with its `workloads` must then break the promise `breaks`.
 */
export const mistakes = [];

/** The path of a mistake's file, and its content with the mistake. */
export async function plantedSource({ name, file, text, replacement }) {
  const path = fileURLToPath(new URL(`../../src/${file}`, import.meta.url));
  const parts = (await readFile(path, 'utf8')).split(text);
  if (parts.length === 2) return { path, contents: parts.join(replacement) };
  throw new Error(`cannot plant "${name}": ${file} has its text ${parts.length - 1} times`);
}
