// The native module behind `opendir` is out of reach, so a node gets a `Dir` that is built on `readdir`.
import fs from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Patches } from '../node-apis/patches.js';
import { type Done, type FileCall, performNow, performPromised } from './perform.js';
import type { ProcessFiles } from './process-files.js';
import { toCallback, withFiles } from './with-files.js';

type Options = fs.OpenDirOptions | BufferEncoding | undefined;

export function patchOpendir(patches: Patches): void {
  for (const name of ['read', 'readSync', 'entries', Symbol.asyncIterator]) {
    withFiles(patches, fs.Dir.prototype, name, ({ files }) =>
      files.refuse('an fs.opendir that a module took before the world'),
    );
  }
  withFiles(patches, fs, 'opendirSync', ({ files }, path: fs.PathLike, options: Options) =>
    performNow(files, opening(files, path, options)),
  );
  withFiles(patches, fs.promises, 'opendir', async ({ files }, path: string, options: Options) =>
    performPromised(files, opening(files, path, options)),
  );
  withFiles(patches, fs, 'opendir', ({ files, real }, path: string, ...rest: [Options, Done?]) => {
    const [options, callback] = typeof rest[0] === 'function' ? [undefined, rest[0]] : rest;
    if (typeof callback !== 'function') return real(path, ...rest);
    return toCallback(performPromised(files, opening(files, path, options)), callback);
  });
}

export function pathText(path: fs.PathLike): string {
  if (typeof path === 'string') return path;
  return ArrayBuffer.isView(path) ? Buffer.from(path).toString() : fileURLToPath(path);
}

function opening(files: ProcessFiles, given: fs.PathLike, options: Options): FileCall {
  const path = pathText(given);
  const { encoding, recursive } = Object(
    typeof options === 'string' ? { encoding: options } : options,
  );
  const run = (): SimulatedDir => {
    files.findDirectory(path);
    const entries: fs.Dirent[] = [];
    const folders = [path];
    for (const folder of folders) {
      entries.push(...fs.readdirSync(folder, { encoding, withFileTypes: true }));
      for (const [name, { type }] of recursive ? files.tree.list(files.findDirectory(folder)) : [])
        if (type === 'directory') folders.push(join(folder, name));
    }
    return new SimulatedDir(files, path, entries);
  };
  return { syscall: 'opendir', kind: 'read', paths: [path], run };
}

class SimulatedDir {
  static {
    Object.setPrototypeOf(SimulatedDir.prototype, fs.Dir.prototype);
  }

  readonly #files: ProcessFiles;
  readonly #path: string;
  #entries: Iterator<fs.Dirent> | undefined;

  constructor(files: ProcessFiles, path: string, entries: fs.Dirent[]) {
    this.#files = files;
    this.#path = path;
    this.#entries = entries.values();
  }

  get path(): string {
    return this.#path;
  }

  readSync(): fs.Dirent | null {
    return this.#open().next().value ?? null;
  }

  closeSync(): void {
    this.#open();
    this.#entries = undefined;
  }

  read(callback?: Done): Promise<unknown> | undefined {
    return this.#later(async () => this.readSync(), callback);
  }

  close(callback?: Done): Promise<unknown> | undefined {
    return this.#later(async () => this.closeSync(), callback);
  }

  async *entries(): AsyncGenerator<unknown> {
    try {
      for (let entry = await this.read(); entry !== null; entry = await this.read()) yield entry;
    } finally {
      await this.close();
    }
  }

  [Symbol.asyncIterator](): AsyncGenerator<unknown> {
    return this.entries();
  }

  [Symbol.dispose](): void {
    this.#entries = undefined;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#entries = undefined;
  }

  #open(): Iterator<fs.Dirent> {
    if (this.#entries !== undefined) return this.#entries;
    throw Object.assign(new Error('Directory handle was closed'), { code: 'ERR_DIR_CLOSED' });
  }

  /** The work is done at once, so that calls keep their order. */
  #later(work: () => Promise<unknown>, callback?: Done): Promise<unknown> | undefined {
    const outcome = work();
    outcome.catch(() => undefined);
    const result = performPromised(this.#files, {
      syscall: 'readdir',
      kind: 'read',
      run: () => outcome,
    });
    if (callback === undefined) return result;
    toCallback(result, callback);
    return undefined;
  }
}
