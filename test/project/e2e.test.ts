import { spawnSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { expect, test } from 'vitest';
import { readText, rootDirectory } from '../support/checkout.js';

function runE2e(...words: string[]): { status: number | null; stdout: string; stderr: string } {
  const script = `${rootDirectory}test/suite/e2e.mjs`;
  return spawnSync(process.execPath, [script, ...words], { encoding: 'utf8' });
}

const programs = readdirSync(`${rootDirectory}test/e2e`).flatMap(
  (file) => /^(.+)\.mjs$/.exec(file)?.[1] ?? [],
);
const withOtherPrograms = [
  'backup-store',
  'balancer-outages',
  'cluster',
  'envoy',
  'frameworks',
  'generated-clients',
  'move-federation',
  'move-from-consul',
  'move-link',
  'publish',
  'resolver-outages',
  'runtimes',
  'simulated-apps',
];
const names = [
  'slow',
  'simulations',
  'processes',
  'federations',
  ...withOtherPrograms,
  ...programs,
].sort();

test('without a name, every end-to-end test is listed with its duration', () => {
  const { status, stdout } = runE2e();
  const listed = [...stdout.matchAll(/^ {2}(\S+) +\d+ min {2}\S/gm)].map(([, name]) => name);
  expect(listed.sort()).toEqual(names);
  expect(status).toBe(0);
});

test('an unknown name fails, and leads to the list', () => {
  const { status, stderr } = runE2e('upgrade-test');
  expect(stderr).toContain('There is no end-to-end test "upgrade-test".');
  expect(stderr).toContain('\n  upgrade ');
  expect(status).toBe(1);
});

test('CI or the nightly job runs every end-to-end test', () => {
  const jobs = readText('.ci/run') + readText('test/suite/long/list.mjs');
  const run = jobs.match(/(?<=e2e -- |run_script test\/e2e\/|--config test\/suite\/)[\w-]+/g);
  expect([...new Set(run)].sort()).toEqual(names);
});
