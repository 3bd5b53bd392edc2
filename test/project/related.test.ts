import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { rootDirectory } from '../support/checkout.js';

test('vitest related runs the tests that import a source', () => {
  const words = ['related', '--run', '--reporter=json', '--root=packages/runtime', 'src/driver.ts'];
  const folder = mkdtempSync(join(tmpdir(), 'konsul-related-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const report = join(folder, 'report.json');
  words.push(`--outputFile=${report}`);
  spawnSync(
    process.execPath,
    ['node_modules/vitest/vitest.mjs', ...words, '--exclude=**/!(driver).test.ts'],
    { cwd: rootDirectory, encoding: 'utf8' },
  );
  expect(JSON.parse(readFileSync(report, 'utf8')).testResults).toMatchObject([
    { name: expect.stringContaining('src/driver.test.ts'), status: 'passed' },
  ]);
});
