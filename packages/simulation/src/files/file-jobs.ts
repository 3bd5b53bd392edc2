// Node reads and writes a whole file in one native job. A node opens the file instead, as Node 26.0 does, which has no such jobs.
import fs from 'node:fs';
import { binding } from '../node-apis/internals.js';
import type { Patches } from '../node-apis/patches.js';
import type { Done } from './perform.js';
import { constructInNodes, withFiles } from './with-files.js';

interface Job {
  run(): void;
  ondone?: (error: unknown, bytes: unknown, fd: number) => void;
}

interface Options {
  readonly flag?: fs.OpenMode;
  readonly mode?: fs.Mode;
  readonly flush?: boolean;
  readonly signal?: AbortSignal;
}

const NO_DESCRIPTOR = -1;

/** For the promises, which look the classes up at each call. */
export function patchFileJobs(patches: Patches, native: object): void {
  const replace = (name: string, create: (...values: never[]) => Job): void =>
    constructInNodes(patches, native, name, (_, ...values) => create(...values));
  replace('ReadFileJob', (path: string, flag: number) =>
    job(path, { flag }, (fd, done) => fs.readFile(fd, done)),
  );
  replace('WriteFileJob', (path: string, flag: number, mode: number, data: Uint8Array) =>
    job(path, { flag, mode }, (fd, done) =>
      isEmpty(data) ? done(null) : fs.writeFile(fd, data, done),
    ),
  );
}

/** For the callbacks, which keep the classes from Node's start. */
export function patchWholeFiles(patches: Patches): void {
  if (!('ReadFileJob' in binding<object>('fs'))) return;
  for (const [name, flag, dataCount] of [
    ['readFile', 'r', 0],
    ['writeFile', 'w', 1],
  ] as const) {
    withFiles(patches, fs, name, ({ real }, path: fs.PathLike | number, ...rest: unknown[]) => {
      const [data, [given, callback = given]] = [rest.slice(0, dataCount), rest.slice(dataCount)];
      const options: Options = Object(given);
      const hasData = data.every((part) => typeof part === 'string' || ArrayBuffer.isView(part));
      const startsJob = typeof callback === 'function' && hasData && !options.signal?.aborted;
      if (typeof path === 'number' || !startsJob || options.flush) return real(path, ...rest);
      const use = (fd: number, done: Done): unknown =>
        data.some(isEmpty) ? done(null) : real(fd, ...data, given === callback ? {} : given, done);
      return withDescriptor(
        path,
        { ...options, flag: options.flag || flag },
        use,
        callback as Done,
      );
    });
  }
}

/** A job makes no system call to write nothing. */
function isEmpty(data: unknown): boolean {
  return Buffer.byteLength(data as string) === 0;
}

function job(path: string, options: Options, use: (fd: number, done: Done) => void): Job {
  const self: Job = {
    run: () =>
      withDescriptor(path, options, use, (error, bytes) =>
        self.ondone?.(error, bytes, NO_DESCRIPTOR),
      ),
  };
  return self;
}

function withDescriptor(
  path: fs.PathLike,
  { flag, mode }: Options,
  use: (fd: number, done: Done) => void,
  done: Done,
): void {
  fs.open(path, flag, mode, (openError, fd) => {
    if (openError) done(openError);
    else use(fd, (...results) => fs.close(fd, () => done(...results)));
  });
}
