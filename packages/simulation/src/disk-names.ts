import type { Rng } from '@konsul/runtime';
import type { DiskInode } from './disk-inode.js';
import type { NameChangeKind } from './disk-name-merge.js';
import { PendingNames } from './disk-pending-names.js';
import type { DiskVolume } from './disk-volume.js';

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
  /** Every file that has a name, or may have one after a crash: each once, in a fixed order. */
  inodes(): Set<DiskInode>;
  /** The paths of the files that take room on the disk. */
  paths(): string[];
  /** The directories and files that processes see, all durable. It shares nothing with this one. */
  copy(volume: DiskVolume): Names;
}

/** The names of a disk that only the `Disk` interface reaches: plain paths, without links or real files. */
export class DiskNames implements Names {
  #seen = new Map<string, DiskInode>();
  #durable = new Map<string, DiskInode>();
  readonly #pending: PendingNames<string, DiskInode>;
  readonly #directories = new Set(['/', '.']);

  constructor(volume: DiskVolume) {
    this.#pending = new PendingNames(volume, ({ key, entry }) => put(this.#durable, key, entry));
  }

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
    this.#change('creation', [path, inode]);
  }

  unlink(path: string): void {
    this.#change('removal', [path, undefined]);
  }

  rename(from: string, to: string, inode: DiskInode): void {
    this.#change('rename', [from, undefined], [to, inode]);
  }

  beginSync(directory: string, name?: string): () => void {
    return this.#pending.beginSync(directory, name);
  }

  crash(rng: Rng): void {
    const inodes = this.inodes();
    this.#pending.crash(rng);
    this.#seen = new Map(this.#durable);
    for (const inode of inodes) inode.crash(rng);
  }

  inodes(): Set<DiskInode> {
    return new Set([...this.#durable.values(), ...this.#seen.values(), ...this.#pending.entries()]);
  }

  paths(): string[] {
    return [...this.#seen.keys()].sort();
  }

  copy(volume: DiskVolume): DiskNames {
    const copy = new DiskNames(volume);
    for (const directory of this.#directories) copy.#directories.add(directory);
    for (const [path, inode] of this.#seen) copy.#seen.set(path, inode.copy(volume));
    copy.#durable = new Map(copy.#seen);
    return copy;
  }

  #change(kind: NameChangeKind, ...links: [path: string, inode: DiskInode | undefined][]): void {
    const made = links.map(([key, entry]) => {
      const place = { directory: directoryOf(key), name: nameOf(key) };
      return { place, key, entry, wasFree: !this.#seen.has(key), kind };
    });
    for (const { key, entry } of made) put(this.#seen, key, entry);
    this.#pending.add(made);
  }
}

function put(names: Map<string, DiskInode>, path: string, inode: DiskInode | undefined): void {
  if (inode === undefined) names.delete(path);
  else names.set(path, inode);
}
