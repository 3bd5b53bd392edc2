import { stat } from 'node:fs/promises';
import type { Logger } from '@konsul/runtime';
import { isRemnant, type RecoveredState, replaySnapshot } from '../core/snapshot-replay.js';
import { SerfError } from '../errors.js';
import type { SnapshotFile } from './snapshot-file.js';

/** The snapshot to read, with its options. */
export interface SnapshotRecovery {
  readonly file: SnapshotFile;
  readonly path: string;
  /** Whether the path is on the real file system, not on a `Disk` that the host passed in. */
  readonly isOfMachine: boolean;
  /** Whether nothing but a snapshot can be at the path. */
  readonly isPathOwn: boolean;
  readonly isRejoinAfterLeave: boolean;
  readonly logger: Logger;
}

/**
 * Opens and reads a snapshot. A file that is not a snapshot is refused and left unchanged: the
 * operator may have given a wrong path, and using it would overwrite an unrelated file. At a path of
 * the program's own, such a file is set aside, since the member can learn its content again.
 *
 * @throws SerfError SNAPSHOT_LOCKED, SNAPSHOT_UNUSABLE.
 */
export async function recoverSnapshot(options: SnapshotRecovery): Promise<RecoveredState> {
  const { file, path, isOfMachine, isPathOwn, isRejoinAfterLeave, logger } = options;
  if (isOfMachine) await requireRegular(path);
  let text = await file.open();
  let recovered = replaySnapshot(text, { isRejoinAfterLeave });
  if (recovered.knownLineCount === 0 && text.trim() !== '' && !isRemnant(text)) {
    if (!isPathOwn) {
      const advice = 'name another path, or move it away';
      throw unusable(path, `holds nothing that a snapshot holds, and was left as it is; ${advice}`);
    }
    const movedTo = await file.setAside();
    const fate = movedTo === undefined ? 'will be replaced' : 'was set aside';
    logger.warn(`snapshot is damaged and ${fate}; members must be joined again`, { movedTo });
    text = '';
    recovered = replaySnapshot(text, { isRejoinAfterLeave });
  }
  const { unknownLineCount } = recovered;
  if (unknownLineCount > 0) {
    logger.warn('snapshot has lines that are not understood', { path, unknownLineCount });
  }
  // Write once now, so that a path that cannot be written is reported at the start.
  file.replace(text);
  await file.requireWritten();
  return recovered;
}

/**
 * Refuses a path that exists but is not a regular file. Replacing a device such as /dev/null with a
 * snapshot would break the whole machine.
 */
async function requireRegular(path: string): Promise<void> {
  const found = await stat(path).catch(() => undefined);
  if (found === undefined || found.isFile()) return;
  throw unusable(path, `is ${found.isDirectory() ? 'a directory' : 'not a regular file'}`);
}

function unusable(path: string, what: string): SerfError {
  return new SerfError('SNAPSHOT_UNUSABLE', `snapshot ${path} ${what}`);
}
