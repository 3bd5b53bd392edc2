import { readFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import { rolloutMistakes } from './rollouts/mistakes.mjs';

/**
 * Bugs that are planted in the real code, to prove that the campaign would find them. Each replaces
 * `text`, which must occur exactly once in `file` below `src/`, while the sources are bundled; `also`
 * lists such edits of further files. Seeds with its `workloads` must then break a promise that
 * begins with `breaks`.
 */
export const mistakes = [...rolloutMistakes];

/** The contents of a mistake's files with the mistake, by their paths. */
export async function plantedSources({ name, also = [], ...first }) {
  const sources = new Map();
  for (const { file, text, replacement } of [first, ...also]) {
    const path = fileURLToPath(new URL(`../../src/${file}`, import.meta.url));
    const parts = (await readFile(path, 'utf8')).split(text);
    if (parts.length !== 2) {
      throw new Error(`cannot plant "${name}": ${file} has its text ${parts.length - 1} times`);
    }
    sources.set(path, parts.join(replacement));
  }
  return sources;
}
