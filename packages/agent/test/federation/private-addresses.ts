import { once } from 'node:events';
import { connect, createServer, type Server } from 'node:net';
import { SERVER_PORT } from '../cluster/cluster-harness.js';

/** A server, and the address that it announces to other datacenters. */
export interface HiddenServer {
  readonly host: string;
  readonly announced: string;
}

/**
 * Simulates private addresses: the address that a server announces only works from inside its site.
 */
export class PrivateAddresses {
  /** The number of connections that were made to a private address from outside its site. */
  intruderCount = 0;
  readonly #walls: Server[] = [];

  async add(site: readonly HiddenServer[]): Promise<void> {
    await Promise.all(site.map((server) => this.#buildWall(server, site)));
  }

  close(): void {
    for (const wall of this.#walls) wall.close();
  }

  async #buildWall(
    { host, announced }: HiddenServer,
    site: readonly HiddenServer[],
  ): Promise<void> {
    const wall = createServer((near) => {
      near.on('error', () => undefined);
      if (!site.some((server) => server.host === near.remoteAddress)) {
        this.intruderCount += 1;
        near.destroy();
        return;
      }
      const far = connect({ host, port: SERVER_PORT, localAddress: near.remoteAddress ?? '' });
      far.on('error', () => near.destroy());
      far.once('close', () => near.destroy());
      near.once('close', () => far.destroy());
      near.pipe(far).pipe(near);
    });
    this.#walls.push(wall);
    wall.listen(SERVER_PORT, announced);
    await once(wall, 'listening');
  }
}
