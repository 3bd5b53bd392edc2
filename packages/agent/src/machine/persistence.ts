import { createHash } from 'node:crypto';
import { type Disk, type Logger, writeFileAtomically } from '@konsul/runtime';
import {
  type PersistedCheck,
  type PersistedService,
  readPersistedCheck,
  readPersistedService,
  writePersisted,
} from './persisted-files.js';

/** The services and checks that the API had registered before a restart. */
export interface PersistedDefinitions {
  readonly services: readonly PersistedService[];
  readonly checks: readonly PersistedCheck[];
}

/** The kind of a stored registration. A service and a check may have the same id. */
export type DefinitionKind = 'service' | 'check';

/**
 * Stored registrations that this release cannot use: their file is damaged, or a later release
 * wrote it. They still exist, so the catalogue must keep them.
 */
export interface UnreadDefinitions {
  has(kind: DefinitionKind, id: string): boolean;
  /** The paths of these files, for operators. */
  readonly paths: readonly string[];
}

/**
 * Stores the services and checks that were registered over the API, so that they survive a restart.
 * Promises resolve once a change is on disk. If the same service or check changes several times in
 * quick succession, the intermediate versions may be skipped.
 */
export interface DefinitionStore {
  /**
   * Reads all stored registrations. If a file is unreadable, logs its path and does not change it.
   */
  load(): Promise<PersistedDefinitions>;
  /**
   * The unreadable registrations that `load` found. A registration drops out of this set when it is
   * saved or removed.
   */
  readonly unread: UnreadDefinitions;
  /**
   * Marks a registration as unreadable because it cannot be used, even though its file could be
   * loaded.
   */
  setAside(kind: DefinitionKind, id: string): void;
  saveService(service: PersistedService): Promise<void>;
  saveCheck(check: PersistedCheck): Promise<void>;
  /** Removes a service's file, if there is one. */
  removeService(id: string): Promise<void>;
  /** Removes a check's file, if there is one. */
  removeCheck(id: string): Promise<void>;
  /** Resolves once no file is being written, even if some writes have failed. */
  settled(): Promise<void>;
}

/** A store for agents without a data directory: it stores nothing. */
export const forgetfulStore: DefinitionStore = {
  load: () => Promise.resolve({ services: [], checks: [] }),
  unread: { has: () => false, paths: [] },
  setAside: () => undefined,
  saveService: () => Promise.resolve(),
  saveCheck: () => Promise.resolve(),
  removeService: () => Promise.resolve(),
  removeCheck: () => Promise.resolve(),
  settled: () => Promise.resolve(),
};

/** Stores each service and check in a JSON file of its own under `services/` and `checks/`. */
export function createDiskStore(
  { path, disk }: { readonly path: string; readonly disk: Disk },
  logger: Logger,
): DefinitionStore {
  const directories = { service: `${path}/services`, check: `${path}/checks` };
  const writer = new FileWriter(disk);
  // The paths of the unreadable files. A registration can still be looked up here, because its
  // file's name is derived from its id.
  const unread = new Set<string>();
  const pathOf = (kind: DefinitionKind, id: string): string =>
    `${directories[kind]}/${fileName(id)}`;
  const load = <Content>(
    kind: DefinitionKind,
    read: (bytes: Uint8Array) => Content,
  ): Promise<Content[]> =>
    loadAll(directories[kind], { disk, logger, read, onUnread: (file) => void unread.add(file) });
  const replace = async (
    kind: DefinitionKind,
    id: string,
    bytes: Uint8Array | undefined,
  ): Promise<void> => {
    unread.delete(pathOf(kind, id));
    await writer.replace(directories[kind], fileName(id), bytes);
  };
  return {
    load: async () => ({
      services: await load('service', readPersistedService),
      checks: await load('check', readPersistedCheck),
    }),
    unread: {
      has: (kind, id) => unread.has(pathOf(kind, id)),
      get paths() {
        return [...unread];
      },
    },
    setAside: (kind, id) => void unread.add(pathOf(kind, id)),
    saveService: (content) => replace('service', content.service.id, writePersisted(content)),
    saveCheck: (content) =>
      replace('check', content.registration.id ?? '', writePersisted(content)),
    removeService: (id) => replace('service', id, undefined),
    removeCheck: (id) => replace('check', id, undefined),
    settled: () => writer.settled(),
  };
}

/** The file name for an id: its hash, since an id may contain characters that file names cannot. */
function fileName(id: string): string {
  return `${createHash('sha256').update(id).digest('hex')}.json`;
}

async function loadAll<Content>(
  directory: string,
  options: {
    readonly disk: Disk;
    readonly logger: Logger;
    readonly read: (bytes: Uint8Array) => Content;
    readonly onUnread: (path: string) => void;
  },
): Promise<Content[]> {
  const { disk, logger, read, onUnread } = options;
  await disk.makeDirectory(directory);
  const loaded: Content[] = [];
  for (const name of await disk.list(directory)) {
    const path = `${directory}/${name}`;
    // A crash interrupted the writing of this file, so remove it.
    if (name.endsWith('.json.new')) await disk.remove(path);
    if (!name.endsWith('.json')) continue;
    try {
      loaded.push(read(await disk.readFile(path)));
    } catch (error) {
      onUnread(path);
      const message = 'a definition cannot be read; its file and the catalogue are left alone';
      logger.warn(message, { path, error });
    }
  }
  return loaded;
}

interface PendingFile {
  readonly directory: string;
  readonly name: string;
  /** The new content; undefined: remove the file. */
  bytes: Uint8Array | undefined;
  readonly waiters: { readonly resolve: () => void; readonly reject: (error: unknown) => void }[];
}

/**
 * Writes files one after the other. If several contents wait for the same file, only the last one
 * is written.
 */
class FileWriter {
  readonly #disk: Disk;
  readonly #pending = new Map<string, PendingFile>();
  #writing: Promise<void> | undefined;

  constructor(disk: Disk) {
    this.#disk = disk;
  }

  replace(directory: string, name: string, bytes: Uint8Array | undefined): Promise<void> {
    const key = `${directory}/${name}`;
    const file = this.#pending.get(key) ?? { directory, name, bytes, waiters: [] };
    file.bytes = bytes;
    this.#pending.set(key, file);
    const isDone = new Promise<void>((resolve, reject) => file.waiters.push({ resolve, reject }));
    this.#writing ??= this.#writeAll();
    return isDone;
  }

  async settled(): Promise<void> {
    await this.#writing;
  }

  async #writeAll(): Promise<void> {
    for (const [key, file] of this.#pending) {
      this.#pending.delete(key);
      try {
        await this.#write(file);
        for (const { resolve } of file.waiters) resolve();
      } catch (error) {
        for (const { reject } of file.waiters) reject(error);
      }
    }
    this.#writing = undefined;
  }

  async #write({ directory, name, bytes }: PendingFile): Promise<void> {
    if (bytes !== undefined) {
      await writeFileAtomically(this.#disk, directory, name, bytes);
      return;
    }
    await this.#disk.remove(`${directory}/${name}`);
    await this.#disk.syncDirectory(directory);
  }
}
