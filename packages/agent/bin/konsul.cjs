#!/usr/bin/env node
// This file is CommonJS, so that a command does not wait for Node's loader of ES modules.

// npm only warns of an older Node, on which the program would fail with an obscure error.
if (Number.parseInt(process.versions.node, 10) < 26) {
  process.stderr.write(
    `Konsul needs Node 26 or newer, but this is Node ${process.versions.node}.\n`,
  );
  process.exit(1);
}

// Cache the compiled code, so that later starts are faster. Do not use Node's default folder below
// /tmp: another user could put code there.
const { XDG_CACHE_HOME, HOME } = process.env;
const cache = XDG_CACHE_HOME || (HOME && `${HOME}/.cache`);
if (cache) require('node:module').enableCompileCache(`${cache}/konsul`);

require('../dist/cli.cjs').runProcess(process.argv.slice(2));
