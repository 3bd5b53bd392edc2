// A setup file of Vitest. A store warns if it may not fit into its container, and a worker's memory
// depends on the files that it has run before. Processes that a test starts see the real limit.
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';

const { readFileSync } = fs;

function readWithoutCgroups(...args: Parameters<typeof readFileSync>): string | Buffer {
  return args[0] === '/proc/self/cgroup' ? '' : readFileSync(...args);
}

process.constrainedMemory = (): number => 0;
// A worker runs this file again for each test file.
if (readFileSync.name !== readWithoutCgroups.name) {
  fs.readFileSync = readWithoutCgroups as typeof readFileSync;
  syncBuiltinESMExports();
}
