// The script that the executable's Node runs first. Everything else is in its assets.
const { getRawAsset } = require('node:sea');
const { createChunkRequire } = require('./load-chunks.cjs');

createChunkRequire((name) => Buffer.from(getRawAsset(name)))('./entry.cjs');
