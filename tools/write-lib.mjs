// Copies all packages into lib/, so that the root's package.json can export them: `@konsul/raft`
// becomes `konsul/raft`, and `@konsul/raft/testing` becomes `konsul/raft/testing`. The copies
// import each other by relative paths, since package managers other than npm do not look for
// packages inside a package.
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { builtPackages } from './package-entries.mjs';

const lib = fileURLToPath(new URL('../lib/', import.meta.url));
const packages = `${lib}packages/`;
/**
 * Matches an import of a Konsul package in built code. Package names elsewhere, such as in
 * messages, must not be rewritten.
 */
const IMPORT = /(\bfrom\s*|\bimport\s*\(?\s*|\brequire\(\s*)(["'])(@konsul\/[\w/-]+)\2/g;

const manifests = new Map(
  builtPackages().map((directory) => [
    directory,
    JSON.parse(readFileSync(`${directory}/package.json`, 'utf8')),
  ]),
);
/**
 * The built files by import specifier and by the extension of the importing file: `.d.ts`,
 * `.d.cts`, `.js` or `.cjs`.
 */
const files = new Map();
for (const { name, exports } of manifests.values()) {
  for (const [entry, conditions] of Object.entries(exports)) {
    if (entry === './package.json') continue;
    const path = (/** @type {string} */ target) => packages + folderOf(name) + target.slice(1);
    files.set(name + entry.slice(1), {
      '.js': path(conditions.import.default),
      '.cjs': path(conditions.require.default),
      '.d.ts': path(conditions.import.types),
      '.d.cts': path(conditions.require.types),
    });
  }
}

rmSync(lib, { recursive: true, force: true });
for (const [directory, { name }] of manifests) {
  const target = packages + folderOf(name);
  for (const part of readdirSync(directory).filter((part) => part === 'dist' || part === 'bin')) {
    cpSync(`${directory}/${part}`, `${target}/${part}`, { recursive: true });
  }
  for (const file of readdirSync(`${target}/dist`, { recursive: true, encoding: 'utf8' })) {
    const extension = extensionOf(file);
    if (extension === undefined) continue;
    const path = `${target}/dist/${file}`;
    const text = readFileSync(path, 'utf8');
    const own = text.replaceAll(IMPORT, (_, before, quote, specifier) => {
      return `${before}${quote}${pathTo(specifier, extension, path)}${quote}`;
    });
    if (own !== text) writeFileSync(path, own);
  }
}
for (const specifier of files.keys()) {
  const path = lib + specifier.slice('@konsul/'.length);
  mkdirSync(dirname(path), { recursive: true });
  for (const extension of ['.js', '.d.ts', '.d.cts']) {
    const target = pathTo(specifier, extension, path);
    writeFileSync(path + extension, `export * from '${target}';\n`);
  }
  const target = pathTo(specifier, '.cjs', path);
  writeFileSync(`${path}.cjs`, `module.exports = require('${target}');\n`);
}

function folderOf(name) {
  return name.slice('@konsul/'.length);
}

function extensionOf(file) {
  return ['.d.ts', '.d.cts', '.cjs', '.js'].find((extension) => file.endsWith(extension));
}

/** The relative path from one file to the entry point of a package. */
function pathTo(specifier, extension, from) {
  const found = files.get(specifier)?.[extension];
  if (found === undefined) throw new Error(`${from} imports ${specifier}, which nobody exports`);
  // An import of types names the JavaScript file that the declaration describes.
  const target = found.replace(/\.d\.(c?)ts$/, '.$1js');
  const path = relative(dirname(from), target).replaceAll('\\', '/');
  return path.startsWith('.') ? path : `./${path}`;
}
