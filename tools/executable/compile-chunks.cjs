// Writes the compiled code of each chunk in a folder beside it. The Node that becomes part of the
// executable runs this, because compiled code fits only one version of V8:
//   node compile-chunks.cjs FOLDER
const { readdirSync, readFileSync, writeFileSync } = require('node:fs');
const { join } = require('node:path');
const { codeNameOf, compileChunk } = require('./load-chunks.cjs');

const folder = process.argv[2];
for (const name of readdirSync(folder)) {
  const source = readFileSync(join(folder, name));
  const { cachedData } = compileChunk(name, source, { produceCachedData: true });
  writeFileSync(join(folder, codeNameOf(name)), cachedData);
}
