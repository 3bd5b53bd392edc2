import { createHash } from 'node:crypto';
import {
  createFileSnapshotStore,
  createWalLogStore,
  type LogStore,
  type SnapshotStore,
  type StateMachineSnapshot,
} from '@konsul/raft';
import {
  type CancelSignal,
  type DiskLock,
  secretDisk,
  writeFileAtomically,
} from '@konsul/runtime/internal';
import { segmentBytesOf } from '../../core/disk-plan.js';
import { type GroupKind, kindOf, OPENERS, serverId } from '../../core/group-kind.js';
import { AWAITED_GROUP, type OwnServer, type Server, STAGES } from '../../core/member.js';
import { ClusterError, closedError, failureOf, isClusterError, reasonOf } from '../../errors.js';
import { textOfBytes } from '../../wire/json.js';
import { type Host, randomId } from '../host.js';
import { abortedError, sleep } from '../waiting.js';
import { DiskRoom, freeReserveIfFull, type Measurement, type StateFacts } from './disk-room.js';
import { staysLocked, takeLock } from './own-locks.js';

const FORMAT = 1;
const FILE = 'server.json';
const PROBE_FILE = 'probe';
const KEPT_FILE = 'differing-copy';
const LOG_PREFIX = 'raft-';
/** A process manager may start a process before it stops the one that it replaces. */
const LOCK_WAIT_MS = 60_000;
const LOCK_RETRY_MS = 100;
const OPENED_TWICE =
  'this process has opened it already. Close that cluster first. If a reload has run your module again, keep the store on globalThis, as the guide "Reloads and restarts" shows; in Next.js, use connectStore';
export const START_EMPTY = 'Move the directory aside to start this member as a new server';

export interface DirectoryOptions {
  readonly kind: GroupKind;
  readonly path: string;
  readonly clusterName: string;
  readonly logBytesMax: number;
  readonly host: Host;
}

/** The place of a server's id, log and snapshots. */
export type Directory = Pick<ServerDirectory, keyof ServerDirectory>;

/** The short name of a group, which is Raft's `clusterId`. */
export function groupIdOf(group: string): string {
  return createHash('sha256').update(group).digest('hex').slice(0, 12);
}

/**
 * The directory of a server: its id and its group in `server.json`, and a folder for the log of each
 * group that it has entered. A log stays when the server leaves its group, so no vote is forgotten.
 */
export class ServerDirectory {
  /** The bytes of all entries that this process has given to a log. */
  appendedBytes = 0;
  /** A write of the log has found no room, which a quota can cause on a disk that seems free. */
  isLogWaiting = false;
  readonly #room: DiskRoom;
  readonly #options: DirectoryOptions;
  readonly #lock: DiskLock;
  #lastWrite: Promise<unknown> = Promise.resolve();

  constructor(options: DirectoryOptions, lock: DiskLock) {
    this.#options = options;
    this.#lock = lock;
    this.#room = new DiskRoom({ disk: options.host.disk, ...options });
  }

  get logBytesMax(): number {
    return this.#options.logBytesMax;
  }

  get path(): string {
    return this.#options.path;
  }

  /** The last one; undefined on a disk that does not tell its free space. */
  get measurement(): Measurement | undefined {
    return this.#room.last;
  }

  /** Never rejects. */
  measure(group: string | undefined, facts: Omit<StateFacts, 'folder'> = {}): Promise<void> {
    return this.#room.measure({ folder: group && this.#folderOf(group), ...facts });
  }

  /** Reads the server for a further start, or makes a new one. */
  async load(expect: number): Promise<OwnServer> {
    const { kind, path, clusterName, host } = this.#options;
    const names = await host.disk.list(path);
    if (!names.includes(FILE)) {
      if (names.some((name) => name.startsWith(LOG_PREFIX)))
        throw this.unusable(`it has a log but no ${FILE}. ${START_EMPTY}`);
      return newServer(serverId(kind, randomId(host.rng)), expect);
    }
    const saved = parse(await host.disk.readFile(`${path}/${FILE}`));
    if (saved === undefined) throw this.unusable(`${FILE} is damaged. ${START_EMPTY}`);
    if (saved.format !== FORMAT) throw this.unusable('a newer release of @konsul/cluster wrote it');
    if (saved.cluster !== clusterName)
      throw this.unusable(`it belongs to the cluster "${saved.cluster}", not to "${clusterName}"`);
    if (kindOf(saved.id) !== kind)
      throw this.unusable(`it belongs to ${OPENERS[kindOf(saved.id)]}, not to ${OPENERS[kind]}`);
    const { group, stage } = saved;
    // In directories of release 0.4, the owner's group may read the logs and the snapshots.
    for (const name of names.filter((one) => one.startsWith(LOG_PREFIX)))
      await host.disk.makeSecret?.(`${path}/${name}`);
    const isLogDue = group !== undefined && stage !== 'new';
    // A voter that has forgotten its log could elect a leader that lacks acknowledged commands.
    if (isLogDue && (await host.disk.list(`${this.#folderOf(group)}/log`)).length === 0)
      throw this.unusable(`its log is missing. ${START_EMPTY}`);
    return nextStart(saved, expect);
  }

  /** Writes happen in the order of the calls. */
  save({ expect: _, backup: __, ...server }: OwnServer): Promise<void> {
    return this.saveFile(FILE, { format: FORMAT, cluster: this.#options.clusterName, ...server });
  }

  /** Replaces a small file of JSON as a whole. */
  saveFile(name: string, content: object): Promise<void> {
    const { path, host } = this.#options;
    const bytes = Buffer.from(`${JSON.stringify(content, undefined, 2)}\n`);
    return this.#inOrder(() =>
      writeFileAtomically(host.disk, path, name, bytes, { isSecret: true }),
    );
  }

  /** Settles when the disk has answered a durable write. */
  probe(): Promise<void> {
    const { path, host } = this.#options;
    return this.#inOrder(async () => {
      const file = await host.disk.open(`${path}/${PROBE_FILE}`, { create: true, isSecret: true });
      await file.writeDurably(0, Buffer.from('\n')).finally(() => file.close());
    });
  }

  /**
   * Stores an image of a copy that differs, unless an earlier one is still there.
   *
   * @returns the path of the new file.
   */
  async keepFirstCopy(
    take: () => StateMachineSnapshot | Promise<StateMachineSnapshot>,
    signal: CancelSignal,
  ): Promise<string | undefined> {
    const { disk } = this.#options.host;
    if ((await disk.list(this.path)).includes(KEPT_FILE)) return undefined;
    const path = `${this.path}/${KEPT_FILE}`;
    const file = await disk.open(`${path}.new`, { create: true, isSecret: true });
    let image: StateMachineSnapshot | undefined;
    try {
      await file.truncate(0);
      image = await take();
      let position = 0;
      for await (const chunk of image.data) {
        if (signal.aborted) throw abortedError(signal);
        // One flush at the end would stall the log's writes for seconds.
        await file.writeDurably(position, chunk);
        position += chunk.length;
      }
    } catch (error) {
      await file.truncate(0);
      throw error;
    } finally {
      image?.release?.();
      await file.close();
    }
    await disk.rename(`${path}.new`, path);
    await disk.syncDirectory(this.path);
    return path;
  }

  storesOf(nodeId: string, group: string): { logStore: LogStore; snapshotStore: SnapshotStore } {
    const { disk, clock, rng, metrics, logger } = this.#options.host;
    const common = { clusterId: groupIdOf(group), nodeId, disk: secretDisk(disk) };
    const segmentBytes = segmentBytesOf(this.logBytesMax);
    const folder = this.#folderOf(group);
    const onDiskFull = (isFull: boolean): void => {
      this.isLogWaiting = isFull;
      if (isFull) logger.warn('the disk is full, and the log waits for room', { path: this.path });
    };
    const logStore = createWalLogStore({
      ...common,
      directory: `${folder}/log`,
      segmentBytes,
      nextSegmentBytes: () => this.measurement?.plan.segmentBytes ?? segmentBytes,
      // Without a measurement, the status could not say why the log waits.
      ...(disk.freeBytes && { onDiskFull }),
      clock,
      rng,
      metrics,
    });
    return {
      logStore: countAppends(this, logStore),
      snapshotStore: createFileSnapshotStore({ ...common, directory: `${folder}/snapshots` }),
    };
  }

  /** Removes the log of a group in which this server has never run. */
  async removeLog(group: string): Promise<void> {
    const { disk } = this.#options.host;
    for (const part of ['snapshots', 'log']) {
      const folder = `${this.#folderOf(group)}/${part}`;
      const names = await disk.list(folder);
      for (const name of names) await disk.remove(`${folder}/${name}`);
      if (names.length > 0) await disk.syncDirectory(folder);
    }
  }

  unusable(reason: string, cause?: unknown): ClusterError {
    return unusable(this.path, reason, cause);
  }

  async close(): Promise<void> {
    await Promise.all([this.#lastWrite, this.#room.close()]);
    await this.#lock.release();
  }

  #inOrder(work: () => Promise<void>): Promise<void> {
    const write = this.#lastWrite.then(work);
    this.#lastWrite = write.catch(() => undefined);
    return write;
  }

  #folderOf(group: string): string {
    return `${this.path}/${LOG_PREFIX}${groupIdOf(group)}`;
  }
}

/**
 * Makes and locks a directory, and waits a while for another process or a closing cluster to release it.
 *
 * @throws ClusterError DIRECTORY_UNUSABLE, CLOSED
 */
export async function lockDirectory(
  options: DirectoryOptions,
  closing: CancelSignal,
): Promise<ServerDirectory> {
  const { path, host } = options;
  const { clock, disk, logger } = host;
  const cure = 'each process needs a directory of its own';
  const endMs = clock.nowMs() + LOCK_WAIT_MS;
  for (let isFirst = true; ; isFirst = false) {
    try {
      if (closing.aborted) throw closedError();
      if (isFirst) await disk.makeDirectory(path);
      if (isFirst) await freeReserveIfFull(disk, path);
      return new ServerDirectory(options, await takeLock(disk, path, closing));
    } catch (cause) {
      if (isClusterError(cause)) throw cause;
      const reason = reasonOf(cause);
      if (failureOf(cause).code !== 'LOCKED') throw unusable(path, reason, cause);
      if (await staysLocked(disk, path)) throw unusable(path, OPENED_TWICE, cause);
      if (clock.nowMs() >= endMs) throw unusable(path, `${reason}; ${cure}`, cause);
      if (isFirst)
        logger.warn(
          `waiting up to a minute for another process to release the directory; ${cure}`,
          { reason },
        );
      await sleep(clock, LOCK_RETRY_MS, closing);
    }
  }
}

export function unusable(path: string, reason: string, cause: unknown): ClusterError {
  return new ClusterError('DIRECTORY_UNUSABLE', `cannot use ${path}: ${reason}`, { cause });
}

/** Directories of release 0.4 have only the fields of `Server`. */
type SavedServer = Omit<Server, 'expect'> & Partial<OwnServer>;
type Saved = SavedServer & { readonly format: number; readonly cluster: string };

export function newServer(id: string, expect: number): OwnServer {
  return nextStart(
    { id, startCount: 0, group: undefined, stage: 'new', recovery: undefined },
    expect,
  );
}

function nextStart(saved: SavedServer, expect: number): OwnServer {
  return {
    id: saved.id,
    startCount: saved.startCount + 1,
    expect,
    group: saved.group === AWAITED_GROUP ? undefined : saved.group,
    preparedGroup: saved.preparedGroup,
    isRestorePending: saved.isRestorePending,
    stage: saved.stage,
    recovery: saved.recovery,
    spentRecovers: saved.spentRecovers ?? [],
    recoveringFrom: saved.recoveringFrom,
    hasBeenReady: saved.hasBeenReady === true,
    skipped: saved.skipped ?? [],
  };
}

function parse(bytes: Uint8Array): Saved | undefined {
  try {
    const saved = JSON.parse(textOfBytes(bytes)) as Saved;
    if (saved.format > FORMAT) return saved;
    const isSound =
      typeof saved.id === 'string' && saved.startCount > 0 && STAGES.includes(saved.stage);
    return isSound ? saved : undefined;
  } catch {
    return undefined;
  }
}

/** Adds the entries that a log takes to the directory's `appendedBytes`. */
export function countAppends(directory: { appendedBytes: number }, store: LogStore): LogStore {
  const append = store.append.bind(store);
  store.append = (batch) => {
    for (const { data } of batch.entries) directory.appendedBytes += data.length;
    return append(batch);
  };
  return store;
}
