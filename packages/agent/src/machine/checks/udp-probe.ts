import { createSocket } from 'node:dgram';
import { type Endpoint, formatEndpoint, hostLookups } from '@konsul/runtime/internal';
import type { Probe } from '../../probes/probe.js';

/** The datagram to send. Any content would do. */
const PING = new TextEncoder().encode('PING');

/**
 * Sends a datagram: critical if the name has no address or the host refuses the datagram. Passing
 * if the host answers, or sends nothing before the time limit, since many UDP services stay silent.
 */
export function createUdpProbe(target: Endpoint): Probe {
  const address = formatEndpoint(target);
  return async (signal) => {
    try {
      const [first] = await unlessAborted(hostLookups.all(target.host), signal);
      const host = first?.address ?? target.host;
      await ping({ host, port: target.port, isIpv6: first?.family === 6 }, signal);
    } catch (error) {
      const reason = error instanceof Error ? error.message : String(error);
      throw new Error(`dial udp ${address}: ${reason}`, { cause: error });
    }
    return { status: 'passing', output: `UDP connect ${address}: Success` };
  };
}

/**
 * Waits for the work, but rejects as soon as the signal aborts, so that a slow name server cannot
 * delay the check.
 */
function unlessAborted<T>(work: Promise<T>, signal: AbortSignal): Promise<T> {
  return new Promise((resolve, reject) => {
    const abort = (): void => reject(new Error('i/o timeout'));
    if (signal.aborted) abort();
    signal.addEventListener('abort', abort, { once: true });
    work.then(resolve, reject).finally(() => signal.removeEventListener('abort', abort));
  });
}

/**
 * Sends a datagram. Rejects if it is refused or cannot be sent. Resolves when a reply arrives, or
 * when the signal aborts without one.
 */
function ping(
  { host, port, isIpv6 }: { host: string; port: number; isIpv6: boolean },
  signal: AbortSignal,
): Promise<void> {
  return new Promise((resolve, reject) => {
    const socket = createSocket(isIpv6 ? 'udp6' : 'udp4');
    let isDone = false;
    const finish = (error?: Error | null): void => {
      if (isDone) return;
      isDone = true;
      signal.removeEventListener('abort', onTimeUp);
      socket.close();
      if (error === undefined || error === null) resolve();
      else reject(error);
    };
    const onTimeUp = (): void => finish();
    signal.addEventListener('abort', onTimeUp);
    // Keep this listener for ever: an error may still occur while the socket closes.
    socket.on('error', finish);
    socket.once('message', () => finish());
    // Connect the socket, because the system reports refused datagrams only to connected sockets.
    // Listen for the `connect` event, since the callback of `connect()` is also called on failure.
    socket.once('connect', () => {
      if (isDone) return;
      socket.send(PING, (error) => {
        if (error !== null) finish(error);
      });
    });
    socket.connect(port, host);
  });
}
