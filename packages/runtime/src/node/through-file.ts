import { write, writeSync } from 'node:fs';
import type { FileHandle } from 'node:fs/promises';
import { performance } from 'node:perf_hooks';
import type { DiskFile } from '../disk.js';

/**
 * Maximum size of a durable write that may block the event loop. A larger write batches the data of
 * many callers. It runs on another thread, so that the event loop can handle their next requests
 * meanwhile.
 */
const ON_LOOP_BYTES_MAX = 768;
const ON_LOOP_MEAN_MS_MAX = 1;
/**
 * Parameters of the moving average of write durations: one write counts as at most
 * `COUNTED_MS_MAX`, and has the weight `MEAN_SHARE`.
 */
const COUNTED_MS_MAX = 10;
const MEAN_SHARE = 1 / 16;

/**
 * Wraps a file that was opened with O_DSYNC, so that a durable write needs one system call instead
 * of a write and a sync.
 *
 * With `waitsForSmallWrites`, small writes block the event loop as long as the average of recent
 * writes shows that the disk is fast. A fast disk finishes the write in less time than it takes to
 * wake another thread and get its result.
 */
export function throughFile(
  file: DiskFile,
  handle: FileHandle,
  { waitsForSmallWrites }: { readonly waitsForSmallWrites: boolean },
): DiskFile {
  // Until some writes are measured, treat the disk as slow.
  let meanMs = COUNTED_MS_MAX;
  let meanBytes = ON_LOOP_BYTES_MAX;
  let underWayCount = 0;
  let onIdle = (): void => undefined;
  let closing: Promise<void> | undefined;
  const isForLoop = (bytes: Uint8Array): boolean =>
    waitsForSmallWrites &&
    underWayCount === 0 &&
    meanMs <= ON_LOOP_MEAN_MS_MAX &&
    Math.max(bytes.length, meanBytes) <= ON_LOOP_BYTES_MAX;
  const end = (startedAtMs: number): void => {
    const tookMs = Math.min(performance.now() - startedAtMs, COUNTED_MS_MAX);
    meanMs += (tookMs - meanMs) * MEAN_SHARE;
    underWayCount -= 1;
    if (underWayCount === 0) onIdle();
  };
  const closeWhenIdle = async (): Promise<void> => {
    // Wait for the running writes. They use the file descriptor, which could soon belong to another
    // file if it were closed now.
    if (underWayCount > 0) {
      await new Promise<void>((resolve) => {
        onIdle = resolve;
      });
    }
    await handle.close();
  };
  return {
    ...file,
    writeDurably(position, bytes): Promise<void> {
      // Once closing has begun, write through the handle, which rejects the write. The functions
      // below use the raw file descriptor, which may belong to another file after closing.
      if (closing !== undefined) return closing.then(() => file.write(position, bytes));
      meanBytes += (bytes.length - meanBytes) * MEAN_SHARE;
      const writeAll = isForLoop(bytes) ? writeOnLoop : writeOnThread;
      underWayCount += 1;
      const startedAtMs = performance.now();
      const written = writeAll(handle.fd, position, bytes);
      const onEnd = (): void => end(startedAtMs);
      written.then(onEnd, onEnd);
      return written;
    },
    close(): Promise<void> {
      closing ??= closeWhenIdle();
      return closing;
    },
  };
}

/**
 * Writes synchronously on the event loop. It yields once (`await`) before writing, so that pending
 * socket data is sent before the event loop blocks on the disk.
 */
async function writeOnLoop(file: number, position: number, bytes: Uint8Array): Promise<void> {
  await undefined;
  let done = 0;
  while (done < bytes.length) {
    done += writeSync(file, bytes, done, bytes.length - done, position + done);
  }
}

/**
 * Writes on another thread. It uses Node's callback API, which takes a third of the time of the
 * promise-based `FileHandle` API.
 */
function writeOnThread(file: number, position: number, bytes: Uint8Array): Promise<void> {
  return new Promise((resolve, reject) => {
    const writeFrom = (done: number): void => {
      write(file, bytes, done, bytes.length - done, position + done, (error, count) => {
        if (error !== null) reject(error);
        else if (done + count < bytes.length) writeFrom(done + count);
        else resolve();
      });
    };
    writeFrom(0);
  });
}
