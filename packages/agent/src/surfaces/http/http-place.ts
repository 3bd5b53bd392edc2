import { once } from 'node:events';
import { chmodSync, chownSync, lstatSync, rmSync } from 'node:fs';
import { connect, type Server } from 'node:net';
import {
  type Endpoint,
  formatEndpoint,
  LISTEN_BACKLOG,
  type Network,
  serverPort,
} from '@konsul/runtime/internal';
import type { UnixSocketSettings } from '../../config/network-settings.js';
import { listenHost } from '../../kit/open-listener.js';
import { groupIdOf, userIdOf } from './system-ids.js';

/** A Unix socket, with its owner and permissions. */
export interface SocketPlace {
  readonly path: string;
  readonly rights: UnixSocketSettings;
}

/** A network address or Unix socket on which the HTTP API listens. */
export type HttpPlace = Endpoint | SocketPlace;

/** The address as text, in the form that programs accept. */
export function placeText(place: HttpPlace): string {
  return 'path' in place ? `unix://${place.path}` : formatEndpoint(place);
}

/** The port or Unix socket of a listener. */
export interface OpenPlace {
  /** The address, with the port that the system chose if it was 0. */
  readonly place: HttpPlace;
  /** Stops accepting connections. Resolves when all accepted ones have closed. */
  close(): Promise<void>;
}

/** Starts listening, on the given network or on the machine's. */
export async function listenAt(
  server: Server,
  place: HttpPlace,
  network: Network | undefined,
): Promise<OpenPlace> {
  if (!('path' in place)) {
    const open = serverPort(server, network);
    const { port } = await open.listen({ host: listenHost(place.host), port: place.port });
    return { place: { host: place.host, port }, close: open.close };
  }
  await removeDeadSocket(place.path);
  listenWithRights(server, place);
  await once(server, 'listening');
  return { place, close: serverPort(server, undefined).close };
}

/**
 * Starts listening on a Unix socket. Nobody can connect before the socket has its owner and
 * permissions.
 */
function listenWithRights(
  server: Server,
  { path, rights: { mode, user, group } }: SocketPlace,
): void {
  const userId = user === undefined ? undefined : userIdOf(user);
  const groupId = group === undefined ? undefined : groupIdOf(group);
  const isOwned = userId !== undefined || groupId !== undefined;
  // Tighten the umask only for the duration of `listen`. That is enough, because Node creates the
  // socket file before `listen` returns.
  const before = isOwned || mode !== undefined ? process.umask(0o777) : process.umask();
  try {
    server.listen({ path, backlog: LISTEN_BACKLOG });
  } finally {
    process.umask(before);
  }
  // If listening failed, there is no socket file to change. The server reports the reason in an
  // `error` event.
  if (!server.listening) return;
  try {
    if (isOwned) chownSync(path, userId ?? -1, groupId ?? -1);
    if (isOwned || mode !== undefined) chmodSync(path, mode ?? 0o777 & ~before);
  } catch (error) {
    server.close();
    throw error;
  }
}

/**
 * Removes the Unix socket that a killed agent has left behind. Throws if a program still listens
 * there, or if the path is another kind of file.
 */
async function removeDeadSocket(path: string): Promise<void> {
  const found = lstatSync(path, { throwIfNoEntry: false });
  if (found === undefined) return;
  if (!found.isSocket()) throw new Error('there is a file that is not a socket');
  if (await isServed(path)) throw new Error('another program listens there');
  rmSync(path, { force: true });
}

function isServed(path: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(path);
    socket.once('connect', () => resolve(true));
    // Only ECONNREFUSED proves that no program listens on the socket. A program that is merely busy
    // causes EAGAIN.
    socket.once('error', (error: NodeJS.ErrnoException) => resolve(error.code !== 'ECONNREFUSED'));
    socket.once('connect', () => socket.destroy());
  });
}
