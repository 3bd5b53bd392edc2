import { createRequire } from 'node:module';
import { afterAll, expect, test } from 'vitest';
import { unloadedParts } from './library-parts.js';
import { withLibrary } from './load-library.js';

const { cache } = createRequire(import.meta.url);
const pathsOfLibrary = (): string[] =>
  Object.keys(cache).filter((path) => path.includes('@peculiar'));

// Remove the library from the module cache for this test, and put it back at the end. Test files
// share their modules, so an earlier file may have loaded the library, and later files still use
// that copy.
const loadedBefore = pathsOfLibrary().map((path) => [path, cache[path]] as const);
for (const [path] of loadedBefore) delete cache[path];
afterAll(() => {
  for (const [path, module] of loadedBefore) cache[path] = module;
});

test('the library for certificates is loaded over several turns of the event loop', async () => {
  const loaded = (): number => pathsOfLibrary().length;
  const before = loaded();
  const counts = new Set<number>();
  let isOver = false;
  const look = (): void => {
    counts.add(loaded());
    if (!isOver) setImmediate(look);
  };
  look();
  const { x509 } = await withLibrary(() => import('./x509.js'));
  isOver = true;
  expect(x509.X509Certificate).toBeDefined();
  // Count the turns of the event loop in which the library was partly loaded. There must be
  // several.
  const between = [...counts].filter((count) => count > before && count < loaded());
  expect(between.length).toBeGreaterThan(4);
  expect(unloadedParts()).toEqual([]);
});
