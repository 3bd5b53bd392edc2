import { writeFileAtomically } from '@konsul/runtime';
import type { AgentContext } from '../../../../cluster/agent-context.js';
import { mebibytes } from '../../../../cluster/heap/heap-rule.js';
import { RequestError } from '../../../../request/request-error.js';
import { packImage } from '../archive.js';
import type { ImagePiece, RestoreResult } from '../endpoints.js';
import {
  type BackupOwner,
  backupName,
  backupsAmong,
  obsoleteBackups,
  unfinishedBackups,
} from './backup-rule.js';

const KEPT_COUNT = 3;
/** File names count in seconds. */
const NAME_STEP_MS = 1000;
/** The Raft log grows by files of this size, and writes stop if the next one does not fit. */
const LOG_SEGMENT_BYTES = 16 * 1024 * 1024;

export interface BeforeRestoreOptions
  extends Pick<AgentContext, 'disk' | 'clock' | 'logger' | 'offload' | 'turns'> {
  readonly owner: BackupOwner;
  readonly directory: string;
}

/** The restore for which the state is saved. */
export interface PendingRestore {
  readonly isRecovery: boolean;
  /** The size of the state that it installs. */
  readonly sizeBytes: number;
}

/** The state that was saved for one restore. Neither method rejects. */
export interface SavedState {
  readonly result: RestoreResult;
  /** Deletes the oldest files. Call it if the restore was applied, or may have been. */
  keep(): Promise<void>;
  /** Deletes this file, so that failed restores do not displace the files of earlier ones. */
  discard(): Promise<void>;
}

/** Saves the state that a restore replaces as a backup, with which a mistake can be undone. */
export class BeforeRestore {
  readonly #options: BeforeRestoreOptions;
  /** The time in the name of the latest file, which may not be on the disk yet. */
  #namedAtMs = 0;

  constructor(options: BeforeRestoreOptions) {
    this.#options = options;
  }

  /** @throws RequestError if the state cannot be saved, unless the restore is a recovery. */
  async save(
    pieces: Iterable<ImagePiece>,
    { isRecovery, sizeBytes }: PendingRestore,
  ): Promise<SavedState> {
    const { directory, owner, logger } = this.#options;
    const server = owner.nodeName;
    try {
      const name = await this.#write(pieces, sizeBytes);
      const file = `${directory}/${name}`;
      logger.info('saved the state before a restore', { file });
      return {
        result: { server, file },
        keep: () => this.#remove((names) => obsoleteNames(names, owner, name)),
        discard: () => this.#remove(() => [name]),
      };
    } catch (cause) {
      const reason = cause instanceof Error ? cause.message : String(cause);
      if (!isRecovery) {
        const text = `the snapshot was not restored: server ${server} cannot save the present state in ${directory}: ${reason}. Fix that, or restore without saving it, by -recover (?recover)`;
        throw new RequestError('INTERNAL', text, { cause });
      }
      logger.warn('the state before a restore was not saved', { directory, error: cause });
      const nothing = async (): Promise<void> => undefined;
      return { result: { server, file: '' }, keep: nothing, discard: nothing };
    }
  }

  /** @returns the name of the file. */
  async #write(pieces: Iterable<ImagePiece>, restoredBytes: number): Promise<string> {
    const { disk, directory, owner, clock, offload, turns } = this.#options;
    await disk.makeDirectory(directory);
    await this.#remove((names) => unfinishedBackups(names, owner));
    // A name is later than all others, even within one second or after the clock was set back.
    const [newest] = backupsAmong(await disk.list(directory), owner);
    const latestMs = Math.max(this.#namedAtMs, newest?.madeAtMs ?? 0);
    this.#namedAtMs = Math.max(clock.wallMs(), latestMs + NAME_STEP_MS);
    const name = backupName(owner, this.#namedAtMs);
    const madeAt = new Date(clock.wallMs()).toISOString();
    const state: Uint8Array[] = [];
    let origin = { datacenter: '', clusterId: '', index: 0, term: 0 };
    for (const { bytes, ...ofPiece } of pieces) {
      state.push(bytes);
      origin = ofPiece;
      await turns.next();
    }
    const image = { origin: { madeAt, ...origin }, state };
    const archive = await offload(() => packImage(image, { isHurried: true }));
    // The restored state goes through the log, and then into a snapshot.
    await this.#requireSpace(archive.length + 2 * restoredBytes + LOG_SEGMENT_BYTES);
    try {
      await writeFileAtomically(disk, directory, name, archive, { isSecret: true });
    } catch (error) {
      // A part of the file would keep a full disk full.
      await this.#remove(() => [`${name}.new`]);
      throw error;
    }
    return name;
  }

  /** Passes if the free space is unknown. */
  async #requireSpace(neededBytes: number): Promise<void> {
    const { disk, directory } = this.#options;
    const freeBytes = await disk.freeBytes?.(directory).catch(() => undefined);
    if (freeBytes === undefined || freeBytes >= neededBytes) return;
    throw new Error(
      `the disk has ${mebibytes(freeBytes)} free, but needs ${mebibytes(neededBytes)} for that file and the restore`,
    );
  }

  async #remove(choose: (names: readonly string[]) => readonly string[]): Promise<void> {
    const { disk, directory, logger } = this.#options;
    try {
      for (const name of choose(await disk.list(directory))) {
        await disk.remove(`${directory}/${name}`);
      }
    } catch (error) {
      logger.warn('a file from before a restore was not deleted', { directory, error });
    }
  }
}

function obsoleteNames(names: readonly string[], owner: BackupOwner, good: string): string[] {
  const obsolete = obsoleteBackups(backupsAmong(names, owner), { good, retainCount: KEPT_COUNT });
  return obsolete.map(({ name }) => name);
}
