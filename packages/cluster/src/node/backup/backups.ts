import { isRaftError, type SnapshotReader } from '@konsul/raft';
import { methodError } from '@konsul/rpc';
import { Cancellation, type CancelSignal } from '@konsul/runtime';
import { ClusterError, closedError, isClusterError, reasonOf } from '../../errors.js';
import type { BackupInfo } from '../../group.js';
import { DEFAULT_TIMEOUT_MS, OWN_PREFIX } from '../../options.js';
import type { WaitOptions } from '../../wait-options.js';
import { takeFreshSnapshot } from '../copy/fresh-snapshot.js';
import type { GroupServer, GroupServerParts } from '../group/group-server.js';
import { abortedError, sleep } from '../waiting.js';
import { saveBackup } from './backup-file.js';
import { type BackupHead, encodeBackup } from './backup-format.js';

/** The request is empty. The answers, joined, are the bytes of a backup. Errors have the cluster's codes. */
export const BACKUP_METHOD: string = `${OWN_PREFIX}backup`;
/** A backup that is given up waits this long for its disk, to remove the unfinished file. */
const CLEAN_UP_MS = 1_000;

/** The facts about this member's copy that decide whether a snapshot of it is sound. */
export interface BackupSource {
  /** Resolves when the copy holds every command that was answered before, and agrees with the leader's. */
  read(options: WaitOptions): Promise<void>;
  repairCount(): number;
}

/**
 * Makes backups from Raft's snapshots. An image of its own would be held open for as long as the
 * slowest reader takes, and SQLite can give a second image only by blocking the process.
 */
export class Backups {
  readonly #server: GroupServer;
  readonly #source: BackupSource;
  readonly #parts: GroupServerParts;

  constructor(server: GroupServer, source: BackupSource, parts: GroupServerParts) {
    this.#server = server;
    this.#source = source;
    this.#parts = parts;
    parts.links.handle(BACKUP_METHOD, ({ cancellation }) => this.#send(cancellation));
  }

  async save(file: string, { timeoutMs, signal }: WaitOptions): Promise<BackupInfo> {
    const { clock, disk, rng } = this.#parts.host;
    const { end, release } = this.#endOf(signal);
    const expire = (): void => {
      const reason = this.#server.status.problem ?? 'a large state needs a larger timeoutMs';
      end.abort(
        new ClusterError('TIMEOUT', `the backup is not done after ${timeoutMs} ms: ${reason}`),
      );
    };
    const cancelTimer = timeoutMs && clock.schedule(clock.nowMs() + timeoutMs, expire);
    const done = new Cancellation();
    try {
      const saving = saveBackup(disk, file, this.#chunks(end, timeoutMs), rng);
      return await unlessEnded(saving, end, () => sleep(clock, CLEAN_UP_MS, done));
    } finally {
      done.abort();
      release();
      if (cancelTimer) cancelTimer();
    }
  }

  async *#send(cancellation: CancelSignal | undefined): AsyncGenerator<Uint8Array> {
    const { end, release } = this.#endOf(cancellation);
    try {
      yield* this.#chunks(end);
    } catch (error) {
      throw isClusterError(error) ? methodError(error.code, error.detail) : error;
    } finally {
      release();
    }
  }

  /** The reason of `end` is the error to throw. */
  #endOf(signal: CancelSignal | undefined): { end: Cancellation; release: () => void } {
    const { closing } = this.#parts;
    const end = new Cancellation();
    const check = (): void => {
      if (closing.aborted) end.abort(closedError());
      if (signal?.aborted === true) end.abort(abortedError(signal));
    };
    check();
    for (const one of [closing, signal]) one?.addEventListener('abort', check);
    const release = (): void => {
      for (const one of [closing, signal]) one?.removeEventListener('abort', check);
    };
    return { end, release };
  }

  async *#chunks(end: Cancellation, waitMs = DEFAULT_TIMEOUT_MS): AsyncGenerator<Uint8Array> {
    let snapshot: SnapshotReader | undefined;
    try {
      snapshot = await this.#openSnapshot(end, waitMs);
      for await (const chunk of encodeBackup(this.#headOf(snapshot), snapshot.data)) {
        if (end.aborted) throw end.reason;
        yield chunk;
      }
    } catch (cause) {
      if (end.aborted) throw end.reason;
      if (isClusterError(cause)) throw cause;
      const detail = `the snapshot for the backup has failed: ${reasonOf(cause)}`;
      throw new ClusterError('BACKUP_FAILED', detail, { cause });
    } finally {
      await snapshot?.data[Symbol.asyncIterator]().return?.();
    }
  }

  /** The second read compares the outcomes of all commands that the snapshot holds. */
  async #openSnapshot(end: Cancellation, waitMs: number): Promise<SnapshotReader> {
    const { directory, state, host } = this.#parts;
    const server = this.#server;
    const read = (): Promise<void> =>
      this.#source.read({ timeoutMs: waitMs, signal: end.abortSignal });
    for (const endMs = host.clock.nowMs() + waitMs; host.clock.nowMs() < endMs; ) {
      await read();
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

  #headOf({ metadata }: SnapshotReader): BackupHead {
    const { state, port, host } = this.#parts;
    return {
      cluster: port.pool.identity.datacenter,
      takenAtMs: Math.floor(host.clock.wallMs()),
      machine: state.storage.isOnDisk ? 'disk' : 'memory',
      index: metadata.index,
      fencingToken: this.#server.status.raft?.status().term ?? metadata.term,
    };
  }
}

/** The result of `work`, unless `end` fires and `grace` passes first. */
function unlessEnded<Value>(
  work: Promise<Value>,
  end: Cancellation,
  grace: () => Promise<void> = () => Promise.resolve(),
): Promise<Value> {
  return new Promise((resolve, reject) => {
    const giveUp = (): void => void grace().then(() => reject(end.reason));
    if (end.aborted) giveUp();
    end.addEventListener('abort', giveUp);
    work.then(resolve, reject).finally(() => end.removeEventListener('abort', giveUp));
  });
}
