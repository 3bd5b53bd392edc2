import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { rootDirectory } from '../support/checkout.js';

/** Stands in for every program of a stage. It reports one test, and fails if its words match. */
const STAND_IN = `#!/bin/sh
case "$1" in *print-totals*) exec "$REAL_NODE" "$@" ;; *prepare*) exit ;; esac
case "$*" in *steps.ts*) echo "$PASSED" >"$CI_STEPS/passed"; exit ;; *hosts.mjs) echo 'SKIPPED: no ip' ;; esac
echo '{"testResults":[],"numPassedTests":1,"numFailedTests":0,"numPendingTests":0,"numTodoTests":0}' >"$TEST_REPORT"
case "$*" in *"$FAILING"*) echo "$FAILING broke" >&2; exit 3 ;; esac
`;

function runCi(stages: string[], failing = 'nothing', passed = '') {
  const cwd = mkdtempSync(join(tmpdir(), 'konsul ci '));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  for (const path of ['.ci/run', '.ci/step.sh', 'test/suite/print-totals.mjs'])
    cpSync(rootDirectory + path, join(cwd, path));
  mkdirSync(join(cwd, 'bin'));
  for (const name of ['node', 'npm', 'npx', 'bash', 'apt-get'])
    writeFileSync(join(cwd, 'bin', name), STAND_IN, { mode: 0o755 });
  const env = {
    PATH: `${cwd}/bin:${process.env['PATH']}`,
    REAL_NODE: process.execPath,
    FAILING: failing,
    ...(passed && { SKIP_PASSED: '1', PASSED: passed }),
  };
  const { status, stdout, stderr } = spawnSync('/bin/bash', ['.ci/run', ...stages], {
    cwd,
    env,
    encoding: 'utf8',
  });
  const ran = [...stdout.matchAll(/^(\w+) +\d+ s {2}(\w+)$/gm)].map(
    ([, name, end]) => `${name} ${end}`,
  );
  return { status, ran, stdout, stderr, lastLine: stdout.split('\n').at(-2) };
}

test('named stages run alone, the quick ones first, and the totals come last', () => {
  expect(runCi(['slow', 'test'])).toMatchObject({
    status: 0,
    ran: ['test ok', 'slow ok'],
    lastLine: '2 passed, 0 failed, 0 skipped',
  });
});

test.each([
  ['check-coverage', 'coverage'],
  ['run-conda', 'networks'],
  ['production', 'networks'],
  ['slow.config', 'slow'],
  ['site/build', 'docs'],
  ['test/published', 'published'],
  ['run-debian', 'federations'],
  ['federations.config', 'federations'],
  ['simulations.config', 'simulations'],
])('a failure of %s fails the run, and all stages still run', (failing, stage) => {
  const { status, ran } = runCi([], failing);
  expect(ran).toHaveLength(11);
  expect(ran.filter((line) => line.endsWith('FAILED'))).toEqual([`${stage} FAILED`]);
  expect(status).toBe(1);
});

test('the tests run with coverage once, and only if that stage is wanted', () => {
  expect(runCi(['test'], '--coverage').ran).toEqual(['test ok']);
  expect(runCi(['test', 'coverage'], '--coverage').ran).toEqual(['test FAILED']);
  expect(runCi(['coverage'], '--coverage').ran).toEqual(['coverage FAILED']);
});

test('after a failed quick stage, only the other quick ones run', () => {
  expect(runCi([], 'lint')).toMatchObject({
    status: 1,
    ran: ['lint FAILED', 'types ok', 'test ok'],
  });
});

test('the totals name each failed test, and a file that has failed outside its tests', () => {
  const folder = mkdtempSync(join(tmpdir(), 'konsul ci '));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const good = { status: 'passed', fullName: 'adds', failureMessages: [] };
  const bad = { status: 'failed', fullName: 'joins', failureMessages: ['no route\nat a.ts:7'] };
  const testResults = [
    { name: `${rootDirectory}a.ts`, status: 'failed', message: '', assertionResults: [good, bad] },
    { name: `${rootDirectory}b.ts`, status: 'failed', message: 'no port', assertionResults: [] },
    { name: `${rootDirectory}c.ts`, status: 'passed', message: '', assertionResults: [good] },
  ];
  const counts = { numPassedTests: 2, numFailedTests: 1, numPendingTests: 0, numTodoTests: 0 };
  const report = join(folder, 'report.json');
  writeFileSync(report, JSON.stringify({ testResults, ...counts }));
  const { stdout } = spawnSync(process.execPath, ['test/suite/print-totals.mjs', report], {
    cwd: rootDirectory,
    encoding: 'utf8',
  });
  expect(stdout.trimEnd().split('\n')).toEqual([
    'FAILED: a.ts > joins',
    '  no route',
    '  at a.ts:7',
    'FAILED: b.ts',
    '  no port',
    '2 passed, 1 failed, 0 skipped',
  ]);
});

test('the totals repeat the error of a failed script', () => {
  expect(runCi(['networks'], 'run-conda').stdout).toContain('FAILED\n  | run-conda broke\n');
});

test('the totals give the time and the outcome of each script, and one that has passed does not run', () => {
  const { stdout } = runCi(['docs', 'networks'], 'cures', 'test/e2e/guides.mjs');
  const steps = [...stdout.matchAll(/^ {2}(\S+) +\d+ s +\d+ s of CPU {2}(\w+)$/gm)];
  expect(steps.map(([, name, outcome]) => `${name} ${outcome}`)).toEqual([
    'test/e2e/production.mjs ok',
    'test/e2e/cures.mjs FAILED',
    'test/e2e/hosts.mjs incomplete',
    'test/e2e/full-disk.mjs ok',
    'test/e2e/guides.mjs remembered',
    'test/interop/cluster.mjs ok',
    'docs ok',
  ]);
  expect(stdout).toContain('Skipped 1 steps and 0 test files');
});

test('the tests run without coverage if its floors were met with the same inputs', () => {
  expect(runCi(['test', 'coverage'], 'coverage', 'coverage').ran).toEqual([
    'test ok',
    'coverage ok',
  ]);
});

test('an unknown stage runs nothing, and leads to the list', () => {
  const stderr = expect.stringContaining('no stage "tests". The stages are: lint');
  expect(runCi(['lint', 'tests'])).toMatchObject({ status: 2, ran: [], stderr });
});
