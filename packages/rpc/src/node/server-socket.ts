import type { Server, Socket } from 'node:net';
import { type Endpoint, plainAddress } from '@konsul/runtime';
import { RpcError } from '../errors.js';

/**
 * Resolves when a server listens, and rejects if it fails to. It also rejects if the server is
 * closed first, since Node then emits neither `listening` nor `error`.
 */
export function listening(server: Server): Promise<void> {
  return new Promise((resolve, reject) => {
    server.once('listening', resolve);
    server.once('error', reject);
    server.once('close', () => {
      reject(new RpcError('CLOSED', 'the port was closed before it listened'));
    });
  });
}

export function closed(server: Server): Promise<void> {
  return new Promise((resolve) => {
    server.close(() => resolve());
  });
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
