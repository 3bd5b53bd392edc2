import { BACKUP_INTERVALS_MAX } from '../../../../config/backup-service.js';
import type { ImageOrigin } from '../archive.js';

/**
 * The server that makes the backups. Its datacenter and node name are part of the file names, since
 * several servers may write into one directory.
 */
export interface BackupOwner {
  readonly datacenter: string;
  readonly nodeName: string;
  /** An isolated copy may share both names and the directory with its original. */
  readonly isIsolated?: boolean;
}

/** A backup of one server. */
export interface BackupFile {
  readonly name: string;
  readonly madeAtMs: number;
}

/** The file name of a backup: `konsul-backup_dc1_server-1_20300102T030405Z.tgz` */
export function backupName(owner: BackupOwner, madeAtMs: number): string {
  const instant = new Date(madeAtMs).toISOString().replace(/[-:]|\.\d+/g, '');
  return `${prefixOf(owner)}${instant}.tgz`;
}

/** Finds the backups of one server among the file names in a directory, newest first. */
export function backupsAmong(names: readonly string[], owner: BackupOwner): readonly BackupFile[] {
  return names
    .flatMap((name) => {
      const madeAtMs = madeAtMsOf(name, prefixOf(owner));
      return madeAtMs === undefined ? [] : [{ name, madeAtMs }];
    })
    .sort((one, other) => other.madeAtMs - one.madeAtMs);
}

/** Unfinished backup files, which this server was writing when it crashed. */
export function unfinishedBackups(names: readonly string[], owner: BackupOwner): readonly string[] {
  const prefix = prefixOf(owner);
  return names.filter(
    (name) =>
      name.endsWith('.new') && madeAtMsOf(name.slice(0, -'.new'.length), prefix) !== undefined,
  );
}

/**
 * Whether it is time for another backup. It is also time if the newest backup seems to come from
 * the future, because the clock was set back.
 */
export function isBackupDue(
  newestAtMs: number | undefined,
  at: { readonly nowMs: number; readonly intervalMs: number },
): boolean {
  if (newestAtMs === undefined || newestAtMs > at.nowMs) return true;
  return at.nowMs - newestAtMs >= at.intervalMs;
}

/** A backup after an attempt to read it. */
export interface ReadBackup extends BackupFile {
  /** Undefined if the file cannot be read. */
  readonly origin: ImageOrigin | undefined;
}

/**
 * The backups that may be deleted in their turn: those since the server last lost its data. A loss
 * shows as another cluster id, or as a lower index, since fixed node ids give the same cluster id
 * again. The first backup after a loss is left out, because the growing index of the later ones
 * would soon hide the loss. An unreadable file counts as a loss, since it may be the only sign of one.
 *
 * @param files - newest first.
 */
export function backupsSinceLoss(files: readonly ReadBackup[]): readonly ReadBackup[] {
  const firstAt = files.findIndex(({ origin }, at) => {
    if (origin === undefined) return true;
    if (at === files.length - 1) return false;
    const older = files[at + 1]?.origin;
    if (older === undefined) return true;
    const isOtherCluster = older.clusterId !== '' && older.clusterId !== origin.clusterId;
    return isOtherCluster || older.index > origin.index;
  });
  return firstAt === -1 ? files : files.slice(0, firstAt);
}

/**
 * Selects the backups to delete once the new backup `good` has passed its test restore. `good` and
 * the newest of the others are kept, `retainCount` in total.
 */
export function obsoleteBackups(
  files: readonly BackupFile[],
  keep: { readonly good: string; readonly retainCount: number },
): readonly BackupFile[] {
  return files.filter(({ name }) => name !== keep.good).slice(keep.retainCount - 1);
}

/**
 * The status of the health check for backups: critical if there is no good backup, or if the newest
 * one is older than `BACKUP_INTERVALS_MAX` intervals.
 */
export function backupStatus(
  newestAtMs: number | undefined,
  at: { readonly nowMs: number; readonly intervalMs: number },
): 'passing' | 'critical' {
  if (newestAtMs === undefined) return 'critical';
  return at.nowMs - newestAtMs > at.intervalMs * BACKUP_INTERVALS_MAX ? 'critical' : 'passing';
}

function prefixOf({ datacenter, nodeName, isIsolated }: BackupOwner): string {
  const kind = isIsolated === true ? 'isolated' : 'backup';
  return `konsul-${kind}_${datacenter}_${encodeURIComponent(nodeName)}_`;
}

function madeAtMsOf(name: string, prefix: string): number | undefined {
  if (!name.startsWith(prefix)) return undefined;
  const parts = /^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z\.tgz$/.exec(name.slice(prefix.length));
  if (parts === null) return undefined;
  const [, year, month, day, hour, minute, second] = parts;
  const madeAtMs = Date.parse(`${year}-${month}-${day}T${hour}:${minute}:${second}Z`);
  return Number.isNaN(madeAtMs) ? undefined : madeAtMs;
}
