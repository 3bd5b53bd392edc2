// Node's `cp` walks a directory with native code, or with an `opendir` that it has kept. So a node walks the
// directories itself, and leaves every other entry, and every error, to Node.
import fs from 'node:fs';
import { posix } from 'node:path';
import type { Patches } from '../node-apis/patches.js';
import { type Directory, isWithin } from './entries.js';
import { pathText } from './opendir.js';
import type { Done } from './perform.js';
import type { ProcessFiles } from './process-files.js';
import { toCallback, withFiles } from './with-files.js';

type Options = fs.CopyOptions | undefined;

interface Copy {
  readonly files: ProcessFiles;
  readonly options: Options;
  /** Node's function, in the style of the caller. */
  readonly copyOne: (from: string, to: string) => unknown;
}

export function patchCopyTree(patches: Patches): void {
  withFiles(
    patches,
    fs,
    'cpSync',
    ({ files, real }, from: string, to: string, options: Options) => {
      const copyOne = (...paths: string[]): unknown => real(...paths, options);
      const steps = copyTree({ files, options, copyOne }, pathText(from), pathText(to));
      for (let step = steps.next(); !step.done;) step = steps.next(step.value);
    },
  );
  withFiles(
    patches,
    fs.promises,
    'cp',
    ({ files, real }, from: string, to: string, options: Options) =>
      copyLater({ files, options, copyOne: (...paths) => real(...paths, options) }, from, to),
  );
  withFiles(
    patches,
    fs,
    'cp',
    ({ files, real }, from: string, to: string, options: Options, done: Done) => {
      if (typeof done !== 'function') return real(from, to, options, done);
      const copyOne = (...paths: string[]): Promise<void> =>
        new Promise((resolve, reject) => {
          real(...paths, options, (error: unknown) => (error ? reject(error) : resolve()));
        });
      return toCallback(copyLater({ files, options, copyOne }, from, to), done);
    },
  );
}

async function copyLater(copy: Copy, from: fs.PathLike, to: fs.PathLike): Promise<void> {
  const steps = copyTree(copy, pathText(from), pathText(to));
  for (let step = steps.next(); !step.done;) step = steps.next(await step.value);
}

/** Yields each value that may be a promise, and takes its result. */
function* copyTree(copy: Copy, from: string, to: string): Generator<unknown, void> {
  const { files, options } = copy;
  const source = directoryToWalk(copy, from, to);
  if (source === undefined) {
    yield copy.copyOne(from, to);
    return;
  }
  if (options?.filter && !(yield options.filter(from, to))) return;
  const isNew = fs.mkdirSync(to, { recursive: true }) !== undefined;
  for (const [name] of files.tree.list(source))
    yield* copyTree(copy, posix.join(from, name), posix.join(to, name));
  if (isNew) fs.chmodSync(to, source.mode);
}

/** Undefined if the source is no directory, or if Node refuses to copy it. */
function directoryToWalk(
  { files, options }: Copy,
  from: string,
  to: string,
): Directory | undefined {
  const follows = options?.dereference === true;
  const source = files.entryAt(from, follows);
  if (options?.recursive !== true || source?.type !== 'directory') return undefined;
  const target = files.entryAt(to, follows);
  if (target !== undefined && target.type !== 'directory') return undefined;
  const isInside = files.absolute(to).startsWith(`${files.absolute(from)}/`);
  return isInside || isWithin(target, source) ? undefined : source;
}
