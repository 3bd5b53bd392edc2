import dgram, { type Socket } from 'node:dgram';
import { setOwner, symbolOf } from './internals.js';
import { currentProcess, type NodeProcess } from './node-process.js';
import type { Patches } from './patches.js';
import { UdpHandle } from './udp-handle.js';

interface SocketState {
  readonly bindState: number;
  handle: { close(): void; lookup(...values: unknown[]): void } | UdpHandle | null;
}

const OPENING = ['bind', 'bindSync', 'connect', 'connectSync', 'send'];
const REFUSED = [
  'addMembership',
  'addSourceSpecificMembership',
  'dropMembership',
  'dropSourceSpecificMembership',
  'setBroadcast',
  'setMulticastInterface',
];
/** Methods of the handle whose result is always 0. A datagram leaves at once, so nothing is queued. */
const WITHOUT_EFFECT = [
  'getSendQueueCount',
  'getSendQueueSize',
  'recvStart',
  'recvStop',
  'setMulticastLoopback',
  'setMulticastTTL',
];

/** Node's own UDP sockets run, on simulated handles. */
export function patchUdp(patches: Patches): void {
  patches.inNodes(dgram, 'createSocket', ({ node, real }, ...values: unknown[]) =>
    adopt(node, real(...values) as Socket, 'createSocket'),
  );
  // A module may have imported `createSocket` earlier.
  for (const name of [...OPENING, ...REFUSED]) {
    patches.inNodes(dgram.Socket.prototype, name, ({ node, self, real }, ...values: unknown[]) => {
      adopt(node, self, name);
      const isDescriptor = name === 'bind' && Object(values[0]).fd > 0;
      return isDescriptor ? node.refuse('socket.bind to a descriptor') : real(...values);
    });
  }
}

/** Replaces the native handle of an unused socket. */
function adopt(node: NodeProcess, socket: Socket, call: string): Socket {
  const state = Reflect.get(socket, symbolOf(socket, 'state symbol')) as SocketState;
  const real = state.handle;
  if (real === null || real instanceof UdpHandle) return socket;
  if (state.bindState !== 0) node.refuse(`socket.${call} on a real UDP socket`);
  real.close();
  const handle = new UdpHandle(node);
  // A test may send on a node's socket from outside, and must not reach the real name server.
  Reflect.set(handle, 'lookup', (...values: unknown[]) =>
    (currentProcess() ?? node).run(() => real.lookup(...values)),
  );
  for (const name of REFUSED) Reflect.set(handle, name, () => node.refuse(`socket.${name}`));
  for (const name of WITHOUT_EFFECT) Reflect.set(handle, name, () => 0);
  setOwner(handle, socket);
  state.handle = handle;
  return socket;
}
