import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { rootDirectory } from '../support/checkout.js';

test('vitest related runs the tests that import a source', () => {
  const words = ['related', '--run', '--reporter=json', '--root=packages/runtime', 'src/driver.ts'];
  const { stdout } = spawnSync(
    process.execPath,
    ['node_modules/vitest/vitest.mjs', ...words, '--exclude=**/!(driver).test.ts'],
    { cwd: rootDirectory, encoding: 'utf8' },
  );
  expect(JSON.parse(stdout).testResults).toMatchObject([
    { name: expect.stringContaining('src/driver.test.ts'), status: 'passed' },
  ]);
});
