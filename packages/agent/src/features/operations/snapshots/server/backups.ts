import { type Disk, writeFileAtomically } from '@konsul/runtime';
import { createRepeater, type Repeater } from '../../../../cluster/repeater.js';
import { hasBackupCommand } from '../../../../config/server-settings.js';
import type { Offload } from '../../../../host.js';
import type { TtlReport } from '../../../data/catalog/local-services.js';
import { type Image, type ImageOrigin, openImage, packImage } from '../archive.js';
import { BackupCommand, type BackupCommandOptions } from './backup-command.js';
import {
  type BackupOwner,
  backupName,
  backupStatus,
  backupsAmong,
  backupsSinceLoss,
  isBackupDue,
  obsoleteBackups,
  type ReadBackup,
  unfinishedBackups,
} from './backup-rule.js';

/** Maximum time between two checks of the newest backup's age. */
const LOOK_INTERVAL_MS_MAX = 60_000;
const LOOKS_PER_INTERVAL = 4;

/** A replicated state and its origin. */
export interface BackupContent {
  readonly origin: Omit<ImageOrigin, 'madeAt'>;
  readonly data: AsyncIterable<Uint8Array> | Iterable<Uint8Array>;
}

/**
 * The error for a backup that is skipped because no leader is known. That is usually temporary, so
 * it counts as a fault only once the newest backup is too old.
 */
class NoLeaderError extends Error {}

/** The state to back up, and the test of a finished backup. */
export interface BackupSource {
  /**
   * Returns the current state; undefined if no leader is known, since the state may then be
   * outdated.
   */
  readonly take: () => BackupContent | undefined;
  /** Restores a backup in memory as a test, and drops the result. Rejects if that fails. */
  readonly rehearse: (data: AsyncIterable<Uint8Array>) => Promise<void>;
}

export interface BackupsOptions extends BackupCommandOptions {
  readonly owner: BackupOwner;
  readonly source: BackupSource;
  /** Reports the status of the backups as a health check. */
  readonly report: (report: TtlReport) => Promise<void>;
  readonly disk: Disk;
  readonly offload: Offload;
}

/**
 * Makes backups from a server's own copy of the state. Each backup is read back from the disk and
 * restored in memory as a test. Older backups are deleted only after the new one has passed that
 * test, and never those from before a loss of the server's data.
 */
export class Backups {
  readonly #options: BackupsOptions;
  readonly #repeater: Repeater;
  readonly #command: BackupCommand | undefined;
  #hasLooked = false;
  /**
   * When the newest good backup was made. A backup is good if it passed the test restore in memory.
   */
  #newestAtMs: number | undefined;
  #failure = '';
  /** The origins of the files by name, so that a readable file is read only once. */
  #origins = new Map<string, ImageOrigin | undefined>();

  constructor(options: BackupsOptions) {
    this.#options = options;
    const { clock, rng, settings } = options;
    this.#repeater = createRepeater({
      intervalMs: Math.min(LOOK_INTERVAL_MS_MAX, settings.intervalMs / LOOKS_PER_INTERVAL),
      clock,
      rng,
      task: () => this.#look(),
      onError: (error) => this.#failed(error),
    });
    if (hasBackupCommand(settings)) {
      this.#command = new BackupCommand(options, () => this.#notifyLater());
    }
  }

  start(): void {
    this.#repeater.trigger();
  }

  stop(): void {
    this.#repeater.stop();
    this.#command?.stop();
  }

  get #owner(): BackupOwner {
    const { owner, isolationSignal } = this.#options;
    return { ...owner, isIsolated: isolationSignal?.aborted === true };
  }

  async #look(): Promise<void> {
    const { clock, settings } = this.#options;
    if (!this.#hasLooked) await this.#findNewest();
    const nowMs = clock.wallMs();
    if (isBackupDue(this.#newestAtMs, { nowMs, intervalMs: settings.intervalMs })) {
      await this.#make(nowMs);
    }
    await this.#notify();
  }

  /**
   * Removes unfinished backup files, and finds the newest restorable backup among those that were
   * made before this server started.
   */
  async #findNewest(): Promise<void> {
    const { disk, settings, clock, logger, metrics } = this.#options;
    const owner = this.#owner;
    await disk.makeDirectory(settings.directory);
    const names = await disk.list(settings.directory);
    for (const name of unfinishedBackups(names, owner)) {
      await disk.remove(`${settings.directory}/${name}`);
    }
    for (const { name, madeAtMs } of backupsAmong(names, owner)) {
      if (madeAtMs > clock.wallMs()) continue;
      try {
        await this.#rehearse(name);
        this.#newestAtMs = madeAtMs;
        // The server may have stopped before the command had ended for this backup.
        this.#command?.add(name);
        break;
      } catch (error) {
        metrics.increment('backup.failures');
        logger.error('a backup cannot be restored', { file: name, error });
      }
    }
    this.#hasLooked = true;
  }

  async #make(nowMs: number): Promise<void> {
    const { disk, settings, source, logger } = this.#options;
    const owner = this.#owner;
    const { directory, retainCount } = settings;
    const content = source.take();
    if (content === undefined)
      throw new NoLeaderError('no leader is known, or this server has not caught up');
    const { origin, data } = content;
    const chunks: Uint8Array[] = [];
    for await (const chunk of data) chunks.push(chunk);
    const madeAt = new Date(nowMs).toISOString();
    const image = { origin: { ...origin, madeAt }, state: chunks };
    const archive = await this.#options.offload(() => packImage(image));
    const name = backupName(owner, nowMs);
    await disk.makeDirectory(directory);
    await writeFileAtomically(disk, directory, name, archive, { isSecret: true });
    try {
      await this.#rehearse(name);
    } catch (error) {
      // Remove a file that cannot be restored, so that nobody relies on it.
      await disk.remove(`${directory}/${name}`);
      throw error;
    }
    this.#newestAtMs = nowMs;
    this.#failure = '';
    this.#command?.add(name);
    this.#options.conditions?.clear('backup-failing');
    this.#origins.set(name, image.origin);
    const files = backupsSinceLoss(await this.#readBackups(owner, nowMs));
    for (const old of obsoleteBackups(files, { good: name, retainCount })) {
      if (old.name !== this.#command?.fileInUse) await disk.remove(`${directory}/${old.name}`);
    }
    const { index } = origin;
    logger.info('backup made and restored in memory', { file: name, index, bytes: archive.length });
  }

  /**
   * The backups up to `nowMs`, newest first. A file whose date is later is left out: nothing shows
   * that the newest backup replaces it.
   */
  async #readBackups(owner: BackupOwner, nowMs: number): Promise<readonly ReadBackup[]> {
    const { disk, settings } = this.#options;
    const files: ReadBackup[] = [];
    for (const file of backupsAmong(await disk.list(settings.directory), owner)) {
      if (file.madeAtMs > nowMs) continue;
      const origin = this.#origins.get(file.name) ?? (await this.#readOrigin(file.name));
      files.push({ ...file, origin });
    }
    this.#origins = new Map(files.map(({ name, origin }) => [name, origin]));
    return files;
  }

  async #readOrigin(name: string): Promise<ImageOrigin | undefined> {
    try {
      return (await this.#open(name)).origin;
    } catch (error) {
      this.#options.logger.warn(
        'a backup cannot be read, so no older one is deleted; move away the older ones that you need, then delete this file',
        { file: name, error },
      );
      return undefined;
    }
  }

  async #open(name: string): Promise<Image> {
    const { disk, settings } = this.#options;
    const archive = await disk.readFile(`${settings.directory}/${name}`);
    return await this.#options.offload(() => openImage(archive));
  }

  async #rehearse(name: string): Promise<void> {
    const { state } = await this.#open(name);
    await this.#options.source.rehearse(only(state));
  }

  #failed(error: unknown): void {
    const { logger, metrics } = this.#options;
    this.#failure = error instanceof Error ? error.message : String(error);
    if (!(error instanceof NoLeaderError)) {
      metrics.increment('backup.failures');
      logger.error('no backup could be made', { error });
      this.#options.conditions?.raise('backup-failing', { evidence: error });
    }
    this.#notifyLater();
  }

  #notifyLater(): void {
    this.#notify().catch((cause: unknown) => {
      this.#options.logger.warn('failed to report the status of the backups', { error: cause });
    });
  }

  async #notify(): Promise<void> {
    const { clock, settings, metrics, report } = this.#options;
    const nowMs = clock.wallMs();
    const newestAtMs = this.#newestAtMs;
    if (newestAtMs !== undefined) {
      metrics.gauge('backup.age_seconds', Math.max(0, nowMs - newestAtMs) / 1000);
    }
    const newest =
      newestAtMs === undefined
        ? 'There is no good backup.'
        : `The newest good backup is of ${new Date(newestAtMs).toISOString()}.`;
    const failure = this.#failure === '' ? '' : ` The last attempt failed: ${this.#failure}`;
    const status = backupStatus(newestAtMs, { nowMs, intervalMs: settings.intervalMs });
    const reason = this.#command?.failure ?? '';
    const ofCommand = reason === '' ? '' : ` backup.command has failed: ${reason}`;
    await report({
      status: status === 'passing' && reason !== '' ? 'warning' : status,
      output: newest + failure + ofCommand,
    });
  }
}

async function* only(bytes: Uint8Array): AsyncGenerator<Uint8Array> {
  yield bytes;
}
