import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';

function konsul(entry: string, words: readonly string[], flags: readonly string[] = []): object {
  const path = fileURLToPath(new URL(`../../bin/${entry}`, import.meta.url));
  return spawnSync(process.execPath, [...flags, path, ...words], { encoding: 'utf8', env: {} });
}

test.each(['konsul.cjs', 'konsul.mjs'])('%s passes on output and exit code', (entry) => {
  const version = { status: 0, stdout: expect.stringMatching(/^Konsul v\d/), stderr: '' };
  expect(konsul(entry, ['version'])).toMatchObject(version);
  expect(konsul(entry, ['kv', 'get'])).toMatchObject({ status: 1, stdout: '' });
});

test('a command that can never finish does not end with success', () => {
  const silentInput =
    'process.stdin[Symbol.asyncIterator]=async function*(){await new Promise(()=>{})}';
  const flags = [`--import=data:text/javascript,${silentInput}`];
  expect(konsul('konsul.cjs', ['kv', 'put', 'key', '-'], flags)).toMatchObject({ status: 13 });
});
