import type { CancelSignal, Disk } from '@konsul/runtime';
import type { GroupKind } from '../../core/group-kind.js';
import { FIRST_LED_INDEX } from '../../core/group-view.js';
import { type LogPosition, NO_BACKUP_FILE } from '../../core/member.js';
import { ClusterError, closedError, failureOf, isClusterError, reasonOf } from '../../errors.js';
import type { BackupInfo } from '../../group.js';
import { BackupDecoder } from './backup-format.js';

const READ_BYTES = 1024 * 1024;
/** The lost group has had further leaders since the backup, and their tokens may be known. */
const SKIPPED_TERM_COUNT = 1_000_000;
/** About a year. It bounds the terms that a wrong clock uses up. */
const AGE_SECONDS_MAX = 30_000_000;
const PLACES = { memory: 'in memory', disk: 'on disk' } as const;

/** A file of `restoreFrom` that has been read once, and found sound. */
export interface CheckedBackup {
  readonly file: string;
  readonly kind: GroupKind;
  readonly info: BackupInfo;
}

/**
 * @returns undefined if there is no such file.
 * @throws ClusterError INVALID_CONFIG, CLOSED
 */
export async function checkBackup(
  disk: Disk,
  file: string,
  { kind, machine }: { readonly kind: GroupKind; readonly machine: BackupInfo['machine'] },
  signal: CancelSignal,
): Promise<CheckedBackup | undefined> {
  try {
    const pieces = read(disk, file, kind, signal);
    let next = await pieces.next();
    while (next.done !== true) next = await pieces.next();
    const info = next.value;
    if (info.machine === machine) return { file, kind, info };
    throw new Error(
      `it holds a state ${PLACES[info.machine]}, and machine keeps its state ${PLACES[machine]}`,
    );
  } catch (cause) {
    if (failureOf(cause).code === 'ENOENT') return undefined;
    throw isClusterError(cause) ? cause : restoreError(file, cause);
  }
}

/**
 * The snapshot in a backup. It throws at its end if the file has changed since its check. That of a store
 * gets a last line with the backup's date, so that every leader can count the time since.
 */
export async function* snapshotOf(
  disk: Disk,
  { file, kind, info }: CheckedBackup,
  signal: CancelSignal,
): AsyncGenerator<Uint8Array> {
  const { checksum } = yield* read(disk, file, kind, signal);
  if (checksum !== info.checksum) throw new Error('it has been replaced since this member started');
  if (kind === 'store') yield Buffer.from(`${JSON.stringify({ backupDateMs: info.takenAtMs })}\n`);
}

/**
 * The place of the snapshot with which the restored log begins. The backup's age skips further terms, so a
 * second restore begins above the terms of the first.
 */
export function firstPositionOf(info: BackupInfo, wallMs: number): LogPosition {
  const ageSeconds = Math.floor((wallMs - info.takenAtMs) / 1_000);
  const skippedCount = SKIPPED_TERM_COUNT + Math.min(Math.max(ageSeconds, 0), AGE_SECONDS_MAX);
  return { index: Math.max(info.index, FIRST_LED_INDEX), term: info.fencingToken + skippedCount };
}

/** The value of `backup` that a server with `restoreFrom` announces. */
export function announcedBackup(backup: CheckedBackup | undefined): string {
  return backup?.info.checksum.slice(0, 12) ?? NO_BACKUP_FILE;
}

export function restoreError(file: string, cause: unknown): ClusterError {
  const detail = `cannot restore from ${file}: ${reasonOf(cause)}`;
  return new ClusterError('INVALID_CONFIG', detail, { cause });
}

async function* read(
  disk: Disk,
  file: string,
  kind: GroupKind,
  signal: CancelSignal,
): AsyncGenerator<Uint8Array, BackupInfo> {
  const decoder = new BackupDecoder(kind);
  const input = await disk.open(file, { isReadOnly: true });
  try {
    for (let position = 0; ; position += READ_BYTES) {
      if (signal.aborted) throw closedError();
      const bytes = await input.read(position, READ_BYTES);
      yield* decoder.push(bytes);
      if (bytes.length < READ_BYTES) return decoder.end();
    }
  } finally {
    await input.close();
  }
}
