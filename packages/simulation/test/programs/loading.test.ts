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
      await expect(outputOf(files, { defaults: '0.8' })).rejects.toThrow("defaults: '0.9'");
    },
  );
});

describe.each(['require.extensions', "require('module')._extensions"])('a handler in %s', (all) => {
  const load = (extension: string, specifier: string) => ({
    'main.js': `${all}['${extension}'] = () => {}; try { console.log(require('${specifier}')) } catch {}`,
    'page.hbs': '',
    'lib.js': 'module.exports = 1',
    'other.cjs': '',
  });

  it('does not matter to other files', async () => {
    expect(await outputOf(load('.hbs', './lib'))).toBe('1\n');
    const old = outputOf(load('.hbs', './lib'), { defaults: '0.8' });
    await expect(old).rejects.toThrow("defaults: '0.9'");
  });

  it.each([
    ['.hbs', './page.hbs'],
    ['.hbs', './page'],
    ['.js', './lib'],
    ['.js', './other.cjs'],
  ])('for %s fails the run when %s is loaded', async (extension, specifier) => {
    const message = `with require.extensions['${extension}'] is not simulated`;
    await expect(outputOf(load(extension, specifier))).rejects.toThrow(message);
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

  it('warns with the defaults of 0.8', async () => {
    expectWarning(/emitDecoratorMetadata for .*main\.ts has no effect/);
    expect(await outputOf(files, { defaults: '0.8' })).toBe('A\n');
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
    const world = emptyWorld({ defaults: '0.9' });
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
