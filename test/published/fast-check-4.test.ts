// The checkout has fast-check 5, and users' programs may have version 4. The
// arbitraries take the module as an argument, so it can lie in any folder.
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { faultScripts } from '@konsul/agent/testing';
import { deploymentPlans, faultPlans } from '@konsul/simulation';
import type * as FastCheck from 'fast-check';
import { afterAll, beforeAll, expect, test } from 'vitest';

const folder = mkdtempSync(join(tmpdir(), 'konsul-fast-check-4-'));
let fc: typeof FastCheck;

beforeAll(() => {
  const quiet = ['--prefer-offline', '--no-audit', '--no-fund'];
  execFileSync('npm', ['install', ...quiet, '--prefix', folder, 'fast-check@4'], { stdio: 'pipe' });
  fc = createRequire(join(folder, 'program.js'))('fast-check');
  expect(fc.__version).toMatch(/^4\./);
});

afterAll(() => rmSync(folder, { recursive: true, force: true }));

const options = { nodes: ['a', 'b'], durationMs: 60_000 };

test.each<[string, () => FastCheck.Arbitrary<unknown>]>([
  ['faultPlans', () => faultPlans(fc, options)],
  ['deploymentPlans', () => deploymentPlans(fc, options)],
  ['faultScripts', () => faultScripts(fc)],
])('fast-check 4 shrinks and prints the values of %s', async (_, arbitrary) => {
  const hasNoFault = fc.asyncProperty(
    arbitrary(),
    async (faults) => !fc.stringify(faults).includes('\nat '),
  );
  await expect(async () => await fc.assert(hasNoFault, { seed: 1 })).rejects.toThrow(
    /Counterexample: \[`\n(seed .*\nshape .*\n)?at \d+ms .*\n`\]\nShrunk [1-9]/,
  );
});
