import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import type { Endpoint } from '@konsul/runtime';

/**
 * A proxy between a dialler and a port. It can silently drop the connections through it, as a NAT
 * does.
 */
export interface Proxy {
  readonly endpoint: Endpoint;
  /**
   * Silently drops all traffic on the open connections, without closing them. New connections work.
   */
  forget(): void;
  close(): void;
}

export async function createProxy(to: Endpoint): Promise<Proxy> {
  const pairs = new Set<readonly [Socket, Socket]>();
  const sockets: Socket[] = [];
  const server = createServer((near) => {
    const far = connect(to.port, to.host);
    pairs.add([near, far]);
    sockets.push(near, far);
    for (const socket of [near, far]) socket.on('error', () => undefined);
    near.pipe(far);
    far.pipe(near);
    near.once('close', () => far.destroy());
    far.once('close', () => near.destroy());
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = server.address();
  const port = typeof address === 'object' && address !== null ? address.port : 0;
  return {
    endpoint: { host: '127.0.0.1', port },
    forget() {
      for (const [near, far] of pairs) {
        for (const socket of [near, far]) socket.removeAllListeners('close');
        near.unpipe(far).pause();
        far.unpipe(near).pause();
      }
      pairs.clear();
    },
    close() {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}
