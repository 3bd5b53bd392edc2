import { once } from 'node:events';
import { chmod, lstat, rm } from 'node:fs/promises';
import { connect, createServer, type Server, type ServerOpts, type Socket } from 'node:net';
import { hasDescriptorFor, type Logger } from '@konsul/runtime/internal';
import type { LocalPlace } from '../core/index.js';
import { TCP_OPTIONS } from './dial.js';

/** A listening port or Unix socket, with the connections that it has accepted. */
export class PortServer {
  readonly #server: Server;
  readonly #logger: Logger;
  readonly #open = new Set<Socket>();
  #isStopped = false;

  constructor(options: ServerOpts, logger: Logger, onSocket: (socket: Socket) => void) {
    this.#logger = logger;
    this.#server = createServer({ ...TCP_OPTIONS, ...options }, (socket) => {
      if (!hasDescriptorFor('client')) {
        socket.destroy();
        return;
      }
      this.#open.add(socket);
      socket.on('error', () => undefined);
      socket.on('close', () => this.#open.delete(socket));
      onSocket(socket);
    });
  }

  /** Starts listening. Resolves with the port, which is 0 for a Unix socket. */
  async listen(place: LocalPlace): Promise<number> {
    if ('path' in place) await removeIfAbandoned(place.path);
    // For `::`, pass no host: Node then listens on all addresses, even on a machine without IPv6.
    const at = 'host' in place && place.host === '::' ? { port: place.port } : place;
    // Workers of `node:cluster` would otherwise all get the same port for 0.
    this.#server.listen({ exclusive: 'port' in at && at.port === 0, ...at });
    await once(this.#server, 'listening');
    // An accept can fail, for example when the process has no file descriptor left.
    this.#server.on('error', (error) => this.#logger.warn('a connection was lost', { error }));
    const address = this.#server.address();
    if (this.#isStopped) this.#server.close();
    else if ('path' in place && place.mode !== undefined) await chmod(place.path, place.mode);
    return typeof address === 'object' && address !== null ? address.port : 0;
  }

  /** Stops accepting connections. Resolves when the open ones have ended. */
  async drain(): Promise<void> {
    await new Promise((resolve) => this.#server.close(resolve));
  }

  /** Ends all connections. */
  stop(): void {
    this.#isStopped = true;
    if (this.#server.listening) this.#server.close();
    this.disconnect();
  }

  /** Ends the open connections, and accepts further ones. */
  disconnect(): void {
    for (const socket of this.#open) socket.destroy();
  }
}

/**
 * Removes the socket file that a killed process has left. A socket on which a process still listens
 * is kept.
 */
async function removeIfAbandoned(path: string): Promise<void> {
  const file = await lstat(path).catch(() => undefined);
  if (file?.isSocket() !== true) return;
  const trial = connect(path);
  try {
    await once(trial, 'connect');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ECONNREFUSED') await rm(path, { force: true });
  } finally {
    trial.destroy();
  }
}
