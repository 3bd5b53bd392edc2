import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { onTestFinished } from 'vitest';
import { World, type WorldOptions } from '../../src/index.js';

/** Writes files into a folder that lasts as long as the test, and returns the path of the first. */
export function writeProgram(files: Readonly<Record<string, string>>): string {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'konsul-program-')));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, text] of Object.entries({ 'package.json': '{}', ...files })) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return join(folder, Object.keys(files)[0] ?? '');
}

/** A world without nodes, which closes with the test. */
export function emptyWorld(options: Partial<WorldOptions> = {}): World {
  const world = new World({ seed: 1, interceptsNodeApis: true, ...options });
  onTestFinished(() => world.close());
  return world;
}

/** Runs the first file for a second, and returns its output. */
export async function outputOf(
  files: Readonly<Record<string, string>>,
  options: Partial<WorldOptions> = {},
): Promise<string> {
  const world = emptyWorld(options);
  const program = world.addProgram('a', writeProgram(files));
  await world.runAsync(1000);
  return program.stdout;
}
