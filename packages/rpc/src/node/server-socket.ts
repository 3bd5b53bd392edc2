import type { Socket } from 'node:net';
import { type Endpoint, plainAddress, type ServerPort } from '@konsul/runtime';
import { RpcError } from '../errors.js';

/** Starts to listen. Rejects with RpcError `CLOSED` if the port is closed first. */
export async function listening(port: ServerPort, at: Endpoint): Promise<Endpoint> {
  try {
    return await port.listen(at);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ERR_SERVER_NOT_RUNNING') throw error;
    throw new RpcError('CLOSED', 'the port was closed before it listened');
  }
}

/**
 * Returns a key that identifies a connection, even among several that this process has dialled to
 * the same peer.
 */
export function socketKey({ remoteAddress, remotePort, localPort }: Socket): string {
  return `${remoteAddress} ${remotePort} ${localPort}`;
}

export function remoteOf(socket: Socket): Endpoint {
  return { host: plainAddress(socket.remoteAddress ?? 'unknown'), port: socket.remotePort ?? 0 };
}
