// Random file calls, and a way to run them in each of Node's styles.
import fs from 'node:fs';
import { relative } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { promisify } from 'node:util';
import * as fc from 'fast-check';

export type Style = 'sync' | 'callback' | 'promise';

export interface FileCall {
  readonly style: Style;
  readonly name: string;
  /** A string that begins with `@` is a path in the folder, and `#1` is the second open file. */
  readonly values: readonly unknown[];
}

type Opened = number | fs.promises.FileHandle;

const one = fc.constantFrom;
const NAMES = ['f', 'g', 'd', 'e', 'l', 'd/f', 'd/e', 'e/f', 'd/e/f', 'l/f'];
const plainPath = one(...NAMES).map((name) => `@${name}`);
const path = fc.oneof(
  { arbitrary: plainPath, weight: 6 },
  { arbitrary: one('@f/', '@d/', '@e/', '@l/', '@d/../f', '@d/.', '@d//f', '@f/f'), weight: 1 },
);
const file = one('#0', '#0', '#1');
const text = one('', 'x', 'größer', 'y'.repeat(700));
const bytes = text.map((value) => Buffer.from(value));
const position = one(null, 0, 3, 900);
const flag = one('r', 'r+', 'w', 'w+', 'wx', 'a', 'a+', 'ax', 'as');
/** The owner keeps all rights, since the result would depend on whether the test runs as root. */
const mode = one(0o700, 0o755, 0o777);
const some = (options: Record<string, fc.Arbitrary<unknown>>): fc.Arbitrary<object> =>
  fc.record(options, { requiredKeys: [] }).map((record) => ({ ...record }));
const is = fc.boolean();

const ARGUMENTS: Record<string, fc.Arbitrary<unknown>[]> = {
  writeFile: [path, fc.oneof(text, bytes), some({ flag, mode, flush: is })],
  appendFile: [path, text],
  readFile: [path, one('utf8', 'hex', null)],
  truncate: [path, one(0, 2, 1000)],
  copyFile: [path, path, one(0, fs.constants.COPYFILE_EXCL)],
  mkdir: [path, some({ mode })],
  rmdir: [path],
  rm: [plainPath, some({ recursive: is, force: is })],
  unlink: [path],
  // With a slash at the end, the order of the checks depends on the version of Linux.
  rename: [plainPath, plainPath],
  link: [path, path],
  symlink: [one('f', 'd', 'e', 'l', 'missing', '@d/f'), path],
  readlink: [path],
  realpath: [path],
  readdir: [path, some({ withFileTypes: is })],
  opendir: [path, some({ recursive: is })],
  stat: [path, some({ bigint: is })],
  lstat: [path],
  access: [path, one(0, fs.constants.W_OK, fs.constants.X_OK)],
  chmod: [path, mode],
  utimes: [path, one(1000), one(2000, 3000.5)],
  open: [path, flag],
  write: [file, bytes, one(0), one(undefined), position],
  writev: [file, fc.array(bytes, { minLength: 1, maxLength: 2 }), position],
  read: [file, one(0, 4, 2000), position],
  ftruncate: [file, one(0, 5)],
  fstat: [file],
  fsync: [file],
  close: [file],
  makeDirectories: [path],
  stream: [path, text, one('w', 'a')],
};

export const fileCalls: fc.Arbitrary<FileCall[]> = fc.array(
  fc.oneof(
    ...Object.entries(ARGUMENTS).map(([name, values]) =>
      fc.record({
        style: one<Style>('sync', 'callback', 'promise'),
        name: one(name),
        values: fc.tuple(...values),
      }),
    ),
  ),
  { maxLength: 40, size: 'max' },
);

/** Runs calls in a folder. Its results have nothing that depends on the folder or on the time. */
export class CallRunner {
  readonly #folder: string;
  readonly #opened: Opened[] = [];

  constructor(folder: string) {
    this.#folder = folder;
  }

  /** The result of each call, and then all that the folder holds. */
  async run(calls: readonly FileCall[]): Promise<unknown[]> {
    const results: unknown[] = [];
    this.#opened.push(fs.openSync(`${this.#folder}/f`, 'r+'));
    for (const call of calls) {
      const result = await this.#call(call).then(
        (value) => this.#plain(value),
        (error) => `error ${error.code ?? error.stack}`,
      );
      results.push([call.name, result]);
    }
    for (const opened of this.#opened) await callFile('sync', 'close', opened, []);
    return [...results, contentOf(this.#folder)];
  }

  async #call({ style, name, values: given }: FileCall): Promise<unknown> {
    const values = given.map((value) =>
      typeof value === 'string' ? value.replace(/^@/, `${this.#folder}/`) : value,
    );
    const [first, ...rest] = values;
    if (String(first).startsWith('#')) return this.#callFile(style, name, String(first), rest);
    if (name === 'stream') return writeAndRead(...(values as [string, string, string]));
    if (name === 'makeDirectories') return callPath(style, 'mkdir', [first, { recursive: true }]);
    const result = await callPath(style, name, values);
    if (name === 'open') return this.#opened.unshift(result as Opened);
    if (name !== 'opendir') return result;
    const entries: fs.Dirent[] = [];
    for await (const entry of result as fs.Dir) entries.push(entry);
    return entries;
  }

  async #callFile(style: Style, name: string, which: string, values: unknown[]): Promise<unknown> {
    const at = Number(which.slice(1));
    const opened = this.#opened[at];
    if (opened === undefined) return 'no open file';
    if (name === 'close') this.#opened.splice(at, 1);
    if (name !== 'read') return callFile(style, name, opened, values);
    const into = Buffer.alloc(Number(values[0]));
    const count = await callFile(style, name, opened, [into, 0, into.length, values[1]]);
    return [count, into];
  }

  #plain(value: unknown): unknown {
    if (typeof value === 'string') return value.replace(this.#folder, '@');
    if (Buffer.isBuffer(value)) return value.toString('latin1');
    if (Array.isArray(value)) return value.map((item) => this.#plain(item)).sort();
    if (value instanceof fs.Dirent) {
      const kind = [value.isFile(), value.isDirectory(), value.isSymbolicLink()];
      return `${relative(this.#folder, value.parentPath)} ${value.name} ${kind}`;
    }
    return Object(value).mode === undefined ? value : describe(value as fs.Stats);
  }
}

async function callPath(style: Style, name: string, values: unknown[]): Promise<unknown> {
  if (style === 'sync') return Reflect.get(fs, `${name}Sync`)(...values);
  if (style === 'promise') return Reflect.get(fs.promises, name)(...values);
  return promisify(Reflect.get(fs, name))(...values);
}

async function callFile(style: Style, name: string, opened: Opened, values: unknown[]) {
  const result =
    typeof opened === 'number'
      ? await callPath(style === 'sync' ? style : 'callback', name, [opened, ...values])
      : await Reflect.get(opened, name.replace(/^f/, '')).apply(opened, values);
  return result?.bytesRead ?? result?.bytesWritten ?? result;
}

async function writeAndRead(path: string, text: string, flags: string): Promise<unknown> {
  await pipeline([text, text], fs.createWriteStream(path, { flags }));
  return Buffer.concat(await fs.createReadStream(path, { highWaterMark: 512 }).toArray());
}

/** The sizes and link counts of directories differ between file systems. Only `utimes` sets early times. */
function describe(stats: fs.Stats): string {
  const size = stats.isFile() ? `${stats.size} bytes, ${stats.nlink} links` : '';
  return `${stats.mode.toString(8)} ${size} ${stats.mtimeMs < 1e7 ? stats.mtimeMs : ''}`;
}

export function contentOf(folder: string): unknown[] {
  return fs.readdirSync(folder).map((name) => {
    const path = `${folder}/${name}`;
    const stats = fs.lstatSync(path);
    if (stats.isDirectory()) return [name, describe(stats), contentOf(path)];
    return [name, describe(stats), stats.isFile() && fs.readFileSync(path, 'latin1')];
  });
}
