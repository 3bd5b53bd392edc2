import { EventEmitter, on } from 'node:events';
import fs from 'node:fs';
import { posix } from 'node:path';
import timers from 'node:timers';
import { perProcess } from '../node-apis/node-process.js';
import type { Patches } from '../node-apis/patches.js';
import { encode } from './binding-calls.js';
import { type Entry, isWithin, type Place, pathOf } from './entries.js';
import type { ChangeListener } from './file-tree.js';
import { pathText } from './opendir.js';
import { performNow } from './perform.js';
import type { ProcessFiles } from './process-files.js';
import { withFiles } from './with-files.js';

type Listener = (...values: unknown[]) => void;

interface Options {
  readonly persistent?: boolean;
  readonly recursive?: boolean;
  readonly encoding?: BufferEncoding | 'buffer';
  readonly signal?: AbortSignal;
  readonly interval?: number;
  readonly bigint?: boolean;
  readonly ignore?: unknown;
}

/** Node's default for `watchFile`. */
const INTERVAL_MS = 5007;
const pollersOf = perProcess(() => new Map<string, Poller>());

/** Watchers see the changes of their node's disk, and none of the real one. */
export function patchWatchers(patches: Patches): void {
  withFiles(patches, fs, 'watch', ({ files }, path: fs.PathLike, ...rest: unknown[]) => {
    const [options, listener] = optionsAndListener(rest);
    const watcher = new Watcher(files, pathText(path), options);
    return listener === undefined ? watcher : watcher.on('change', listener);
  });
  withFiles(
    patches,
    fs.promises,
    'watch',
    async function* ({ files }, path: string, given: unknown) {
      const [options] = optionsAndListener([given]);
      const watcher = new Watcher(files, pathText(path), options);
      try {
        for await (const [eventType, filename] of on(watcher, 'change', { signal: options.signal }))
          yield { eventType, filename };
      } finally {
        watcher.close();
      }
    },
  );
  withFiles(patches, fs, 'watchFile', ({ files, real }, given: fs.PathLike, ...rest: unknown[]) => {
    const [options, listener] = optionsAndListener(rest);
    if (listener === undefined) return real(given, ...rest);
    const path = files.absolute(pathText(given));
    const pollers = pollersOf(files.node);
    const poller = pollers.get(path) ?? new Poller(files, path, options);
    pollers.set(path, poller);
    return poller.on('change', listener);
  });
  withFiles(patches, fs, 'unwatchFile', ({ files }, path: fs.PathLike, listener?: Listener) => {
    const poller = pollersOf(files.node).get(files.absolute(pathText(path)));
    if (listener !== undefined) poller?.off('change', listener);
    if (listener === undefined || poller?.listenerCount('change') === 0) poller?.stop();
  });
}

function optionsAndListener([first, second]: unknown[]): [Options, Listener | undefined] {
  const listener = [first, second].find((value) => typeof value === 'function');
  return [Object(typeof first === 'string' ? { encoding: first } : first), listener as Listener];
}

/** Reports events as inotify does: those of a directory's entries, or those of one file under any name. */
class Watcher extends EventEmitter {
  readonly #files: ProcessFiles;
  readonly #listener: ChangeListener;
  readonly #hold = (): boolean => this.#isReferenced;
  #isReferenced: boolean;

  constructor(files: ProcessFiles, path: string, options: Options) {
    super();
    const { node, tree } = files;
    if (options.ignore !== undefined) files.refuse('the option ignore of fs.watch');
    const run = (): Entry => files.find(path).entry;
    const watched = performNow(files, {
      syscall: 'watch',
      kind: 'read',
      paths: [path],
      run,
    }) as Entry;
    const nameOf = (place: Place, entry: Entry | undefined): string | undefined => {
      if (entry === watched) return posix.basename(path);
      if (place.directory === watched) return place.name;
      if (!options.recursive || !isWithin(place.directory, watched)) return undefined;
      return posix.relative(pathOf(watched.place), pathOf(place));
    };
    const emit = node.bind((event: string, name: string) => {
      if (tree.listeners.has(this.#listener))
        this.emit('change', event, encode(name, options.encoding));
    });
    this.#files = files;
    this.#isReferenced = options.persistent !== false;
    this.#listener = (event, place, entry) => {
      const name = nameOf(place, entry);
      if (!node.isAlive()) tree.listeners.delete(this.#listener);
      else if (name !== undefined) node.defer(() => emit(event, name));
    };
    tree.listeners.add(this.#listener);
    node.holds.add(this.#hold);
    if (options.signal?.aborted) this.close();
    options.signal?.addEventListener('abort', () => this.close());
  }

  close(): void {
    const { node, tree } = this.#files;
    node.holds.delete(this.#hold);
    if (tree.listeners.delete(this.#listener)) node.defer(() => this.emit('close'));
  }

  ref(): this {
    this.#isReferenced = true;
    return this;
  }

  unref(): this {
    this.#isReferenced = false;
    return this;
  }
}

/** Compares the `stat` of a path on the node's clock. A missing file has zeros in all fields. */
class Poller extends EventEmitter {
  readonly #timer: NodeJS.Timeout;
  readonly #forget: () => void;

  constructor(
    files: ProcessFiles,
    path: string,
    { interval, bigint = false, persistent }: Options,
  ) {
    super();
    const look = (): fs.Stats | fs.BigIntStats =>
      files.entryAt(path, true) ? fs.statSync(path, { bigint }) : emptyStats(bigint);
    const versionOf = ({ ino, size, mode, mtimeMs, ctimeMs }: typeof previous): string =>
      [ino, size, mode, mtimeMs, ctimeMs].join();
    let previous = look();
    if (!previous.ino) files.node.defer(() => this.emit('change', previous, previous));
    this.#forget = () => pollersOf(files.node).delete(path);
    this.#timer = timers.setInterval(() => {
      const [before, current] = [previous, look()];
      previous = current;
      if (versionOf(before) !== versionOf(current)) this.emit('change', current, before);
    }, interval ?? INTERVAL_MS);
    if (persistent === false) this.unref();
  }

  stop(): void {
    timers.clearInterval(this.#timer);
    this.#forget();
  }

  ref(): this {
    this.#timer.ref();
    return this;
  }

  unref(): this {
    this.#timer.unref();
    return this;
  }
}

function emptyStats(bigint: boolean): fs.Stats | fs.BigIntStats {
  const stats = fs.statSync('/', { bigint });
  for (const [name, value] of Object.entries(stats)) {
    const zero = typeof value === 'object' ? new Date(0) : bigint ? 0n : 0;
    Reflect.set(stats, name, zero);
  }
  return stats;
}
