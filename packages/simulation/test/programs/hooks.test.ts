import Module from 'node:module';
import { expect, it } from 'vitest';
import { ARGS, ENV } from './cases.js';
import { HOOK_CASES } from './hook-cases.js';
import { emptyWorld, outputOf, writeProgram } from './program-files.js';

const membersOfModule = () =>
  [Module, Module.prototype, Reflect.get(Module, '_extensions')].map((owner) => ({ ...owner }));

it.each(Object.entries(HOOK_CASES))(
  'belongs to one start of one node: %s',
  async (_, { files, stdout }) => {
    const world = emptyWorld();
    // The first world of a process replaces `enableCompileCache`, and that outlasts its close.
    const before = membersOfModule();
    const file = writeProgram(files);
    const [a, b] = ['a', 'b'].map((name) => world.addProgram(name, file, { args: ARGS, env: ENV }));
    await world.runAsync(1000);
    world.restart('a');
    await world.runAsync(2000);
    expect([a?.stdout, b?.stdout]).toEqual([stdout + stdout, stdout]);
    expect(membersOfModule()).toEqual(before);
  },
);

it('a transform does not reach a node that loads the same file without it', async () => {
  const file = writeProgram({
    'main.js': `const { prototype } = require('module'), compile = prototype._compile;
      if (process.argv[2]) prototype._compile = function (code, file) { compile.call(this, code.replace('plain', process.argv[2]), file) };
      console.log(require('./lib'));`,
    'lib.js': "module.exports = 'plain'",
  });
  const world = emptyWorld();
  const programs = [['one'], [], ['two']].map((args, at) =>
    world.addProgram(`n${at}`, file, { args }),
  );
  await world.runAsync(1000);
  expect(programs.map(({ stdout }) => stdout)).toEqual(['one\n', 'plain\n', 'two\n']);
});

it.each([
  ["Module.register('x')", 'Module.register'],
  ['Module.runMain()', 'Module.runMain'],
  ['Module._initPaths()', 'Module._initPaths'],
  ["Module._preloadModules(['x'])", 'Module._preloadModules'],
  ['Module._findPath = () => {}', 'replacing Module._findPath'],
  ["Object.defineProperty(module.constructor, 'wrap', {})", 'replacing Module.wrap'],
  ["Module.wrapper[0] = ''", 'changing Module.wrapper'],
  ["Module._pathCache.x = ''", 'changing Module._pathCache'],
  ["module._compile('export default 1', 'x.js')", 'module._compile of an ES module for x.js'],
])('%s fails the run by name', async (code, name) => {
  const main = `const Module = require('module'); try { ${code} } catch {}`;
  const output = outputOf({ 'main.js': main });
  await expect(output).rejects.toThrow(`${name} is not simulated`);
});
