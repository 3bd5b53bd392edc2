import { dirname } from 'node:path';
import { createSystemRng, type Disk, type DiskFile, type Rng } from '@konsul/runtime';
import { ClusterError, reasonOf } from '../../errors.js';
import type { BackupInfo } from '../../group.js';
import { randomId } from '../host.js';
import { BackupDecoder } from './backup-format.js';

/** One flush at the end would stall the log's writes for seconds. */
const SYNC_BYTES = 8 * 1024 * 1024;

/**
 * Writes the bytes of a backup to a file with the mode 0600. They replace the file only when they are
 * complete, checked and durable. Errors of `chunks` pass through.
 *
 * @param rng - names the unfinished file, so that two backups to one path do not mix.
 * @throws ClusterError BACKUP_FAILED
 */
export async function saveBackup(
  disk: Disk,
  file: string,
  chunks: AsyncIterable<Uint8Array>,
  rng: Rng = createSystemRng(),
): Promise<BackupInfo> {
  const partial = `${file}.${randomId(rng)}.partial`;
  let hasSourceFailed = false;
  async function* watched(): AsyncGenerator<Uint8Array> {
    try {
      yield* chunks;
    } catch (error) {
      hasSourceFailed = true;
      throw error;
    }
  }
  try {
    const output = await disk.open(partial, { create: true, isSecret: true });
    const info = await write(output, watched()).finally(() => output.close());
    await disk.rename(partial, file);
    await disk.syncDirectory(dirname(file));
    return info;
  } catch (cause) {
    await disk.remove(partial).catch(() => undefined);
    if (hasSourceFailed) throw cause;
    const detail = `the backup was not saved as ${file}: ${reasonOf(cause)}`;
    throw new ClusterError('BACKUP_FAILED', detail, { cause });
  }
}

async function write(output: DiskFile, chunks: AsyncIterable<Uint8Array>): Promise<BackupInfo> {
  const decoder = new BackupDecoder();
  let position = 0;
  let syncedPosition = 0;
  for await (const chunk of chunks) {
    decoder.push(chunk);
    await output.write(position, chunk);
    position += chunk.length;
    if (position - syncedPosition < SYNC_BYTES) continue;
    await output.sync();
    syncedPosition = position;
  }
  const info = decoder.end();
  await output.sync();
  return info;
}
