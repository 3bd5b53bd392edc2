// Builds the program `konsul` so that none of its files is large.
import { isAscii } from 'node:buffer';
import { readFileSync } from 'node:fs';
import { rolldown } from 'rolldown';
import { COMMAND_LINE_OUTPUT } from './bundle-output.mjs';

/**
 * Node reads a file into a buffer that doubles as it grows. When glibc frees a large buffer, it
 * keeps twice as much free memory in each of its arenas, for the life of the process (see
 * M_MMAP_THRESHOLD in mallopt(3)). Files of 1 MiB cost an idle agent 6 MB, and one above 2 MiB 12 MB.
 */
export const CHUNK_BYTES_MAX = 256 * 1024;

/** Leaves room for the imports and exports that a split adds. */
const PART_BYTES_MAX = CHUNK_BYTES_MAX * 0.85;

/**
 * Replaces `library-parts.ts`, which finds modules by their paths at run time, with a module that
 * imports each of them by name. So they are bundled, and still load one at a time.
 */
const libraryParts = {
  name: 'library-parts',
  load: {
    filter: { id: /certificates[\\/]library-parts\.ts$/ },
    handler(path) {
      const list = /const PARTS = \[([^\]]+)\]/.exec(readFileSync(path, 'utf8'))?.[1];
      if (list === undefined) throw new Error(`${path} has no list PARTS`);
      const names = ["'reflect-metadata'", ...list.match(/'[^']+'/g)];
      return `const parts = [${names.map((name) => `() => import(${name})`)}];
        let isLoaded = false;
        export const unloadedParts = () => (isLoaded ? [] : [...parts, () => { isLoaded = true; }]);`;
    },
  },
};

/**
 * Bundles a program, and writes its chunks into `dir` if that is given.
 *
 * @param {import('rolldown').InputOptions} input
 * @param {string} [dir]
 * @returns {Promise<import('rolldown').RolldownOutput['output']>}
 */
export async function bundleSmallChunks(input, dir) {
  const bundle = await rolldown({
    ...input,
    plugins: [libraryParts],
    preserveEntrySignatures: 'allow-extension',
  });
  try {
    // The first pass only finds the chunks that are too large.
    const { output: unsplit } = await bundle.generate({
      ...COMMAND_LINE_OUTPUT,
      minify: false,
      plugins: [],
    });
    const parts = new Map(unsplit.flatMap((file) => (file.type === 'chunk' ? partsOf(file) : [])));
    const groups = [
      ...COMMAND_LINE_OUTPUT.codeSplitting.groups,
      {
        debugName: 'parts',
        name: (id) => parts.get(id) ?? null,
        includeDependenciesRecursively: false,
      },
    ];
    const { output } = await bundle[dir === undefined ? 'generate' : 'write']({
      ...COMMAND_LINE_OUTPUT,
      codeSplitting: { groups },
      dir,
    });
    refuseCircles(output);
    for (const { fileName, code } of output) {
      // The bundler leaves such characters in tagged templates, and the loaders would misread them.
      if (!isAscii(Buffer.from(code))) throw new Error(`${fileName} has characters beyond ASCII`);
    }
    return output;
  } finally {
    await bundle.close();
  }
}

/**
 * Names a new chunk for each module that must leave a large one. The parts follow the order in which
 * the modules run, so none needs a later one. Rolldown's own `maxSize` does not promise that.
 *
 * @param {import('rolldown').OutputChunk} chunk
 * @returns {[id: string, part: string][]}
 */
function partsOf({ name, moduleIds, modules }) {
  const moved = [];
  let part = 0;
  let bytes = 0;
  // The last modules stay, since one of them may be the chunk's entry.
  for (const id of moduleIds.toReversed()) {
    const { renderedLength } = modules[id];
    if (bytes > 0 && bytes + renderedLength > PART_BYTES_MAX) {
      part += 1;
      bytes = 0;
    }
    bytes += renderedLength;
    if (part > 0) moved.push([id, `${name}-${part}`]);
  }
  return moved;
}

/**
 * Throws if chunks import each other, since one would then run before its imports have values. A
 * split can cause this inside a dependency whose modules import each other.
 *
 * @param {import('rolldown').RolldownOutput['output']} output
 */
function refuseCircles(output) {
  const unvisited = new Map(output.map((file) => [file.fileName, file.imports ?? []]));
  const visit = (name, path) => {
    if (path.includes(name)) throw new Error(`chunks import each other: ${path.join(', ')}`);
    for (const next of unvisited.get(name) ?? []) visit(next, [...path, name]);
    unvisited.delete(name);
  };
  for (const name of unvisited.keys()) visit(name, []);
}
