import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { findNode, PINNED_NODE as pinned } from '../../tools/executable/find-node.mjs';

const root = fileURLToPath(new URL('../../', import.meta.url));
const read = (path: string) => readFileSync(join(root, path), 'utf8');
const folder = mkdtempSync(join(tmpdir(), 'konsul-find-node-'));
afterAll(() => rmSync(folder, { recursive: true }));

const minor = Number(pinned.split('.')[1]);
const STRICT = { refusesOlder: true };

function nodeOf(version: string): string {
  const path = join(folder, version);
  writeFileSync(path, `#!/bin/sh\necho v${version}\n`, { mode: 0o755 });
  return path;
}

test.each([pinned, `26.${minor}.100`, '26.100.0'])('Node %s may be embedded', (version) => {
  const node = nodeOf(version);
  expect(findNode(node, STRICT)).toBe(node);
});

test.each(['26.9.0', '26.12.0', `26.${minor - 1}.99`, `${pinned}-rc.1`])(
  'Node %s is embedded only on request',
  (version) => {
    const node = nodeOf(version);
    expect(() => findNode(node, STRICT)).toThrow(`security fixes of v${pinned}`);
    expect(findNode(node)).toBe(node);
  },
);

test('another major version is never embedded', () => {
  expect(() => findNode(nodeOf('27.0.0'))).toThrow('must name Node 26');
});

test('the Node that runs the build is judged, too', () => {
  const { version, arch } = Object.getOwnPropertyDescriptors(process);
  onTestFinished(() => void Object.defineProperties(process, { version, arch }));
  Object.defineProperties(process, { version: { value: 'v26.9.0' }, arch: { value: 'arm64' } });
  expect(() => findNode(undefined, STRICT)).toThrow('--allow-older-node');
  expect(findNode(undefined)).toBe(process.execPath);
});

test('the build refuses an older Node by default', () => {
  const words = ['tools/executable/build.mjs', '--node', nodeOf('26.12.0'), '--out', folder];
  expect(spawnSync(process.execPath, words, { cwd: root, encoding: 'utf8' })).toMatchObject({
    status: 1,
    stderr: expect.stringMatching(/not built.*v26\.12\.0.*--allow-older-node/),
  });
});

test('Renovate finds the pin', () => {
  const path = 'tools/executable/find-node.mjs';
  const { customManagers } = JSON.parse(read('.github/renovate.json'));
  const watched = (customManagers as { managerFilePatterns: string[]; matchStrings: string[] }[])
    .filter(({ managerFilePatterns }) => managerFilePatterns.includes(path))
    .flatMap(({ matchStrings }) => matchStrings)
    .flatMap((pattern) => [...read(path).matchAll(new RegExp(pattern, 'g'))])
    .map(({ groups }) => groups?.['currentValue']);
  expect(watched).toEqual([pinned]);
});
