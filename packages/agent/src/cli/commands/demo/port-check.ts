import { createSocket } from 'node:dgram';
import { createServer } from 'node:net';
import { AgentError } from '../../../errors.js';
import type { DemoPort } from './places.js';

/**
 * Checks that all ports are free, by opening and closing them one after the other.
 *
 * @throws AgentError LISTEN_FAILED that names the first port which cannot be opened, and the
 * reason.
 */
export async function requireFreePorts(ports: readonly DemoPort[]): Promise<void> {
  for (const port of ports) {
    const failure = await (port.protocol === 'tcp' ? tryTcp(port) : tryUdp(port));
    if (failure !== undefined) throw new AgentError('LISTEN_FAILED', describe(port, failure));
  }
}

function tryTcp({ address, port }: DemoPort): Promise<NodeJS.ErrnoException | undefined> {
  const server = createServer();
  return new Promise((resolve) => {
    server.once('error', resolve);
    server.listen({ host: address, port }, () => server.close(() => resolve(undefined)));
  });
}

function tryUdp({ address, port }: DemoPort): Promise<NodeJS.ErrnoException | undefined> {
  const socket = createSocket('udp4');
  return new Promise((resolve) => {
    socket.once('error', (error) => {
      socket.close();
      resolve(error);
    });
    socket.bind({ address, port }, () => socket.close(() => resolve(undefined)));
  });
}

function describe({ address, port, protocol }: DemoPort, failure: NodeJS.ErrnoException): string {
  const where = `${address}:${port} (${protocol})`;
  if (failure.code === 'EADDRINUSE') {
    const hint = address === '127.0.0.1' ? '' : '; with -address=127.0.0.1 the demo takes others';
    return `${where} is in use: another demo, or an agent that listens on all addresses${hint}`;
  }
  if (failure.code === 'EADDRNOTAVAIL') {
    return `${address} is not an address of this machine; konsul demo -address=127.0.0.1 uses ports instead`;
  }
  return `${where} cannot be opened: ${failure.message}`;
}
