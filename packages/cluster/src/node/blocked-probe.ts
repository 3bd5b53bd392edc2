import { connect, type Socket } from 'node:net';
import {
  type CancelSignal,
  type Clock,
  type Endpoint,
  lookUpHost,
  type Network,
  sourceAddress,
  streamSocket,
} from '@konsul/runtime/internal';

const CONNECT_MS = 2_000;
/** A process whose event loop turns closes the connection within this time, and a round trip. */
const SILENT_MS = 500;
const KEEP_ALIVE_MS = 1_000;

export interface ProbeParts {
  readonly clock: Clock;
  readonly network: Network | undefined;
  readonly localHost: string | undefined;
}

export interface Probe {
  readonly at: Endpoint;
  /** The process is blocked from this call until the probe ends. */
  readonly onBlocked: () => void;
  readonly signal: CancelSignal;
}

/**
 * Tells a member whose event loop is blocked from one that is dead or cut off. The probe connects, and
 * closes its own side. The kernel of a blocked process accepts that, but nobody closes the other side.
 *
 * The connection stays open for as long as the block lasts, since new ones would fill the port's backlog.
 * TCP's keep-alive ends it if the machine is lost meanwhile. Never rejects.
 */
export function probeBlocked(parts: ProbeParts, { at, onBlocked, signal }: Probe): Promise<void> {
  const { clock, network } = parts;
  const startMs = clock.nowMs();
  const socket = socketTo(at, parts);
  const end = (): void => void socket.destroy();
  // After a block of this process, timers run before the socket's events.
  let cancelTimer = clock.schedule(startMs + CONNECT_MS, () =>
    clock.defer(() => socket.connecting && end()),
  );
  socket.once('connect', () => {
    const roundTripMs = Math.min(clock.nowMs() - startMs, SILENT_MS);
    cancelTimer();
    socket.end();
    cancelTimer = clock.schedule(clock.nowMs() + SILENT_MS + 2 * roundTripMs, () => {
      onBlocked();
      // A simulated network has no keep-alive, and no backlog either.
      if (network !== undefined) end();
    });
  });
  signal.addEventListener('abort', end);
  return new Promise((resolve) => {
    socket.on('error', end).on('end', end).resume();
    socket.once('close', () => {
      cancelTimer();
      signal.removeEventListener('abort', end);
      resolve();
    });
  });
}

function socketTo({ host, port }: Endpoint, { network, localHost }: ProbeParts): Socket {
  if (network !== undefined)
    return streamSocket(network.stream(0).connect({ host, port }, { timeoutMs: CONNECT_MS }));
  const localAddress = sourceAddress(localHost, host);
  const from = localAddress === undefined ? {} : { localAddress };
  const keepAlive = { keepAlive: true, keepAliveInitialDelay: KEEP_ALIVE_MS };
  return connect({ host, port, lookup: lookUpHost, ...keepAlive, ...from }).unref();
}
