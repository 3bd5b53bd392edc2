// The functions of Node's native module `fs`, on a node's files. Node's own JavaScript stays above them, with its
// three styles, its streams and its checks of arguments.
import { constants } from 'node:fs';
import { checkCopy, copyFile, overwriteFile } from './copy.js';
import { type Entry, errorNumberOf, fail, pathOf } from './entries.js';
import { fileHandle } from './file-handle.js';
import * as names from './name-calls.js';
import { isForChange, openFile } from './open.js';
import { AfterSync, type OpenFile, type Position } from './open-file.js';
import { type Path, type ProcessFiles, UMASK } from './process-files.js';
import { DIRENT_TYPES, statFsValues, statValues } from './stats.js';

/** One function of the binding. */
export interface BindingCall {
  /** The name in its errors. */
  readonly syscall: string;
  /**
   * A letter for each argument that the known versions of Node pass: `p` for a path, `d` for a descriptor,
   * `e` for either, `f` for the flags of `open`, and `.` for others.
   */
  readonly shape: string;
  readonly kind: 'read' | 'change' | 'sync';
  readonly run: (files: ProcessFiles, ...values: never[]) => unknown;
}

type Run = BindingCall['run'];
type Encoding = BufferEncoding | 'buffer' | null | undefined;
type Change = (entry: Entry, ...values: never[]) => void;

const ALL = Number.POSITIVE_INFINITY;
const UNCHANGED_ID = 2 ** 32 - 1;

const reads = (syscall: string, shape: string, run: Run): BindingCall => ({
  syscall,
  shape,
  kind: 'read',
  run,
});
const changes = (syscall: string, shape: string, run: Run): BindingCall => ({
  syscall,
  shape,
  kind: 'change',
  run,
});
const syncs = (syscall: string): BindingCall => ({
  syscall,
  shape: 'd.',
  kind: 'sync',
  // The standard output behaves as a file that is always synced.
  run: (files, fd: number) => (fd === 1 || fd === 2 ? undefined : files.file(fd).sync()),
});

export function view(part: ArrayBufferView): Buffer {
  return Buffer.from(part.buffer, part.byteOffset, part.byteLength);
}

export function encode(text: string, encoding: Encoding): string | Buffer {
  return encoding === 'buffer' ? Buffer.from(text) : Buffer.from(text).toString(encoding || 'utf8');
}

function open(files: ProcessFiles, path: Path, flags: number, mode: number): number {
  return files.add(openFile(files, path, flags, mode & 0o7777 & ~UMASK));
}

function fileAt(files: ProcessFiles, at: Path | number, flags: number, mode = 0o666): OpenFile {
  return typeof at === 'number' ? files.file(at) : openFile(files, at, flags, mode & ~UMASK);
}

function orElse<Value>(work: () => Value, instead: (code: string) => Value): Value {
  try {
    return work();
  } catch (error) {
    const code = errorNumberOf(error);
    if (code === undefined) throw error;
    return instead(code);
  }
}

function stat(follows: boolean): Run {
  return (files, path: Path, isBig: boolean, _: unknown, throws?: boolean) =>
    orElse<unknown>(
      () => statValues(files.find(path, follows).entry, isBig),
      (code) => (throws === false && /^(ENOENT|ENOTDIR)$/.test(code) ? undefined : fail(code)),
    );
}

function readInto(file: OpenFile, parts: readonly Uint8Array[], position: Position): number {
  const lengthBytes = parts.reduce((sum, part) => sum + part.length, 0);
  const bytes = view(file.read(lengthBytes, position));
  return parts.reduce((done, part) => done + bytes.copy(part, 0, done), 0);
}

function rangeOf(bytes: ArrayBufferView, offset?: number, length?: number): Buffer {
  return view(bytes)
    .subarray(offset ?? 0)
    .subarray(0, length ?? ALL);
}

/** With types, the entries are grouped by their directories. Links to directories are followed. */
function listRecursively(
  files: ProcessFiles,
  given: Path,
  encoding: Encoding,
  hasTypes: boolean,
): unknown {
  const base = files.textOf(given);
  const folders = [''];
  const found: (string | Buffer)[] = [];
  const types: number[] = [];
  const counts: number[] = [];
  for (const folder of folders) {
    const entries = files.tree.list(files.findDirectory(folder ? `${base}/${folder}` : base));
    counts.push(entries.length);
    for (const [name, { type }] of entries) {
      const path = folder ? `${folder}/${name}` : name;
      found.push(encode(hasTypes ? name : path, encoding));
      types.push(DIRENT_TYPES[type]);
      if (files.entryAt(`${base}/${path}`, true)?.type === 'directory') folders.push(path);
    }
  }
  return hasTypes ? [found, types, counts, folders] : found;
}

const setMode: Change = (entry, mode: number) => {
  entry.mode = mode & 0o7777;
};
const setOwner: Change = (entry, uid: number, gid: number) => {
  if (uid >>> 0 !== UNCHANGED_ID) entry.uid = uid;
  if (gid >>> 0 !== UNCHANGED_ID) entry.gid = gid;
};
const setTimes: Change = (entry, atime: number, mtime: number) => {
  entry.atimeMs = atime * 1000;
  entry.mtimeMs = mtime * 1000;
};

function setting(change: Change, follows = true): Run {
  return (files, at: Path | number, ...values: never[]) => {
    const { entry } = typeof at === 'number' ? files.file(at) : files.find(at, follows);
    change(entry, ...values);
    files.tree.touch(entry);
  };
}

export const BINDING_CALLS: Readonly<Record<string, BindingCall>> = {
  open: reads('open', 'pf..', open),
  openFileHandle: reads('open', 'pf..', (files, path: Path, flags: number, mode: number) =>
    fileHandle(files, open(files, path, flags, mode)),
  ),
  close: reads('close', 'd.', (files, fd: number) => files.close(fd)),
  read: reads(
    'read',
    'd.....',
    (files, fd: number, into: Buffer, offset: number, length: number, position: Position) =>
      readInto(files.file(fd), [rangeOf(into, offset, length)], position),
  ),
  readBuffers: reads('read', 'd...', (files, fd: number, parts: Buffer[], position: Position) =>
    readInto(files.file(fd), parts.map(view), position),
  ),
  readFileUtf8: reads('open', 'ef', (files, at: Path | number, flags: number) =>
    view(fileAt(files, at, flags).read(ALL)).toString(),
  ),
  writeBuffer: changes(
    'write',
    'd......',
    (files, fd: number, from: Buffer, offset: number, length: number, position: Position) =>
      files.file(fd).write(rangeOf(from, offset, length), position),
  ),
  writeBuffers: changes('write', 'd...', (files, fd: number, parts: Buffer[], position: Position) =>
    files.file(fd).write(Buffer.concat(parts.map(view)), position),
  ),
  writeString: changes(
    'write',
    'd.....',
    (files, fd: number, text: string, position: Position, encoding: string) => {
      const bytes = Buffer.from(text, Buffer.isEncoding(encoding) ? encoding : 'utf8');
      return files.file(fd).write(bytes, position);
    },
  ),
  writeFileUtf8: changes(
    'open',
    'e...',
    (files, at: Path | number, text: string, flags: number, mode: number) => {
      const file = fileAt(files, at, flags, mode);
      const result = text === '' ? 0 : file.write(Buffer.from(text));
      if (result instanceof AfterSync) return new AfterSync(result.request, file.entry, undefined);
      return undefined;
    },
  ),
  ftruncate: changes('ftruncate', 'd..', (files, fd: number, sizeBytes: number) =>
    files.file(fd).truncate(sizeBytes),
  ),
  fsync: syncs('fsync'),
  fdatasync: syncs('fdatasync'),

  stat: reads('stat', 'p...', stat(true)),
  lstat: reads('lstat', 'p...', stat(false)),
  fstat: reads('fstat', 'd...', (files, fd: number, isBig: boolean) =>
    statValues(files.file(fd).entry, isBig),
  ),
  statfs: reads('statfs', 'p..', (files, path: Path, isBig: boolean) => {
    files.find(path);
    return statFsValues(files, isBig);
  }),
  access: reads('access', 'p..', (files, path: Path, mode: number) => {
    const { entry } = files.find(path);
    if (mode & constants.X_OK && entry.type !== 'directory' && !(entry.mode & 0o111))
      fail('EACCES');
  }),
  existsSync: reads('access', 'p', (files, path: Path) =>
    orElse(
      () => Boolean(files.find(path)),
      () => false,
    ),
  ),
  internalModuleStat: reads('stat', '.', (files, path: Path) =>
    orElse(
      () => Number(files.find(path).entry.type === 'directory'),
      () => -2,
    ),
  ),
  realpath: reads('realpath', 'p..', (files, path: Path, encoding: Encoding) => {
    const found = files.find(path);
    return encode(pathOf(found.entry.type === 'directory' ? found.entry.place : found), encoding);
  }),
  readlink: reads('readlink', 'p..', (files, path: Path, encoding: Encoding) => {
    const { entry } = files.find(path, false);
    return entry.type === 'link' ? encode(entry.target, encoding) : fail('EINVAL');
  }),
  readdir: reads('scandir', 'p...', (files, path: Path, encoding: Encoding, hasTypes: boolean) => {
    const entries = files.tree.list(files.findDirectory(path));
    const texts = entries.map(([name]) => encode(name, encoding));
    return hasTypes ? [texts, entries.map(([, { type }]) => DIRENT_TYPES[type])] : texts;
  }),
  readdirRecursive: reads('scandir', 'p...', listRecursively),

  mkdir: changes(
    'mkdir',
    'p...',
    (files, path: Path, mode: number, isRecursive: boolean, style: unknown) =>
      isRecursive
        ? names.makeDirectories(files, files.textOf(path), mode, style !== undefined)
        : names.makeDirectory(files, path, mode),
  ),
  mkdtemp: changes('mkdtemp', 'p..', (files, prefix: Path, encoding: Encoding) => {
    const path = names.unusedPath(files, files.textOf(prefix));
    names.makeDirectory(files, path, 0o700);
    return encode(path, encoding);
  }),
  mkstemp: changes('mkstemp', 'p..', (files, prefix: Path, encoding: Encoding, style: unknown) => {
    const path = names.unusedPath(files, files.textOf(prefix));
    const fd = open(files, path, constants.O_RDWR | constants.O_CREAT, 0o600);
    return [encode(path, encoding), typeof style === 'symbol' ? fileHandle(files, fd) : fd];
  }),
  rename: changes('rename', 'pp.', names.rename),
  link: changes('link', 'pp.', names.link),
  symlink: changes('symlink', 'pp..', (files, target: Path, path: Path) =>
    names.symlink(files, files.textOf(target), path),
  ),
  unlink: changes('unlink', 'p.', names.unlink),
  rmdir: changes('rmdir', 'p.', names.removeDirectory),
  rmSync: changes('rm', 'p...', (files, path: Path, _: unknown, isRecursive: boolean) =>
    names.removeAll(files, files.textOf(path), isRecursive),
  ),
  copyFile: changes('copyfile', 'pp..', copyFile),
  cpSyncCheckPaths: changes('cp', 'pp..', checkCopy),
  cpSyncOverrideFile: changes('cp', 'pp..', overwriteFile),

  chmod: changes('chmod', 'p..', setting(setMode)),
  fchmod: changes('fchmod', 'd..', setting(setMode)),
  chown: changes('chown', 'p...', setting(setOwner)),
  fchown: changes('fchown', 'd...', setting(setOwner)),
  lchown: changes('lchown', 'p...', setting(setOwner, false)),
  utimes: changes('utime', 'p...', setting(setTimes)),
  futimes: changes('futime', 'd...', setting(setTimes)),
  lutimes: changes('lutime', 'p...', setting(setTimes, false)),
};

export function isChanging({ kind, shape }: BindingCall, values: unknown[]): boolean {
  return kind !== 'read' || (shape[1] === 'f' && isForChange(Number(values[1])));
}
