import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import { runInNewContext } from 'node:vm';
import { buildSync } from 'esbuild';
import { expect, it, onTestFinished } from 'vitest';
import { Patches } from '../../src/node-apis/patches.js';

const SOURCE = fileURLToPath(new URL('../../src/node-apis/stack-traces.ts', import.meta.url));

it('in a context of its own, as under Jest 30, the outer formatter of stacks still applies', () => {
  const { outputFiles } = buildSync({
    entryPoints: [SOURCE],
    bundle: true,
    platform: 'node',
    write: false,
  });
  const patches = new Patches();
  onTestFinished(() => patches.restore());
  patches.set(Error, 'prepareStackTrace', () => 'mapped by the runner');
  const script = `${outputFiles[0]?.text}; module.exports.patchStackTraces(patches); new Error().stack`;
  const context = { require: createRequire(import.meta.url), module: {}, patches };
  expect(runInNewContext(script, context)).toBe('mapped by the runner');
});
