import { type Rng, randomBelow } from '@konsul/runtime';
import type { DiskInode } from './disk-inode.js';

/** One change to the names in directories. A rename is a single change, so that it is never half done. */
interface NameChange {
  readonly directories: readonly string[];
  readonly links: readonly (readonly [path: string, inode: DiskInode | undefined])[];
}

/** `a//b/` becomes `a/b`. The root stays `/`, and the working directory is `.`. */
export function normalPath(path: string): string {
  const joined = path.replace(/\/+/g, '/').replace(/(?<=.)\/$/, '');
  return joined.replace(/^(\.\/)+(?=.)/, '') || '.';
}

export function nameOf(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1);
}

export function directoryOf(path: string): string {
  const slash = path.lastIndexOf('/');
  if (slash < 0) return '.';
  return slash === 0 ? '/' : path.slice(0, slash);
}

/** The names of all files: as processes see them, and as a crash would leave them. */
export interface Names {
  get(path: string): DiskInode | undefined;
  hasDirectory(directory: string): boolean;
  /** Makes a directory and its parents. Directories are durable at once. */
  makeDirectory(directory: string): void;
  list(directory: string): string[];
  link(path: string, inode: DiskInode): void;
  unlink(path: string): void;
  rename(from: string, to: string, inode: DiskInode): void;
  /** Starts a sync of a directory, or of one name in it. @returns a function that completes it. */
  beginSync(directory: string, name?: string): () => void;
  /** Models a power failure, for the names and the content of all files. */
  crash(rng: Rng): void;
  /** The paths of the files that take room on the disk. */
  paths(): string[];
  /** The directories and files that processes see, all durable. It shares nothing with this one. */
  copy(watchers: Iterable<(bytes: Uint8Array) => void>): Names;
}

/** The names of a disk that only the `Disk` interface reaches: plain paths, without links or real files. */
export class DiskNames implements Names {
  #seen = new Map<string, DiskInode>();
  #durable = new Map<string, DiskInode>();
  #pending: NameChange[] = [];
  readonly #directories = new Set(['/', '.']);

  get(path: string): DiskInode | undefined {
    return this.#seen.get(path);
  }

  hasDirectory(directory: string): boolean {
    return this.#directories.has(directory);
  }

  directories(): string[] {
    return [...this.#directories];
  }

  makeDirectory(directory: string): void {
    for (let path = directory; !this.#directories.has(path); path = directoryOf(path)) {
      this.#directories.add(path);
    }
  }

  list(directory: string): string[] {
    const names: string[] = [];
    for (const path of [...this.#seen.keys(), ...this.#directories]) {
      if (path !== directory && directoryOf(path) === directory && path !== '.') {
        names.push(nameOf(path));
      }
    }
    return names.sort();
  }

  link(path: string, inode: DiskInode): void {
    this.#change({ directories: [directoryOf(path)], links: [[path, inode]] });
  }

  unlink(path: string): void {
    this.#change({ directories: [directoryOf(path)], links: [[path, undefined]] });
  }

  rename(from: string, to: string, inode: DiskInode): void {
    const directories = [directoryOf(from), directoryOf(to)];
    const links = [
      [from, undefined],
      [to, inode],
    ] as const;
    this.#change({ directories, links });
  }

  beginSync(directory: string, name?: string): () => void {
    const isSynced = ({ directories, links }: NameChange): boolean =>
      directories.includes(directory) &&
      (name === undefined || links.some(([path]) => nameOf(path) === name));
    const changes = this.#pending.filter(isSynced);
    return () => {
      const synced = new Set(changes);
      for (const change of this.#pending) {
        if (synced.has(change)) applyChange(this.#durable, change);
      }
      this.#pending = this.#pending.filter((change) => !synced.has(change));
    };
  }

  /**
   * Models a crash: a prefix of random length of the pending changes survives, because a file
   * system writes its journal in order.
   */
  crash(rng: Rng): void {
    const inodes = this.#inodes();
    const keptCount = randomBelow(rng, this.#pending.length + 1);
    for (const change of this.#pending.slice(0, keptCount)) applyChange(this.#durable, change);
    this.#pending = [];
    this.#seen = new Map(this.#durable);
    for (const inode of inodes) inode.crash(rng);
  }

  /** Every file that has a name, or may have one after a crash: each once, in a fixed order. */
  #inodes(): Set<DiskInode> {
    const inodes = new Set([...this.#durable.values(), ...this.#seen.values()]);
    for (const { links } of this.#pending) {
      for (const [, inode] of links) if (inode !== undefined) inodes.add(inode);
    }
    return inodes;
  }

  paths(): string[] {
    return [...this.#seen.keys()].sort();
  }

  copy(watchers: Iterable<(bytes: Uint8Array) => void>): DiskNames {
    const copy = new DiskNames();
    for (const directory of this.#directories) copy.#directories.add(directory);
    for (const [path, inode] of this.#seen) copy.#seen.set(path, inode.copy(watchers));
    copy.#durable = new Map(copy.#seen);
    return copy;
  }

  #change(change: NameChange): void {
    applyChange(this.#seen, change);
    this.#pending.push(change);
  }
}

function applyChange(names: Map<string, DiskInode>, change: NameChange): void {
  for (const [path, inode] of change.links) {
    if (inode === undefined) names.delete(path);
    else names.set(path, inode);
  }
}
