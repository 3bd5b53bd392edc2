import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';

export const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
const VITEST = join(ROOT, 'node_modules/vitest/vitest.mjs');
const CONFIG = 'test/mistakes/mutate/run.config.ts';

/** The files of `npm test`. */
export function listTests() {
  const words = [VITEST, 'list', '--config=test/suite/test.config.ts', '--filesOnly', '--json'];
  const output = execFileSync(process.execPath, words, { cwd: ROOT, encoding: 'utf8' });
  return JSON.parse(output).map(({ file }) => relative(ROOT, file).replaceAll('\\', '/'));
}

/**
 * Runs test files with other contents for some sources, which it gets by their paths.
 * Returns the lines of the reporter in `run.config.ts`.
 */
export async function runTests(tests, sources, { limitMs, testTimeout, bail }) {
  // By this name, `useTemporaryFolder` takes it for the run's thousands of compiled files.
  const folder = mkdtempSync(join(tmpdir(), 'konsul-run-'));
  chmodSync(folder, 0o711);
  const [planted, run, report] = ['sources', 'run', 'report'].map((name) => join(folder, name));
  const contents = [...sources].map(([path, text]) => [join(ROOT, path), text]);
  writeFileSync(planted, JSON.stringify(Object.fromEntries(contents)));
  writeFileSync(run, JSON.stringify({ tests, report, testTimeout, bail }));
  writeFileSync(report, '');
  // A worker in an endless loop outlives Vitest, so the run gets a process group of its own.
  const child = spawn(process.execPath, [VITEST, 'run', `--config=${CONFIG}`], {
    cwd: ROOT,
    env: {
      ...process.env,
      TMPDIR: folder,
      TEMP: folder,
      PLANTED_SOURCES: planted,
      MUTATION_RUN: run,
    },
    stdio: ['ignore', 'ignore', 'pipe'],
    detached: true,
  });
  let [stderr, isTimedOut] = ['', false];
  child.stderr.on('data', (chunk) => {
    stderr = (stderr + chunk).slice(-2000);
  });
  const kill = () => killGroup(child);
  const timer = setTimeout(() => {
    isTimedOut = true;
    kill();
  }, limitMs);
  process.prependListener('exit', kill);
  const [exitCode] = await once(child, 'exit');
  clearTimeout(timer);
  process.off('exit', kill);
  kill();
  const lines = readFileSync(report, 'utf8').split('\n').slice(0, -1);
  await rm(folder, { recursive: true, force: true, maxRetries: 3 });
  return { results: lines.map((line) => JSON.parse(line)), isTimedOut, exitCode, stderr };
}

function killGroup(child) {
  try {
    process.kill(-child.pid, 'SIGKILL');
  } catch {
    // The group has ended, or this is Windows, which has none.
    child.kill('SIGKILL');
  }
}
