import { methodError } from '@konsul/rpc';
import { Cancellation, type CancelSignal, option } from '@konsul/runtime/internal';
import type { GroupKind } from '../../core/group-kind.js';
import { ClusterError, closedError, isClusterError, reasonOf } from '../../errors.js';
import type { BackupInfo } from '../../group.js';
import {
  checkArgument,
  checked,
  DEFAULT_TIMEOUT_MS,
  OWN_PREFIX,
  WAIT_RULES,
} from '../../options.js';
import type { WaitOptions } from '../../wait-options.js';
import type { Host } from '../host.js';
import type { Links } from '../links.js';
import { abortedError, sleep, unlessEnded } from '../waiting.js';
import { saveBackup } from './backup-file.js';
import { encodeBackup, type Section } from './backup-format.js';
import type { SnapshotSource } from './snapshot-source.js';

/** The request is empty. The answers, joined, are the bytes of a backup. Errors have the cluster's codes. */
export const BACKUP_METHOD: string = `${OWN_PREFIX}backup`;
/** A backup that is given up waits this long for its disk, to remove the unfinished file. */
const CLEAN_UP_MS = 1_000;

export interface BackupParts {
  readonly clusterName: string;
  readonly links: Links;
  readonly host: Host;
  readonly closing: CancelSignal;
  /** The groups that a backup holds, beginning with the one that is asked. */
  readonly sources: (asked?: GroupKind) => readonly SnapshotSource[];
  readonly problem: () => string | undefined;
}

/** Writes the groups of this member into one file, or sends them to `konsul-cluster`. */
export class Backups {
  readonly #parts: BackupParts;

  constructor(parts: BackupParts) {
    this.#parts = parts;
    parts.links.handle(BACKUP_METHOD, ({ cancellation }) => this.#send(cancellation));
  }

  async save(asked: GroupKind, file: string, options?: WaitOptions): Promise<BackupInfo> {
    checkArgument('file', file, option.text);
    const { timeoutMs, signal } = checked(options, WAIT_RULES);
    if (this.#parts.closing.aborted) throw closedError();
    const { clock, disk, rng } = this.#parts.host;
    const { end, release } = this.#endOf(signal);
    const expire = (): void => {
      const reason = this.#parts.problem() ?? 'a large state needs a larger timeoutMs';
      end.abort(
        new ClusterError('TIMEOUT', `the backup is not done after ${timeoutMs} ms: ${reason}`),
      );
    };
    const cancelTimer = timeoutMs && clock.schedule(clock.nowMs() + timeoutMs, expire);
    const done = new Cancellation();
    try {
      const saving = saveBackup(disk, file, this.#chunks(end, timeoutMs, asked), rng);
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

  async *#chunks(
    end: Cancellation,
    waitMs = DEFAULT_TIMEOUT_MS,
    asked?: GroupKind,
  ): AsyncGenerator<Uint8Array> {
    const { clusterName: cluster, sources, host } = this.#parts;
    const sections: Section[] = [];
    try {
      for (const source of sources(asked)) sections.push(await source.open(end, waitMs));
      if (sections.length === 0) throw new Error('this member holds no replicated data');
      const head = { cluster, takenAtMs: Math.floor(host.clock.wallMs()) };
      for await (const chunk of encodeBackup(head, sections)) {
        if (end.aborted) throw end.reason;
        yield chunk;
      }
    } catch (cause) {
      if (end.aborted) throw end.reason;
      if (isClusterError(cause)) throw cause;
      const detail = `the snapshot for the backup has failed: ${reasonOf(cause)}`;
      throw new ClusterError('BACKUP_FAILED', detail, { cause });
    } finally {
      for (const { data } of sections) await data[Symbol.asyncIterator]().return?.();
    }
  }
}
