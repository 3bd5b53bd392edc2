import { readFileSync } from 'node:fs';

/** Gives the text of a file, or undefined if it cannot be read. */
type ReadText = (path: string) => string | undefined;

/**
 * The kernel kills a process above `limit_in_bytes` and `max`, and all but stops it above `high`.
 * `soft_limit_in_bytes`, `low` and `min` only choose whose memory is taken first in a shortage.
 */
const V1 = { root: '/sys/fs/cgroup/memory', files: ['memory.limit_in_bytes'] };
const V2 = { root: '/sys/fs/cgroup', files: ['memory.max', 'memory.high'] };

/**
 * The present limit on the memory of this process's container or service, or infinity if it has none.
 * Each call reads a few small files.
 */
export function containerLimitBytes(): number {
  const bytes = cgroupLimitBytes(textOf) ?? process.constrainedMemory();
  // Without a limit, the kernel and Node give 0 or a huge number.
  return bytes && Number.isSafeInteger(bytes) ? bytes : Number.POSITIVE_INFINITY;
}

/**
 * The lowest limit on the memory of this process's control group and of the groups above it.
 * `process.constrainedMemory()` takes the soft limit of cgroup v1 for a limit, and reads one group.
 *
 * @returns undefined if no group can be read; infinity or a huge number if none has a limit.
 */
export function cgroupLimitBytes(read: ReadText): number | undefined {
  const groups = read('/proc/self/cgroup') ?? '';
  const v1Path = /^\d+:(?:[^:\n]*,)?memory(?:,[^:\n]*)?:(.*)$/m.exec(groups)?.[1];
  const path = v1Path ?? /^0::(.*)$/m.exec(groups)?.[1];
  if (path === undefined) return undefined;
  const { root, files } = v1Path === undefined ? V2 : V1;
  // A container may know its path on the host, but see its own group as the root.
  const names = path.replace(/\/$/, '').split('/');
  const limits = names
    .map((_, at) => root + names.slice(0, at + 1).join('/'))
    .flatMap((folder) => files.flatMap((file) => read(`${folder}/${file}`) ?? []))
    .map((text) => Number(text) || Number.POSITIVE_INFINITY);
  return limits.length === 0 ? undefined : Math.min(...limits);
}

function textOf(path: string): string | undefined {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return undefined;
  }
}
