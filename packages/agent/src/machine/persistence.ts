import { createHash } from 'node:crypto';
import { createSystemRng, type Disk, isNoSpace, type Rng } from '@konsul/runtime/internal';
import type { DataDirectory } from '../config/data-directory.js';
import { FileWriter } from '../config/file-writer.js';
import { CheckFiles, type ReportedCheck } from './check-files.js';
import {
  type PersistedCheck,
  type PersistedService,
  readPersistedService,
  reasonOf,
  type Salvaged,
  salvage,
  writePersisted,
} from './persisted-files.js';

/** The services and checks that the API had registered before a restart. */
export interface PersistedDefinitions {
  readonly services: readonly PersistedService[];
  readonly checks: readonly PersistedCheck[];
}

/** The kind of a stored registration. A service and a check may have the same id. */
export type DefinitionKind = 'service' | 'check';

/** Names a stored registration. */
export type DefinitionKey = readonly [kind: DefinitionKind, id: string];

/** A stored registration that cannot be used, as far as it is known. */
export interface UnreadFile extends Salvaged {
  readonly kind: DefinitionKind;
  readonly path: string;
  readonly reason: string;
  /** The check, if it only waits for its service to become usable. */
  readonly waiting?: PersistedCheck;
}

/**
 * Stored registrations that this release cannot use: their file is damaged, or a later release
 * wrote it. They still exist, so the catalogue must keep them.
 */
export interface UnreadDefinitions {
  has(kind: DefinitionKind, id: string): boolean;
  get(kind: DefinitionKind, id: string): UnreadFile | undefined;
  readonly files: readonly UnreadFile[];
}

/**
 * Stores the services and checks that were registered over the API, so that they survive a restart.
 * Promises resolve once a change is on disk. If the same service or check changes several times in
 * quick succession, the intermediate versions may be skipped.
 */
export interface DefinitionStore {
  /** Reads all stored registrations. An unreadable file stays as it is. */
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
  setAside(file: Omit<UnreadFile, 'path'> & { readonly id: string }): void;
  /** Adds facts to the unreadable file of this id, if there is one. */
  identify(kind: DefinitionKind, facts: Salvaged & { readonly id: string }): void;
  /**
   * Saves a service once the changes of the registrations `after` are on disk. A service without
   * checks counts as healthy, so neither a crash nor a full disk may leave it without them.
   */
  saveService(service: PersistedService, after?: readonly DefinitionKey[]): Promise<void>;
  saveCheck(check: PersistedCheck): Promise<void>;
  /**
   * Saves a heartbeat. One that only extends the saved deadline is not synced: it survives the death
   * of the process, but a power failure may bring back an earlier deadline.
   */
  renewCheck(check: ReportedCheck): Promise<void>;
  /** Removes a service's file, if there is one. */
  removeService(id: string): Promise<void>;
  /** Removes a check's file, if there is one, once the changes of `after` are on disk. */
  removeCheck(id: string, after?: readonly DefinitionKey[]): Promise<void>;
  /** The error of a change that is still not on disk; undefined: there is none. */
  failure(): unknown;
  /** Repeats the failed changes. Never rejects. */
  retry(): Promise<void>;
  /**
   * Syncs the deadlines of all heartbeats. Resolves once no file is being written, even if some
   * writes have failed.
   */
  close(): Promise<void>;
}

/** A store for agents without a data directory: it stores nothing. */
export const forgetfulStore: DefinitionStore = {
  load: () => Promise.resolve({ services: [], checks: [] }),
  unread: { has: () => false, get: () => undefined, files: [] },
  identify: () => undefined,
  failure: () => undefined,
  retry: () => Promise.resolve(),
  setAside: () => undefined,
  saveService: () => Promise.resolve(),
  saveCheck: () => Promise.resolve(),
  renewCheck: () => Promise.resolve(),
  removeService: () => Promise.resolve(),
  removeCheck: () => Promise.resolve(),
  close: () => Promise.resolve(),
};

/** Stores each service and check in a JSON file of its own under `services/` and `checks/`. */
export function createDiskStore(
  { path: root, disk, writes }: Pick<DataDirectory, 'path' | 'disk' | 'writes'>,
  rng: Rng = createSystemRng(),
): DefinitionStore {
  const writer = new FileWriter(disk);
  // The unreadable files by path. A registration can still be looked up here, because its file's
  // name is derived from its id.
  const unread = new Map<string, UnreadFile>();
  const pathOf = (kind: DefinitionKind, id: string): string => `${root}/${kind}s/${fileName(id)}`;
  const load = <Content>(
    kind: DefinitionKind,
    read: (bytes: Uint8Array) => Content,
  ): Promise<Content[]> =>
    loadAll(`${root}/${kind}s`, {
      disk,
      read,
      onUnread(path, reason, facts) {
        const isIdSound = facts.id !== undefined && pathOf(kind, facts.id) === path;
        unread.set(path, { kind, path, reason, ...(isIdSound && facts) });
      },
    });
  const saveAll = (): Promise<void> => writer.retryWithSpace();
  const replace = (
    key: DefinitionKey,
    bytes: Uint8Array | undefined,
    after: readonly DefinitionKey[] = [],
    isUnordered = false,
  ): Promise<void> => {
    const path = pathOf(...key);
    unread.delete(path);
    const done = writer.replace({
      path,
      bytes,
      after: after.map((other) => pathOf(...other)),
      isUnordered,
    });
    if (writes?.isWaiting)
      done.catch(
        (error: unknown) => isNoSpace(error) && writes.repeat('definitions', error, saveAll),
      );
    return done;
  };
  const checkFiles = new CheckFiles({
    disk,
    directory: `${root}/checks`,
    rng,
    isWaitingForSpace: () => writes?.isWaiting === true,
    writeFile: (id, bytes, { isUnordered }) => replace(['check', id], bytes, [], isUnordered),
  });
  return {
    load: async () => ({
      services: await load('service', readPersistedService),
      checks: await checkFiles.load((read) => load('check', read)),
    }),
    unread: {
      has: (kind, id) => unread.size > 0 && unread.has(pathOf(kind, id)),
      get: (kind, id) => unread.get(pathOf(kind, id)),
      get files() {
        return [...unread.values()];
      },
    },
    setAside(file) {
      const path = pathOf(file.kind, file.id);
      unread.set(path, { path, ...file });
    },
    identify(kind, facts) {
      const file = unread.get(pathOf(kind, facts.id));
      if (file !== undefined) unread.set(file.path, { ...file, ...facts });
    },
    saveService: (content, after) =>
      replace(['service', content.service.id], writePersisted(content), after),
    saveCheck: (content) => checkFiles.save(content),
    renewCheck: (content) => checkFiles.renew(content),
    removeService: (id) => replace(['service', id], undefined),
    removeCheck: (id, after) => checkFiles.forget(id, replace(['check', id], undefined, after)),
    failure: () => writer.failure,
    retry: () => writer.retry(),
    async close() {
      await checkFiles.close();
      await writer.settled();
    },
  };
}

/** The file name for an id: its hash, since an id may contain characters that file names cannot. */
export function fileName(id: string): string {
  return `${createHash('sha256').update(id).digest('hex')}.json`;
}

/** For a removal during the start, which a client agent without its lock must leave for later. */
export function ignoreNoSpace(error: unknown): void {
  if (!isNoSpace(error)) throw error;
}

async function loadAll<Content>(
  directory: string,
  options: {
    readonly disk: Disk;
    readonly read: (bytes: Uint8Array) => Content;
    readonly onUnread: (path: string, reason: string, facts: Salvaged) => void;
  },
): Promise<Content[]> {
  const { disk, read, onUnread } = options;
  await disk.makeDirectory(directory);
  const loaded: Content[] = [];
  for (const name of await disk.list(directory)) {
    const path = `${directory}/${name}`;
    // A crash interrupted the writing of this file, so remove it.
    if (name.endsWith('.json.new')) await disk.remove(path).catch(ignoreNoSpace);
    if (!name.endsWith('.json')) continue;
    let bytes: Uint8Array = new Uint8Array();
    try {
      bytes = await disk.readFile(path);
      loaded.push(read(bytes));
    } catch (error) {
      onUnread(path, reasonOf(error), salvage(bytes));
    }
  }
  return loaded;
}
