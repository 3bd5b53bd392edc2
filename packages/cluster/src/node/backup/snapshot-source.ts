import { isRaftError, type SnapshotReader } from '@konsul/raft';
import type { Cancellation } from '@konsul/runtime/internal';
import { ClusterError } from '../../errors.js';
import type { WaitOptions } from '../../wait-options.js';
import type { GroupServer, GroupServerParts } from '../group/group-server.js';
import { takeFreshSnapshot } from '../state/fresh-snapshot.js';
import { unlessEnded } from '../waiting.js';
import type { Section } from './backup-format.js';

/** The facts about this member's replica that decide whether a snapshot of it is sound. */
export interface ReplicaFacts {
  /** Resolves when the replica holds every command that was answered before, and agrees with the leader's. */
  read(options: WaitOptions): Promise<void>;
  /** Brings the state up to the backup's date. */
  prepare(options: WaitOptions): Promise<unknown>;
  repairCount(): number;
}

/**
 * Gives one group's part of a backup from Raft's snapshots. An image of its own would be held open for
 * as long as the slowest reader takes, and SQLite can give a second image only by blocking the process.
 */
export class SnapshotSource {
  readonly #server: GroupServer;
  readonly #source: ReplicaFacts;
  readonly #parts: GroupServerParts;

  constructor(server: GroupServer, source: ReplicaFacts, parts: GroupServerParts) {
    this.#server = server;
    this.#source = source;
    this.#parts = parts;
  }

  /** The caller must end the iteration of `data`. */
  async open(end: Cancellation, waitMs: number): Promise<Section> {
    const { kind, state } = this.#parts;
    const { metadata, data } = await this.#openSnapshot(end, waitMs);
    return {
      name: kind,
      machine: state.storage.isOnDisk ? 'disk' : 'memory',
      index: metadata.index,
      term: this.#server.status.raft?.status().term ?? metadata.term,
      data,
    };
  }

  /** The second read compares the outcomes of all commands that the snapshot holds. */
  async #openSnapshot(end: Cancellation, waitMs: number): Promise<SnapshotReader> {
    const { directory, state, host } = this.#parts;
    const server = this.#server;
    const read = (): Promise<void> =>
      this.#source.read({ timeoutMs: waitMs, signal: end.abortSignal });
    for (const endMs = host.clock.nowMs() + waitMs; host.clock.nowMs() < endMs;) {
      await read();
      await this.#source.prepare({ timeoutMs: waitMs, signal: end.abortSignal });
      const repairCount = this.#source.repairCount();
      const isSound = (): boolean =>
        !state.hash.differs && this.#source.repairCount() === repairCount;
      const index = isSound() ? await unlessEnded(this.#takeSnapshot(), end) : undefined;
      if (index !== undefined && isSound()) {
        await read();
        const store = directory.storesOf(server.own.id, server.own.group ?? '').snapshotStore;
        const stored = (await store.list()).find((one) => one.index === index);
        if (stored !== undefined && isSound()) return store.open(stored.id);
      }
      await server.changes.next();
    }
    const reason =
      server.status.problem ??
      "this member's copy has differed from the leader's; take the backup at the leader";
    throw new ClusterError('TIMEOUT', `the backup has not begun after ${waitMs} ms: ${reason}`);
  }

  /** @returns undefined if Raft cannot take one at this moment. */
  async #takeSnapshot(): Promise<number | undefined> {
    const { raft } = this.#server.status;
    try {
      return raft && (await takeFreshSnapshot(raft));
    } catch (error) {
      if (isRaftError(error, 'REFUSED') || isRaftError(error, 'STOPPED')) return undefined;
      throw error;
    }
  }
}
