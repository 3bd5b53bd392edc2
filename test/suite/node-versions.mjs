// Runs the simulator's tests of Node's functions on several major versions of Node.
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { fetchNode } from '../../tools/executable/find-node.mjs';

const MAJORS = /** @type {const} */ ([20, 22, 24, 26]);
const VITEST = [
  'node_modules/vitest/vitest.mjs',
  'run',
  '--config',
  'test/suite/node-versions.config.ts',
];
const cwd = fileURLToPath(new URL('../..', import.meta.url));

if (process.platform !== 'linux' || process.arch !== 'x64') {
  console.log('SKIPPED: other versions of Node are fetched only for Linux on x64');
  process.exit();
}
for (const major of MAJORS) {
  const report = process.env['TEST_REPORT']?.replace(/\.json$/, `-${major}.json`);
  const env = { ...process.env, TEST_REPORT: report };
  const { status } = spawnSync(fetchNode(major), VITEST, { cwd, env, stdio: 'inherit' });
  if (status !== 0) process.exitCode = 1;
}
