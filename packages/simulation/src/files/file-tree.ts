import type { Rng } from '@konsul/runtime';
import { DiskInode } from '../disk-inode.js';
import type { DiskVolume } from '../disk-volume.js';
import { checksum } from '../trace.js';
import type { WaitingCrash } from '../waiting-crashes.js';
import {
  type Attributes,
  attributes,
  type Directory,
  type Entry,
  FileContent,
  fail,
  newDirectory,
  type Place,
  pathOf,
  type RegularFile,
} from './entries.js';
import { addDurably, NameJournal, type TreeChange } from './name-journal.js';
import { REAL_TIME_MS, realEntry, realNames } from './real-files.js';

/** The node that a disk belongs to, in a world where `node:fs` uses that disk. */
export interface DiskOwner {
  /** The first working directory, as an absolute path. */
  readonly cwd: string;
  readonly wallMs: () => number;
  readonly trace: (text: string) => void;
  /** Is asked at each synchronous change of a program, and returns a crash that falls into it. */
  readonly takeCrash?: () => WaitingCrash | undefined;
}

/** The end of a path. Its `name` can be `.` or `..`, and is `.` for the root. */
export interface Found extends Place {
  readonly entry: Entry | undefined;
  readonly hasSlash: boolean;
}

/** `entry` is the one that has changed, or that has lost its name. */
export type ChangeListener = (event: 'rename' | 'change', place: Place, entry?: Entry) => void;

/** The real temporary folder holds the leftovers of other runs, so a node has an empty one. */
export const TEMPORARY_FOLDER = '/tmp/simulated';
const DEVICES = ['null', 'zero', 'random', 'urandom', 'stdin', 'stdout', 'stderr'];
const LINK_COUNT_MAX = 40;
const NAME_BYTES_MAX = 255;
/** Real entries are numbered by their paths, above the node's own. */
const REAL_INO_MIN = 2 ** 32;

/** The files of one node: the real ones, with the node's changes laid over them. */
export class FileTree {
  readonly root: Directory;
  readonly journal: NameJournal;
  readonly listeners: Set<ChangeListener> = new Set();
  /** The first working directory, without symbolic links. */
  readonly home: string;
  readonly owner: DiskOwner;
  readonly #volume: DiskVolume;
  #lastIno = 1;

  /**
   * @param source - a tree to copy. The copy is all durable, and shares nothing that can change.
   * @param copies - gets the copy of each entry.
   */
  constructor(
    owner: DiskOwner,
    volume: DiskVolume,
    source?: FileTree,
    copies: Map<Entry, Entry> = new Map(),
  ) {
    this.owner = owner;
    this.#volume = volume;
    this.journal = new NameJournal(volume);
    this.home = owner.cwd;
    if (source === undefined) {
      this.root = newDirectory(attributes(1, 0o755, REAL_TIME_MS), '/');
      this.#addSystemFolders();
    } else {
      this.#lastIno = source.#lastIno;
      this.root = this.#copy(source.root, copies) as Directory;
    }
    this.root.linkCount = 1;
    this.home = pathOf(this.makeDirectories(owner.cwd).place);
  }

  child(directory: Directory, name: string): Entry | undefined {
    if (name === '.') return directory;
    if (name === '..') return directory.place?.directory ?? directory;
    if (Buffer.byteLength(name) > NAME_BYTES_MAX) fail('ENAMETOOLONG');
    const { seen, realPath } = directory;
    if (realPath === undefined || seen.has(name)) return seen.get(name);
    const path = `${realPath === '/' ? '' : realPath}/${name}`;
    const entry = realEntry(path, REAL_INO_MIN + checksum(this.shown(path)));
    if (entry !== undefined) addDurably({ directory, name }, entry);
    return entry;
  }

  list(directory: Directory): [name: string, entry: Entry][] {
    const real = directory.realPath === undefined ? [] : realNames(directory.realPath);
    return [...new Set([...real, ...directory.seen.keys()])].sort().flatMap((name) => {
      const entry = this.child(directory, name);
      return entry === undefined ? [] : [[name, entry] as [string, Entry]];
    });
  }

  /** Follows a path as Linux does. Only its last name may be missing. */
  walk(from: Directory, path: string, followsLast: boolean, links = { count: 0 }): Found {
    if (path === '') fail('ENOENT');
    const names = path.split('/').filter((name) => name !== '');
    const name = names.pop() ?? '.';
    let directory = path.startsWith('/') ? this.root : from;
    for (const step of names) {
      const next = this.walk(directory, step, true, links).entry ?? fail('ENOENT');
      directory = next.type === 'directory' ? next : fail('ENOTDIR');
    }
    const entry = this.child(directory, name);
    const hasSlash = path.endsWith('/');
    if (entry?.type !== 'link' || !followsLast) return { directory, name, entry, hasSlash };
    links.count += 1;
    if (links.count > LINK_COUNT_MAX) fail('ELOOP');
    return this.walk(directory, entry.target + (hasSlash ? '/' : ''), true, links);
  }

  /** Makes the missing directories of an absolute path. */
  makeDirectories(path: string): Directory {
    let directory = this.root;
    for (const name of path.split('/').filter((part) => part !== '')) {
      const found = this.walk(directory, name, true);
      const next = found.entry ?? this.makeDirectory(found, 0o755);
      directory = next.type === 'directory' ? next : fail('ENOTDIR');
    }
    return directory;
  }

  /** A new directory is durable at once, as on every virtual disk. */
  makeDirectory(place: Place, mode: number): Directory {
    const directory = newDirectory(this.newAttributes(mode));
    this.link(place, directory);
    this.journal.beginSync(place.directory, place.name)();
    return directory;
  }

  newAttributes(mode: number): Attributes {
    this.#lastIno += 1;
    return attributes(this.#lastIno, mode, this.owner.wallMs());
  }

  newFile(mode: number, inode: DiskInode = new DiskInode(this.#volume)): RegularFile {
    const content = new FileContent(inode);
    const file: RegularFile = { ...this.newAttributes(mode), type: 'file', content };
    this.#attach(file, inode);
    return file;
  }

  /** The content of a file, ready for changes. That of a real file is copied, and counts as durable. */
  inodeOf(file: RegularFile): DiskInode {
    const { inode, real } = file.content;
    if (inode !== undefined) return inode;
    const copied = new DiskInode();
    if (real !== undefined) copied.write(0, real.read());
    return this.#attach(file, copied.copy(this.#volume));
  }

  link(place: Place, entry: Entry): void {
    this.#change({ kind: 'creation', links: [[place, entry]] });
  }

  unlink(place: Place): void {
    this.#change({ kind: 'removal', links: [[place, undefined]] });
  }

  rename(from: Place, to: Place, entry: Entry): void {
    const links = [
      [from, undefined],
      [to, entry],
    ] as const;
    this.#change({ kind: 'rename', links });
  }

  /** Notes a change of an entry's content or attributes. */
  touch(entry: Entry): void {
    entry.ctimeMs = this.owner.wallMs();
    if (entry.place === undefined || entry.linkCount === 0) return;
    for (const listener of this.listeners) listener('change', entry.place, entry);
  }

  /** The files that the node has made or changed, with their places. */
  *ownFiles(directory: Directory = this.root): Generator<[Place, RegularFile]> {
    for (const [name, entry] of directory.seen) {
      if (entry?.type === 'directory') yield* this.ownFiles(entry);
      else if (entry?.type === 'file' && entry.content.real === undefined)
        yield [{ directory, name }, entry];
    }
  }

  /** Models a power failure, and traces each loss. */
  crash(rng: Rng): void {
    const lines = new Set<string>();
    for (const { kind, place, entry } of this.journal.crash(rng)) {
      lines.add(
        `${this.nameOf(place, entry)}: the ${kind} was undone, as its directory was not synced`,
      );
    }
    for (const [place, file] of this.ownFiles()) {
      const loss = crashContent(this.inodeOf(file), rng);
      if (loss !== undefined) lines.add(`${this.nameOf(place)}: ${loss}`);
    }
    for (const line of lines) this.owner.trace(`file lost ${line}`);
  }

  /** A path for the trace. Below the first working directory, it does not depend on that one's place. */
  shown(path: string): string {
    const prefix = this.home === '/' ? '/' : `${this.home}/`;
    const short = path.startsWith(prefix) ? path.slice(prefix.length) : path;
    if (path === this.home) return '.';
    return short.replace(/\p{Cc}/gu, (character) => encodeURIComponent(character));
  }

  /** As `shown`, with a slash after a directory. */
  nameOf(place: Place | undefined, entry?: Entry): string {
    const path = this.shown(pathOf(place));
    return entry?.type === 'directory' && path !== '/' ? `${path}/` : path;
  }

  /** Returns a copy that no crash reaches, and a function that finds any entry's copy, even of one without a name. */
  scratchCopy(volume: DiskVolume): [FileTree, <Kind extends Entry>(entry: Kind) => Kind] {
    const copies = new Map<Entry, Entry>();
    const owner = { cwd: '/', wallMs: this.owner.wallMs, trace: () => undefined };
    const tree = new FileTree(owner, volume, this, copies);
    const copyOf = <Kind extends Entry>(entry: Kind): Kind =>
      (copies.get(entry) ?? Object.assign(tree.#copy(entry, copies), { place: undefined })) as Kind;
    return [tree, copyOf];
  }

  #change(change: TreeChange): void {
    if (change.links.some(([{ directory }]) => directory.linkCount === 0)) fail('ENOENT');
    const formers = change.links.map(([{ directory, name }]) => directory.seen.get(name));
    this.journal.add(change);
    for (const entry of [...formers, ...change.links.map(([, linked]) => linked)])
      if (entry !== undefined) entry.ctimeMs = this.owner.wallMs();
    for (const [at, [place]] of change.links.entries()) {
      place.directory.mtimeMs = this.owner.wallMs();
      place.directory.ctimeMs = place.directory.mtimeMs;
      for (const listener of this.listeners) listener('rename', place, formers[at]);
    }
  }

  #attach(file: RegularFile, inode: DiskInode): DiskInode {
    file.content.inode = inode;
    inode.onChange = () => {
      file.content.real = undefined;
      file.mtimeMs = this.owner.wallMs();
      this.touch(file);
    };
    return inode;
  }

  /** The real `/proc` and `/sys` change all the time, so the node's are empty. */
  #addSystemFolders(): void {
    const addEmpty = (directory: Directory, name: string): Directory => {
      const empty = newDirectory(this.newAttributes(0o755));
      addDurably({ directory, name }, empty);
      return empty;
    };
    addEmpty(this.root, 'proc');
    addEmpty(this.root, 'sys');
    addEmpty(this.makeDirectories('/tmp'), TEMPORARY_FOLDER.slice('/tmp/'.length));
    const directory = addEmpty(this.root, 'dev');
    for (const name of DEVICES)
      addDurably(
        { directory, name },
        { ...this.newAttributes(0o666), type: 'device', device: name },
      );
  }

  #copy(entry: Entry, copies: Map<Entry, Entry>): Entry {
    let copy: Entry = { ...entry, linkCount: 0 };
    if (entry.type === 'directory') {
      copy = newDirectory(copy, entry.realPath);
      for (const [name, child] of entry.seen)
        addDurably(
          { directory: copy, name },
          child && (copies.get(child) ?? this.#copy(child, copies)),
        );
    } else if (copy.type === 'file') {
      const { real, inode = new DiskInode() } = copy.content;
      const source = real ?? inode.copy(this.#volume);
      copy = { ...copy, content: new FileContent(source) };
      if (source instanceof DiskInode) this.#attach(copy, source);
    }
    copies.set(entry, copy);
    return copy;
  }
}

/** @returns the loss in words, or undefined if the content is the same as before. */
function crashContent(inode: DiskInode, rng: Rng): string | undefined {
  const { unsyncedBytes, lostBytes, hasChanged } = inode.crash(rng);
  if (!hasChanged()) return undefined;
  if (lostBytes === 0) return 'its truncation, since the file was not synced';
  return `${lostBytes} of ${unsyncedBytes} bytes that were not synced`;
}
