import { describe, expect, it } from 'vitest';
import { expectWarning } from '../../../../test/support/warnings.js';
import { emptyWorld, outputOf, writeProgram } from './program-files.js';

describe('a native addon', () => {
  it.each(["require('./fast.node')", "process.dlopen(module, __dirname + '/fast.node')"])(
    'fails to load at %s, so the fallback runs',
    async (call) => {
      expectWarning(/native addon .*fast\.node .* --no-addons/);
      const main = `try { ${call} } catch (error) { console.log(error.code) }`;
      const files = { 'main.js': main, 'fast.node': '' };
      expect(await outputOf(files)).toBe('ERR_DLOPEN_DISABLED\n');
    },
  );
});

describe.each(['require.extensions', "require('module')._extensions"])('a handler in %s', (all) => {
  const load = (extension: string, specifier: string) => ({
    'main.js': `${all}['${extension}'] = (module, file) => { module.exports = require('path').basename(file) }; try { console.log(require('${specifier}')) } catch {}`,
    'page.hbs': '',
    'lib.js': 'module.exports = 1',
    'other.cjs': '',
  });

  it('does not matter to other files', async () => {
    expect(await outputOf(load('.hbs', './lib'))).toBe('1\n');
  });

  it.each([
    ['.hbs', './page.hbs', 'page.hbs'],
    ['.hbs', './page', 'page.hbs'],
    ['.js', './lib', 'lib.js'],
    ['.js', './other.cjs', 'other.cjs'],
  ])('for %s loads %s', async (extension, specifier, name) => {
    expect(await outputOf(load(extension, specifier))).toBe(`${name}\n`);
  });
});

describe('TypeScript in a package without a type', () => {
  it('gives default and live exports to a file that uses import.meta', async () => {
    const output = await outputOf({
      'main.ts': `import config, { add, count } from './config.js';
        add(); console.log(config.port, count, typeof import.meta.url);`,
      'config.ts': `export default { port: 80 }; export let count = 0;
        export function add(): void { count += 1 }`,
    });
    expect(output).toBe('80 1 string\n');
  });

  it('waits for the top-level await of an indirect import', async () => {
    const output = await outputOf({
      'main.ts': `import { port } from './all.js'; console.log(port);`,
      'all.ts': `export * from './config.js';`,
      'config.ts': 'export const port: number = await Promise.resolve(80);',
    });
    expect(output).toBe('80\n');
  });

  it('loads a dependency that offers only import', async () => {
    const output = await outputOf({
      'main.ts': `import './print.js';`,
      'print.ts': `import name from 'modern'; console.log(name);`,
      'node_modules/modern/package.json': '{ "exports": { "import": "./index.mjs" } }',
      'node_modules/modern/index.mjs': "export default 'modern'",
    });
    expect(output).toBe('modern\n');
  });
});

it.each(['commonjs', 'module'])('emitDecoratorMetadata gives the types in %s', async (type) => {
  const compilerOptions = {
    experimentalDecorators: true,
    emitDecoratorMetadata: true,
    module: 'nodenext',
    lib: ['es5'],
  };
  const output = await outputOf({
    'main.ts': `import { Color, Shape, Store } from './parts.js';
      Object.assign(Reflect, {
        metadata: (key: string, types: Function[]) => () => console.log(key, types.map(({ name }) => name).join()),
      });
      const inject = (_: unknown): void => {};
      @inject class Service { constructor(store: Store, color: Color, shape: Shape) {} }
      console.log(/main.ts:\\d+:\\d+/.exec(new Error().stack!)![0]);`,
    'parts.ts': 'export class Store {} export enum Color { Red } export interface Shape {}',
    'tsconfig.json': JSON.stringify({ compilerOptions }),
    'package.json': JSON.stringify({ type }),
  });
  expect(output).toBe('design:paramtypes Store,Number,Object\nmain.ts:7:42\n');
});

describe('emitDecoratorMetadata without a compiler API', () => {
  const files = {
    'main.ts': 'const mark = (_: unknown) => {}; @mark class A {} console.log(A.name);',
    'tsconfig.json': '{ "extends": "./base", /* "a" */ "include": ["**/*.ts"], } // end',
    'base.json': `{ "compilerOptions": { "experimentalDecorators": true, "emitDecoratorMetadata": true } }`,
    'node_modules/typescript/index.js': "exports.version = '7.0.0'",
  };

  it('fails the run', async () => {
    await expect(outputOf(files)).rejects.toThrow(/emitDecoratorMetadata for .*main\.ts is not/);
  });
});

it.each([
  ['main.cjs', "const { where } = require('./where.cjs'); void (() => import('os')); where();"],
  ['main.mjs', "import { where, pass } from './where.cjs'; pass(import.meta); pass(where());"],
  ['main.mjs', "import { where, pass } from './where.cjs';\nexport default pass(1) + where();"],
  ['main.ts', "import { where } from './where.cjs';\nconst a: number[] =   [1,\n    where()];"],
  [
    'a b/main.mts',
    "import { where } from '../where.cjs';\n\n    type A = 1; const a: A = where();",
  ],
])('a stack trace has the line and column of the source in %s: %s', async (name, source) => {
  const output = await outputOf({
    [name]: source,
    'where.cjs': `exports.pass = () => {};
      exports.where = () => console.log(/main\\.\\w+:\\d+:\\d+/.exec(new Error().stack)[0]);`,
  });
  const lines = source.slice(0, source.lastIndexOf('where()')).split('\n');
  const column = (lines.at(-1)?.length ?? 0) + 1;
  expect(output).toBe(`${name.replace('a b/', '')}:${lines.length}:${column}\n`);
});

describe("a module on the node's disk", () => {
  it('is loaded by that node alone, in place of the real file', async () => {
    const file = writeProgram({
      'main.js': `const fs = require('fs'), name = require('os').hostname();
        const load = (specifier) => { try { return require(specifier) } catch (error) { return error.code } };
        process.chdir(__dirname);
        if (name === 'a') {
          fs.writeFileSync('new.js', 'module.exports = require("./changed")');
          fs.writeFileSync('changed.json', '"own"');
          fs.writeFileSync('new.mjs', 'export default 1');
          fs.rmSync('removed.js');
        }
        console.log(load('./new'), load('./changed'), load('./removed'));
        import('./new.mjs').then((es) => console.log(es.default), (error) => console.log(error.code));`,
      'changed.json': '"real"',
      'removed.js': 'module.exports = "kept"',
    });
    const world = emptyWorld();
    const programs = ['b', 'a', 'c'].map((name) => world.addProgram(name, file));
    await world.runAsync(10);
    const real = 'MODULE_NOT_FOUND real kept\nERR_MODULE_NOT_FOUND\n';
    expect(programs.map(({ stdout }) => stdout)).toEqual([
      real,
      'own own MODULE_NOT_FOUND\n1\n',
      real,
    ]);
  });

  it.each([
    ['node_modules/plugin/index.js', 'plugin', /the package .*plugin from a node's disk/],
    ['plugin.ts', './plugin.ts', /the TypeScript file .*plugin\.ts from a node's disk/],
  ])('fails the run if it is %s', async (path, specifier, message) => {
    const main = `const fs = require('fs');
      fs.mkdirSync(__dirname + '/node_modules/plugin', { recursive: true });
      fs.writeFileSync(__dirname + '/${path}', '');
      try { require('${specifier}') } catch {}`;
    await expect(outputOf({ 'main.js': main })).rejects.toThrow(message);
  });
});

it('a program cannot import a real file that it has removed', async () => {
  const output = await outputOf({
    'main.mjs': `import { rmSync } from 'node:fs';
      rmSync(new URL('old.mjs', import.meta.url));
      await import('./old.mjs').catch(({ code }) => console.log(code));`,
    'old.mjs': "console.log('loaded')",
  });
  expect(output).toBe('ERR_MODULE_NOT_FOUND\n');
});

it('the process of a program gives its own main module and built-in modules', async () => {
  const main = `const { getBuiltinModule } = process;
    console.log(process.mainModule === module, getBuiltinModule('process') === process,
      getBuiltinModule('tty').isatty(1), getBuiltinModule('missing'));`;
  expect(await outputOf({ 'main.js': main })).toBe('true true false undefined\n');
});

it.each([
  ['abort()', 134],
  ['reallyExit(3)', 3],
])('process.%s ends a program at once, without its exit listeners', async (call, exitCode) => {
  const main = `process.on('exit', () => console.log('listener')); process.${call}; console.log('after')`;
  const world = emptyWorld();
  const program = world.addProgram('a', writeProgram({ 'main.js': main }));
  await world.runAsync(10);
  expect([program.stdout, program.exitCode]).toEqual(['', exitCode]);
});

it('of several patterns in exports, the longest prefix with a fitting condition wins', async () => {
  const exports = { './*': './any.mjs', './parts/*': [{ browser: './any.mjs' }, './part.mjs'] };
  const output = await outputOf({
    'main.mjs': "import 'lib/parts/a'; import 'lib/other';",
    'node_modules/lib/package.json': JSON.stringify({ exports }),
    'node_modules/lib/any.mjs': "console.log('any')",
    'node_modules/lib/part.mjs': "console.log('part')",
  });
  expect(output).toBe('part\nany\n');
});
