import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { open, rm } from 'node:fs/promises';
import { connect, createServer } from 'node:net';
import { basename, dirname, join } from 'node:path';
import { isNoSpace } from './no-space.js';

/** The longest path of a Unix socket on macOS; Linux allows 107. Node cuts longer ones short. */
const PATH_BYTES_MAX = 103;
const STEM_LENGTH_MAX = 24;

/**
 * A Unix socket beside a lock file, which shows that the lock's holder lives. The kernel closes it
 * with its process. Unlike a process id, it means the same in every container of the machine.
 * On Windows it is a named pipe, which has no file.
 */
export interface LockSocket {
  /** The file's name, which no other holder has had. */
  readonly name: string;
  close(): Promise<void>;
}

/**
 * Listens beside a lock file. Rejects on a full disk, since a lock without its socket would not keep
 * other containers out.
 *
 * @returns undefined if the file system has no sockets.
 */
export async function listenBeside(lockPath: string): Promise<LockSocket | undefined> {
  const stem = basename(lockPath).slice(0, STEM_LENGTH_MAX);
  const name = `${stem}.${randomBytes(6).toString('hex')}.sock`;
  const server = createServer((connection) => connection.destroy()).unref();
  try {
    await atSocket(lockPath, name, async (path) => {
      // Let every user connect who can reach the directory: the next holder may be another one.
      server.listen({ path, exclusive: true, writableAll: true });
      await once(server, 'listening');
    });
  } catch (error) {
    server.close();
    if (isNoSpace(error)) throw error;
    return undefined;
  }
  // A failed `accept`, as without free descriptors, leaves the socket open, and the lock held.
  server.on('error', () => undefined);
  return {
    name,
    async close() {
      server.close();
      await removeSocket(lockPath, name);
    },
  };
}

/** Whether a process listens on a socket beside a lock file; undefined if that cannot be told. */
export async function isListening(lockPath: string, name: string): Promise<boolean | undefined> {
  try {
    await atSocket(lockPath, name, async (path) => {
      const socket = connect(path);
      await once(socket, 'connect').finally(() => socket.destroy());
    });
    return true;
  } catch (error) {
    const { code } = error as { readonly code?: string };
    // The backlog of a frozen holder fills up. Linux then says EAGAIN, but other systems refuse the
    // connection as if nobody listened.
    if (code === 'EAGAIN') return true;
    if (process.platform === 'win32') return code === 'ENOENT' ? false : undefined;
    return code === 'ECONNREFUSED' && process.platform === 'linux' ? false : undefined;
  }
}

/** Removes the file of a socket beside a lock file. */
export function removeSocket(lockPath: string, name: string): Promise<void> {
  return rm(join(dirname(lockPath), name), { force: true });
}

/** Whether a text is a name that {@link listenBeside} gives, and thus safe to remove. */
export function isSocketName(name: unknown): name is string {
  return typeof name === 'string' && /^[^/\\]*\.[0-9a-f]{12}\.sock$/.test(name);
}

/**
 * Calls `use` with a path of the socket that is short enough. On Linux, a deep directory is reached
 * through its descriptor.
 */
async function atSocket(
  lockPath: string,
  name: string,
  use: (path: string) => Promise<void>,
): Promise<void> {
  if (process.platform === 'win32') return await use(`\\\\.\\pipe\\konsul-${name}`);
  const whole = join(dirname(lockPath), name);
  if (Buffer.byteLength(whole) <= PATH_BYTES_MAX) return await use(whole);
  const directory = await open(dirname(lockPath), 'r');
  try {
    const short = `/proc/self/fd/${directory.fd}/${name}`;
    if (Buffer.byteLength(short) > PATH_BYTES_MAX) throw new RangeError(`${short} is too long`);
    await use(short);
  } finally {
    await directory.close();
  }
}
