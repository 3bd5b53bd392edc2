import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { readText, rootDirectory } from '../support/checkout.js';

/** A folder with these files, whose `bin` comes first in the path. */
function folderWith(files: Record<string, string>) {
  const cwd = mkdtempSync(join(tmpdir(), 'konsul & co '));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(cwd, path)), { recursive: true });
    writeFileSync(join(cwd, path), text, { mode: 0o755 });
  }
  const env = { PATH: `${cwd}/bin:${process.env['PATH']}`, comspec: '/bin/sh' };
  const run = (setUp: string, ...words: string[]) =>
    spawnSync(process.execPath, ['--import', `data:text/javascript,${setUp}`, ...words], {
      cwd,
      env,
      encoding: 'utf8',
    });
  return { cwd, run };
}

function prepare(version: string, binding: string) {
  const { cwd, run } = folderWith({
    'package-lock.json': '',
    'node_modules/.package-lock.json': '',
    'node_modules/vitest/package.json': '',
    [`node_modules/@rolldown/${binding}/package.json`]: '',
    'tools/build-programs.mjs': '',
    'bin/npm': '#!/bin/sh\ntouch installed',
  });
  for (const name of ['prepare', 'prepare-tests', 'check-node'])
    cpSync(`${rootDirectory}tools/${name}.mjs`, join(cwd, `tools/${name}.mjs`));
  const setUp = `Object.defineProperty(process.versions, 'node', { value: '${version}' })`;
  const { status, stderr } = run(setUp, 'tools/prepare-tests.mjs');
  return { status, stderr, hasInstalled: existsSync(join(cwd, 'installed')) };
}

test.each(['20.20.2', '24.24.0', '25.9.0'])('Node %s is refused before it installs', (version) => {
  const stderr = expect.stringContaining(`needs Node 26 or newer, but this is Node ${version}.`);
  expect(prepare(version, 'other')).toEqual({ status: 1, stderr, hasInstalled: false });
});

test('the installed command refuses an older Node, too', () => {
  const setUp = "Object.defineProperty(process.versions, 'node', { value: '24.24.0' })";
  const program = `${rootDirectory}packages/agent/bin/konsul.cjs`;
  expect(folderWith({}).run(setUp, program, 'version')).toMatchObject({
    status: 1,
    stdout: '',
    stderr: 'Konsul needs Node 26 or newer, but this is Node 24.24.0.\n',
  });
});

test('the checked major version is the one that the package declares', () => {
  expect(JSON.parse(readText('package.json')).engines.node).toBe('>=26.9');
});

test("an installation is repeated only if it lacks the bundler's native part", () => {
  const binding = `binding-${process.platform}-${process.arch}`;
  expect(prepare('26.0.0', binding)).toMatchObject({ status: 0, hasInstalled: false });
  expect(prepare('27.0.0', 'other')).toMatchObject({ status: 0, hasInstalled: true });
});

test('install-into gives npm a path with blanks whole, also through the shell of Windows', () => {
  const { cwd, run } = folderWith({
    'bin/npx': '#!/bin/sh',
    'bin/npm':
      '#!/bin/sh\n[ "$1" != pack ] || (cd "$npm_config_pack_destination" && touch packed); echo []',
  });
  const setUp = "Object.defineProperty(process, 'platform', { value: 'win32' })";
  const { stderr } = run(setUp, `${rootDirectory}tools/install-into.mjs`, 'my service', 'runtime');
  expect(stderr).toBe('');
  expect(existsSync(join(cwd, 'my service/konsul-packages/packed'))).toBe(true);
});
