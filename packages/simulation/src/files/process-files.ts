import { writeSync } from 'node:fs';
import { posix } from 'node:path';
import type { DiskOperation } from '../disk-faults.js';
import { DiskSession } from '../disk-session.js';
import { newDiskState } from '../disk-state.js';
import { DiskVolume } from '../disk-volume.js';
import { type NodeProcess, outsideNodes, perProcess } from '../node-apis/node-process.js';
import { checksum } from '../trace.js';
import { type Directory, type Entry, errorNumberOf, fail, type Place, pathOf } from './entries.js';
import { type FileTree, type Found, TEMPORARY_FOLDER } from './file-tree.js';
import { OpenFile } from './open-file.js';
import { TreeNames } from './tree-names.js';

export type Path = string | Uint8Array;

/** A node's descriptors lie above all real ones, and apart from those of most other nodes and starts. */
export const DESCRIPTOR_RANGE = 1_000_000;
const RANGE_COUNT = 2000;
export const UMASK = 0o022;

/** The state that Linux keeps about the files of one process. */
export class ProcessFiles {
  readonly node: NodeProcess;
  disk: DiskSession;
  tree: FileTree;
  cwd: Directory;
  temporaryFolder: string = TEMPORARY_FOLDER;
  /** Takes the bytes for the descriptors 1 and 2. */
  output: (fd: number, bytes: Uint8Array) => void = (fd, bytes) =>
    void outsideNodes(() => writeSync(fd, bytes));
  /** The synchronous function of `node:fs` that a program is in. */
  programCall: string | undefined;
  /** Is called after each step of a call that the trace shows. */
  afterStep: (() => void) | undefined;
  #opened = new Map<number, OpenFile>();
  #nextFd: number;

  constructor(node: NodeProcess) {
    const { disk, name, incarnation } = node.host;
    this.node = node;
    this.disk = disk as DiskSession;
    this.tree = (this.disk.state.names as TreeNames).tree;
    this.cwd = this.tree.makeDirectories(this.tree.home);
    this.#nextFd = DESCRIPTOR_RANGE * (1 + ((checksum(name) + incarnation) % RANGE_COUNT));
    for (const [fd, device] of ['stdin', 'stdout', 'stderr'].entries()) {
      const entry = { ...this.cwd, mode: 0o666, type: 'device', device } as const;
      this.#opened.set(fd, new OpenFile(this, entry, fd === 0 ? 0 : 1));
    }
  }

  /** Finds the place of a path's last name, without following a link there unless asked to. */
  locate(path: Path, followsLast = false): Found {
    return this.tree.walk(this.cwd, this.textOf(path), followsLast);
  }

  /** As `locate`, for an entry that must exist. A slash at the end demands a directory. */
  find(path: Path, followsLast = true): Found & { readonly entry: Entry } {
    const found = this.locate(path, followsLast || this.textOf(path).endsWith('/'));
    const entry = found.entry ?? fail('ENOENT');
    if (found.hasSlash && entry.type !== 'directory') fail('ENOTDIR');
    return { ...found, entry };
  }

  /** As `find`, but undefined where that fails. */
  entryAt(path: Path, followsLast: boolean): Entry | undefined {
    try {
      return this.find(path, followsLast).entry;
    } catch (error) {
      if (errorNumberOf(error) === undefined) throw error;
      return undefined;
    }
  }

  findDirectory(path: Path): Directory {
    const { entry } = this.find(path);
    return entry.type === 'directory' ? entry : fail('ENOTDIR');
  }

  textOf(path: Path): string {
    if (typeof path === 'string') return path;
    const text = Buffer.from(path).toString();
    return Buffer.from(text).equals(path) ? text : this.refuse('a file name that is not UTF-8');
  }

  absolute(path: Path): string {
    return posix.resolve(pathOf(this.cwd.place), this.textOf(path));
  }

  add(file: OpenFile): number {
    this.#nextFd += 1;
    this.#opened.set(this.#nextFd, file);
    return this.#nextFd;
  }

  opened(fd: number): OpenFile | undefined {
    return this.#opened.get(fd);
  }

  file(fd: number): OpenFile {
    return this.#opened.get(fd) ?? fail('EBADF');
  }

  close(fd: number): void {
    if (!this.#opened.delete(fd)) fail('EBADF');
  }

  failIfInjected(operation: DiskOperation, place: Place | undefined): void {
    this.disk.failIfInjected(operation, pathOf(place));
  }

  trace(text: string): void {
    this.node.host.trace(`file ${text}`);
    this.afterStep?.();
  }

  /** Copies the files and descriptors as they are. @returns a function after which all calls use the copy. */
  prepareCopy(): () => void {
    const { options, faults } = this.disk.state;
    const volume = new DiskVolume();
    const [tree, copyOf] = this.tree.scratchCopy(volume);
    const scratch = { ...options, rng: this.node.host.rng };
    const state = newDiskState(scratch, volume, new TreeNames(tree), faults.copy());
    const cwd = copyOf(this.cwd);
    const opened = new Map<number, OpenFile>();
    for (const [fd, file] of this.#opened) opened.set(fd, file.copyFor(copyOf(file.entry)));
    return () => {
      this.disk = new DiskSession(state, undefined);
      this.tree = tree;
      this.cwd = cwd;
      this.#opened = opened;
    };
  }

  /** Also fails the run, since a program that catches the error would pass without being tested. */
  refuse(call: string): never {
    const error = new Error(`${call} is not simulated`);
    this.node.host.fail(error);
    throw error;
  }
}

export const filesOf: (node: NodeProcess) => ProcessFiles = perProcess(
  (node) => new ProcessFiles(node),
);
