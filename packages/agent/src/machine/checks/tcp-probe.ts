import { connect as connectTcp } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { dialReason, type Endpoint, formatEndpoint } from '@konsul/runtime';
import type { Probe } from './probe.js';
import { type ProbeTls, tlsOptionsOf } from './probe-tls.js';

/** Opens a TCP connection: passing if that succeeds and, with TLS, also the handshake. */
export function createTcpProbe(target: Endpoint, tls: ProbeTls | undefined): Probe {
  const address = formatEndpoint(target);
  return async (signal) => {
    const { host, port } = target;
    const secured = tls && (await tlsOptionsOf(tls, host));
    return await new Promise((resolve, reject) => {
      const socket = secured ? connectTls({ host, port, ...secured }) : connectTcp({ host, port });
      const abort = (): void => {
        socket.destroy(new Error('i/o timeout'));
      };
      signal.addEventListener('abort', abort);
      socket.once(tls === undefined ? 'connect' : 'secureConnect', () => {
        // Destroy the socket: if the server never closes its side, it would stay open.
        socket.destroy();
        resolve({ status: 'passing', output: `TCP connect ${address}: Success` });
      });
      // Errors after the connection was opened have no effect, because the promise is already settled.
      socket.on('error', (error) => reject(new Error(dialReason(target, error))));
      socket.once('close', () => {
        signal.removeEventListener('abort', abort);
        reject(new Error(`dial tcp ${address}: closed`));
      });
      if (signal.aborted) abort();
    });
  };
}
