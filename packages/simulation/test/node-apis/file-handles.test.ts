import fs from 'node:fs';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { outputOf } from '../programs/program-files.js';
import { inNode, worldWith } from './open-world.js';

it('a Dir reads with callbacks, and refuses to read once it is closed', async () => {
  await inNode(worldWith({ 'data/a': '' }), 'a', async () => {
    const dir = await promisify(fs.opendir)(new URL('file:///app/data'));
    const read = promisify(dir.read).bind(dir) as () => Promise<fs.Dirent | null>;
    expect([dir.path, (await read())?.name, await read()]).toEqual(['/app/data', 'a', null]);
    await promisify(dir.close).call(dir);
    await expect(read()).rejects.toMatchObject({ code: 'ERR_DIR_CLOSED' });
  });
});

it('disposing of a Dir closes it, also twice', async () => {
  await inNode(worldWith({ a: '' }), 'a', async () => {
    for (const dispose of [Symbol.dispose, Symbol.asyncDispose] as const) {
      const dir = fs.opendirSync('.') as fs.Dir & Disposable & AsyncDisposable;
      await dir[dispose]();
      await dir[dispose]();
      expect(() => dir.readSync()).toThrow('Directory handle was closed');
    }
  });
});

it('the devices give zeros, nothing, or random bytes that the seed repeats', async () => {
  const read = async (device: string, seed = 1): Promise<string> => {
    const world = worldWith({}, { seed });
    const bytes = Buffer.alloc(4, 1);
    const count = world.runIn('a', () => fs.readSync(fs.openSync(`/dev/${device}`, 'r'), bytes));
    await world.close();
    return bytes.toString('hex', 0, count);
  };
  expect([await read('zero'), await read('null')]).toEqual(['00000000', '']);
  expect(await read('urandom')).toBe(await read('urandom'));
  expect(await read('urandom')).not.toBe(await read('urandom', 2));
});

it('an owner changes unless its ID is -1, and only an executable file passes X_OK', () => {
  worldWith({ a: '' }).runIn('a', () => {
    fs.chownSync('a', 5, 6);
    fs.chownSync('a', -1, 7);
    expect(fs.statSync('a')).toMatchObject({ uid: 5, gid: 7 });
    expect(() => fs.accessSync('a', fs.constants.X_OK)).toThrow('EACCES');
    fs.chmodSync('a', 0o755);
    fs.accessSync('a', fs.constants.X_OK);
  });
});

it('a path may be a Buffer', () => {
  const world = worldWith({ grüße: 'text' });
  expect(world.runIn('a', () => fs.readFileSync(Buffer.from('grüße'), 'utf8'))).toBe('text');
});

it.each([
  ["readFileSync('/dev/zero', 'utf8')", 'reading all of the endless /dev/zero'],
  ['statSync(Buffer.from([0xff]))', 'a file name that is not UTF-8'],
  ["watch('.', { ignore: '*.log' })", 'the option ignore of fs.watch'],
])('fs.%s fails the run by name', async (call, name) => {
  const main = `try { require('fs').${call} } catch {}`;
  await expect(outputOf({ 'main.js': main })).rejects.toThrow(name);
});
