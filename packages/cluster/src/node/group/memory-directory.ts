import { createMemoryLogStore, createMemorySnapshotStore, type SnapshotStore } from '@konsul/raft';
import { serverId } from '../../core/group-kind.js';
import { COPY_EXPECT, type OwnServer } from '../../core/member.js';
import { randomId } from '../host.js';
import {
  countAppends,
  type Directory,
  type DirectoryOptions,
  newServer,
  unusable,
} from './server-directory.js';

/** Stands in for the directory of a copy. It touches no disk, and each `load` gives a new server. */
export class MemoryDirectory implements Directory {
  /** The voters' logs grow by as much, which a copy's writes must allow for. */
  appendedBytes = 0;
  readonly isLogWaiting = false;
  readonly measurement: undefined;
  readonly path = 'the memory of this copy';
  readonly logBytesMax: number;
  readonly #options: Omit<DirectoryOptions, 'path'>;

  constructor(options: Omit<DirectoryOptions, 'path'>) {
    this.logBytesMax = options.logBytesMax;
    this.#options = options;
  }

  async load(): Promise<OwnServer> {
    const { kind, host } = this.#options;
    return newServer(serverId(kind, randomId(host.rng)), COPY_EXPECT);
  }

  /** A copy starts one Raft node for each id, so each call gives new stores. */
  storesOf(): ReturnType<Directory['storesOf']> {
    return {
      logStore: countAppends(this, createMemoryLogStore()),
      snapshotStore: readOnce(createMemorySnapshotStore()),
    };
  }

  unusable(reason: string, cause?: unknown): ReturnType<Directory['unusable']> {
    return unusable(this.path, reason, cause);
  }

  readonly measure: () => Promise<undefined> = nothing;
  readonly save: () => Promise<undefined> = nothing;
  readonly saveFile: () => Promise<undefined> = nothing;
  readonly probe: () => Promise<undefined> = nothing;
  readonly keepFirstCopy: () => Promise<undefined> = nothing;
  readonly removeLog: () => Promise<undefined> = nothing;
  readonly close: () => Promise<undefined> = nothing;
}

async function nothing(): Promise<undefined> {
  return undefined;
}

/** Drops the bytes of the leader's snapshot when they are read, or the data would stay in memory twice. */
function readOnce(store: SnapshotStore): SnapshotStore {
  return {
    create: (description) => store.create(description),
    list: () => store.list(),
    prune: (ids) => store.prune(ids),
    async open(id, offsetBytes) {
      const reader = await store.open(id, offsetBytes);
      const empty = await store.create(reader.metadata);
      await empty.commit();
      return reader;
    },
  };
}
