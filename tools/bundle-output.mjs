// The form of the files that the program `konsul` is bundled into, from npm and in the executable.

/**
 * Options of rolldown's output. Names and line breaks stay, so that a stack trace is readable and
 * its line numbers lead to one statement.
 *
 * @type {import('rolldown').OutputOptions}
 */
export const COMMAND_LINE_OUTPUT = {
  format: 'cjs',
  entryFileNames: '[name].cjs',
  chunkFileNames: 'cli-[name]-[hash].cjs',
  comments: false,
  // An import() would start Node's loader of ES modules. In the executable it would fail.
  dynamicImportInCjs: false,
  // V8 keeps each source in the heap, at two bytes a character if one character is not Latin-1.
  minify: { compress: false, mangle: false, codegen: { removeWhitespace: false, asciiOnly: true } },
  codeSplitting: { groups: [{ name: 'common', test: isCommon }] },
  plugins: [{ name: 'plain-exports', renderChunk: withPlainExports }],
};

const EXPORT_GETTER =
  /^Object\.defineProperty\(exports, ['"]([\w$]+)['"], \{\s*enumerable: true,\s*get: function ?\(\) \{\s*return ([\w$]+);\s*\}\s*\}\);/gm;
/** A declaration at the top level whose name keeps its value. Rolldown declares classes with `var`. */
const FIXED_NAME = /^(?:const |(?:async )?function\*? |var (?=[\w$]+ = class\b))([\w$]+)/gm;

/**
 * Exports the constants, functions and classes of a chunk as plain properties. Rolldown writes
 * getters, which V8 looks up and calls at every use from another chunk, and never inlines.
 *
 * @param {string} code
 */
function withPlainExports(code) {
  const fixed = new Set(Array.from(code.matchAll(FIXED_NAME), ([, name]) => name));
  return code.replace(EXPORT_GETTER, (getter, exported, name) =>
    fixed.has(name) ? `exports.${exported} = ${name};` : getter,
  );
}

/** Nearly every command needs these modules, so they and their imports share one file. */
const COMMON = [
  /cli[\\/](program|http-transport|attempt|sorted-entries|client-flags)\.ts$/,
  /[\\/](config-host|clock|system-rng)\.ts$/,
  /command-line[\\/](process|flag-spec|format-table)\.ts$/,
];

/** @param {string} path */
function isCommon(path) {
  return COMMON.some((pattern) => pattern.test(path));
}
