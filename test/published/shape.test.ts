import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { checkPackage, createPackageFromTarballData } from '@arethetypeswrong/core';
import { publint } from 'publint';
import { afterAll, assert, beforeAll, expect, test } from 'vitest';
import { packPackages } from '../../tools/release/pack.mjs';
import { publishedPackageNames, readManifest, rootDirectory } from '../support/checkout.js';

const names = publishedPackageNames();
const scratch = mkdtempSync(join(tmpdir(), 'konsul-published-'));
const tarballs = new Map<string, string>();

function run(command: string, args: readonly string[], cwd: string): string {
  return execFileSync(command, args, { cwd, encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'] });
}

function install(...packages: string[]): void {
  const flags = ['--prefer-offline', '--no-audit', '--no-fund', '--ignore-scripts'];
  run('npm', ['install', ...flags, ...packages], scratch);
}

function readTarball(name: string): Uint8Array<ArrayBuffer> {
  return new Uint8Array(readFileSync(tarballs.get(name) ?? ''));
}

/** Every import specifier that a package offers, except package.json. */
function specifiers(name: string): string[] {
  return Object.keys(readManifest(`packages/${name}`).exports ?? {})
    .filter((entry) => entry !== './package.json')
    .map((entry) => `@konsul/${name}${entry.slice(1)}`);
}

beforeAll(() => {
  const repository = { url: 'https://git.example.org/someone/konsul', commit: '0123abc' };
  for (const { name, tarball } of packPackages(repository, scratch)) {
    tarballs.set(name.slice('@konsul/'.length), tarball);
  }
  const dependencies = Object.fromEntries(
    names.map((name) => [`@konsul/${name}`, `file:${tarballs.get(name)}`]),
  );
  writeFileSync(join(scratch, 'package.json'), JSON.stringify({ private: true, dependencies }));
  install();
});

afterAll(() => {
  rmSync(scratch, { recursive: true, force: true });
});

test.each(names)('%s passes publint', async (name) => {
  const { messages } = await publint({ pack: { tarball: readTarball(name).buffer }, strict: true });
  expect(messages).toEqual([]);
});

test.each(names)('the types of %s resolve in every module mode', async (name) => {
  const result = await checkPackage(createPackageFromTarballData(readTarball(name)));
  assert(result.types, 'the package has no types');
  // The resolution of Node 10 does not read `exports`.
  const problems = result.problems.filter(
    (problem) => !('resolutionKind' in problem && problem.resolutionKind === 'node10'),
  );
  expect(problems).toEqual([]);
});

test('every entry point loads by import and by require, and only one needs its optional peer', () => {
  const loaders = { 'load.mjs': 'await import', 'load.cjs': 'require' };
  const load = (file: string, entries: readonly string[]) =>
    run(process.execPath, [file, ...entries], scratch);
  const adapter = '@konsul/cluster/socket.io';
  const others = names.flatMap(specifiers).filter((entry) => entry !== adapter);
  for (const [file, call] of Object.entries(loaders)) {
    writeFileSync(join(scratch, file), `for (const name of process.argv.slice(2)) ${call}(name);`);
    load(file, others);
    expect(() => load(file, [adapter])).toThrow(/Cannot find \w+ 'socket.io-adapter'/);
  }
  install(`socket.io-adapter@${readManifest('examples').dependencies?.['socket.io-adapter']}`);
  for (const file of Object.keys(loaders)) load(file, [adapter]);
});

test('the tarball of the cluster installs its command', () => {
  expect(run('npx', ['--no-install', 'konsul-cluster', 'help'], scratch)).toContain('backup');
});

test('every tarball carries its licence, its README and no sources of tests', () => {
  for (const name of names) {
    const listing = run('tar', ['-tzf', tarballs.get(name) ?? ''], scratch);
    expect(listing).toContain('package/README.md');
    expect(listing).not.toMatch(/\.test\.|vitest|\/src\//);
    const manifest = JSON.parse(
      readFileSync(`${rootDirectory}packages/${name}/package.json`, 'utf8'),
    ) as { license?: string };
    expect(manifest.license).toBe('Apache-2.0');
  }
});

const COMPARE_BUILDS = `import assert from 'node:assert/strict';
import { createRequire } from 'node:module';
import { pathToFileURL } from 'node:url';
const require = createRequire(import.meta.url);
const twins = new Map();
for (const entry of process.argv.slice(2)) {
  const imported = await import(pathToFileURL(require.resolve(entry)));
  for (const [name, value] of Object.entries(await import(entry))) {
    assert.ok(name in imported, entry + ' lacks ' + name);
    if (typeof value !== 'function') continue;
    assert.ok((twins.get(value) ?? imported[name]) === imported[name], entry + ' copies ' + name);
    twins.set(value, imported[name]);
  }
}
console.log(twins.size);`;

test('the CommonJS builds have all names for importers, and share classes between entry points', () => {
  writeFileSync(join(scratch, 'compare.mjs'), COMPARE_BUILDS);
  const entries = names.flatMap(specifiers).filter((entry) => !entry.endsWith('/socket.io'));
  expect(Number(run(process.execPath, ['compare.mjs', ...entries], scratch))).toBeGreaterThan(100);
});

test.each(names)('the CommonJS build of %s makes no closures of ?. and ??', (name) => {
  const folder = join(scratch, 'node_modules', '@konsul', name, 'dist');
  const files = readdirSync(folder).filter((file) => file.endsWith('.cjs'));
  const hasClosures = (file: string): boolean =>
    /_(async)?(optionalChain|nullishCoalesce)/i.test(readFileSync(join(folder, file), 'utf8'));
  expect(files).not.toEqual([]);
  expect(files.filter(hasClosures)).toEqual([]);
});
