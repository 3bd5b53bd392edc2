import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { nodeConfigHost } from './config-host.js';
import { loadConfig } from './load-config.js';
import { namesServer } from './names-server.js';

function folderWith(files: Record<string, string>): string {
  const folder = mkdtempSync(join(tmpdir(), 'konsul-names-server-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  return folder;
}

test.each<[isServer: boolean, files: Record<string, string>, hcl?: string, flag?: string]>([
  [false, { 'a.hcl': '# server = true' }],
  [true, { 'a.json': '{"Server": "true"}', 'b.hcl': 'server = ""' }],
  [true, { 'a.hcl': 'server { datacenter = "dc2" }' }],
  [false, { 'a.hcl': 'server = true', 'b.json': '{"server": false}' }],
  [true, { 'a.hcl': 'server = false' }, 'server = true'],
  [true, {}, 'server = false', 'true'],
  [false, { 'a.hcl': 'server = true' }, '', 'false'],
])('it gives %s for %j, as the whole configuration does', async (isServer, files, hcl, flag) => {
  const sources = {
    paths: [folderWith(files)],
    hcl: ['data_dir = "data" bind_addr = "127.0.0.1"', ...(hcl ? [hcl] : [])],
    flags: new Map(flag === undefined ? [] : [['server', [flag]]]),
  };
  const config = await loadConfig(sources, { preparesDataDirectory: false });
  expect([await namesServer(sources, nodeConfigHost), config.isServer]).toEqual([
    isServer,
    isServer,
  ]);
});

test('a wrong file is left to the whole configuration, which reports it', async () => {
  const paths = [folderWith({ 'a.hcl': 'server = true {' })];
  expect(await namesServer({ paths }, nodeConfigHost)).toBe(false);
});

test('a named pipe is not read, since it would be empty afterwards', async () => {
  const path = join(folderWith({}), 'a.hcl');
  execFileSync('mkfifo', [path]);
  const host = { ...nodeConfigHost, readText: () => 'server = true' };
  expect(await namesServer({ paths: [path] }, host)).toBe(false);
});
