#!/usr/bin/env node
import module from 'node:module';

// On Node 22 and later, cache the compiled code, so that later starts are faster. Do not use Node's
// default folder below /tmp: another user could put code there.
const { XDG_CACHE_HOME, HOME } = process.env;
const cache = XDG_CACHE_HOME || (HOME && `${HOME}/.cache`);
if (cache) module.enableCompileCache?.(`${cache}/konsul`);

const { main } = module.createRequire(import.meta.url)('../dist/cli.cjs');
process.exitCode = await main(process.argv.slice(2));
