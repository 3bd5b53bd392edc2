import type { Socket } from 'node:net';
import { type Endpoint, type Network, streamSocket } from '@konsul/runtime/internal';

/** As on Linux. A check's own timeout usually ends the attempt long before. */
const CONNECT_TIMEOUT_MS = 127_000;

/** Opens a probe's connection on a network other than the real machine's. */
export function dialOver(network: Network, target: Endpoint): Socket {
  const transport = network.stream(0);
  const socket = streamSocket(transport.connect(target, { timeoutMs: CONNECT_TIMEOUT_MS }));
  return socket.once('close', () => void transport.close());
}
