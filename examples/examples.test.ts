import { spawnSync } from 'node:child_process';
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gunzipSync } from 'node:zlib';
import { transform } from 'esbuild';
import { afterAll, describe, expect, test } from 'vitest';
import { needsMoreAddresses } from '../test/support/more-addresses.js';
import { RELEASES } from '../test/support/release-recordings.js';
import { expectWarning } from '../test/support/warnings.js';

const folder = fileURLToPath(new URL('.', import.meta.url));
const root = fileURLToPath(new URL('..', import.meta.url));
const examples = readdirSync(folder).flatMap((file) => /^([\w-]+)\.ts$/.exec(file)?.[1] ?? []);

/** That example's store has no way to simulate a crash, so its contract skips those cases. */
function expectWarningsOf(path: string): void {
  if (path.includes('raft-own-store')) expectWarning(/^not checked: .*: the medium has no /);
}

// An example throws when its result is wrong.
test.each(examples)('%s runs', async (name) => {
  expectWarningsOf(name);
  // Vite can resolve this variable import because the path names a folder.
  await import(`../examples/${name}.ts`);
});

/** The code of a program, without comments and types. */
async function codeOf(path: string): Promise<string> {
  return (await transform(readFileSync(path, 'utf8'), { loader: 'ts', minify: true })).code;
}

// Programs that users wrote for the last release must keep working without a change.
describe('the examples of the last release', () => {
  const place = mkdtempSync(join(tmpdir(), 'konsul-earlier-examples-'));
  const recording = readFileSync(join(folder, 'fixtures', `${RELEASES.at(-1)}/programs.json.gz`));
  const programs: string[] = [];
  mkdirSync(join(place, 'programs'));
  for (const [name, text] of Object.entries(JSON.parse(String(gunzipSync(recording))))) {
    const path = join(place, 'programs', name);
    writeFileSync(path, String(text));
    programs.push(path);
  }
  symlinkSync(join(root, 'node_modules'), join(place, 'node_modules'), 'junction');
  writeFileSync(join(place, 'package.json'), '{ "type": "module" }');
  afterAll(() => rmSync(place, { recursive: true, force: true }));

  test('have the right types', () => {
    const settings = {
      extends: join(root, 'tsconfig.programs.json'),
      include: ['programs/*'],
      exclude: [],
    };
    writeFileSync(join(place, 'tsconfig.json'), JSON.stringify(settings));
    const compiler = join(root, 'node_modules/typescript-native/bin/tsc');
    const { stdout, status } = spawnSync(process.execPath, [compiler, '-p', place], {
      encoding: 'utf8',
    });
    expect(stdout).toBe('');
    expect(status).toBe(0);
  });

  test('run unchanged', async (context) => {
    needsMoreAddresses(context);
    // Each distinct program runs once: a second run would find the first one's cached instances.
    const run = new Set(await Promise.all(examples.map((name) => codeOf(`${folder}${name}.ts`))));
    for (const path of programs) {
      const code = await codeOf(path);
      if (run.has(code)) continue;
      expectWarningsOf(path);
      await import(/* @vite-ignore */ path);
      run.add(code);
    }
  });
});
