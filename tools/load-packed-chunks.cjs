// The build copies this file to packages/agent/dist/cli.cjs. It loads the chunks of the program from
// the file `cli.chunks` beside it, each when it is first required.
//
// That file stays open. So a running agent can still read the code of its own release after an upgrade
// has replaced the folder, and needs no memory for code that it has not used.
const { openSync, readSync } = require('node:fs');
const Module = require('node:module');
const { join } = require('node:path');

const file = openSync(join(__dirname, 'cli.chunks'));

/** All reads share it. A buffer for each would leave the C library with more free memory. */
let bytes = Buffer.allocUnsafeSlow(256 * 1024);

function readText(position, length) {
  if (length > bytes.length) bytes = Buffer.allocUnsafeSlow(length);
  if (readSync(file, bytes, 0, length, position) < length) {
    throw new Error(`cli.chunks in ${__dirname} is incomplete; install Konsul again`);
  }
  return bytes.toString('latin1', 0, length);
}

// The file holds the length of its index in eight digits, the index, and the chunks.
const INDEX_AT = 8;
const indexLength = Number(readText(0, INDEX_AT));
/** @type {Record<string, [offset: number, length: number]>} */
const index = JSON.parse(readText(INDEX_AT, indexLength));
const chunks = new Map();

function requireChunk(id) {
  if (!id.startsWith('./')) return require(id);
  const name = id.slice(2);
  if (chunks.has(name)) return chunks.get(name).exports;
  const [offset, length] = index[name];
  const path = join(__dirname, name);
  const chunk = Object.assign(new Module(path), { filename: path, require: requireChunk });
  // Unlike `node:vm`, this uses Node's cache of compiled code.
  chunk._compile(readText(INDEX_AT + indexLength + offset, length), path);
  chunks.set(name, chunk);
  return chunk.exports;
}

module.exports = requireChunk('./cli-main.cjs');
