#!/usr/bin/env node
// This file is CommonJS, so that a command does not wait for Node's loader of ES modules.
const program = `${__dirname}/../lib/packages/agent/bin/konsul.cjs`;

if (require('node:fs').existsSync(program)) require(program);
// The ES module reports why the program is missing.
else void import('./konsul.mjs');
