import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { buildSync } from 'esbuild';
import { expect, it } from 'vitest';
import { writeProgram } from '../programs/program-files.js';

const SCRIPT = fileURLToPath(new URL('files/closed-worlds.mjs', import.meta.url));

it('the guards of the real disk last as long as a node’s callback can run, and fit a later Node', () => {
  const path = writeProgram({ real: 'real' });
  const outfile = `${path}.mjs`;
  const entryPoints = [SCRIPT];
  buildSync({ entryPoints, outfile, bundle: true, platform: 'node', format: 'esm' });
  const values = ['--expose-gc', '--no-warnings', `--localstorage-file=${path}.db`, outfile, path];
  expect(JSON.parse(execFileSync(process.execPath, values, { encoding: 'utf8' }))).toEqual({
    storage: 'localStorage is not simulated',
    knownCall: 'no error',
    laterClass: expect.stringContaining('the native file function LaterJob'),
    laterFunction: expect.stringContaining('the native file function later'),
    isRestoredBeforeCallback: false,
    lateWrite: 'node a has ended, and cannot change files',
    lateSnapshot: 'v8.writeHeapSnapshot is not simulated',
    isRestoredAfterCallback: true,
  });
  expect(readFileSync(path, 'utf8')).toBe('real');
});
