import { createSocket, type Socket } from 'node:dgram';
import type { LookupAddress } from 'node:dns';
import { connect } from 'node:net';
import { type Endpoint, hostLookups, lookUpHost } from '@konsul/runtime/internal';

/**
 * A connection to a program that receives metrics. An open connection does not keep the process
 * alive.
 */
export interface ReceiverLink {
  /** False until the connection is open, and while packets wait to be sent. */
  isReady(): boolean;
  /** Sends a packet. Only call this while the connection is ready. */
  send(packet: string): void;
  /**
   * Closes the connection. Packets that were already passed to it are still sent if that is
   * possible at once.
   */
  close(): void;
}

/**
 * Opens a connection. `onFailure` is called at most once, never before this function returns, and
 * never after `close`.
 */
export type OpenLink = (to: Endpoint, onFailure: (cause: unknown) => void) => ReceiverLink;

/**
 * Sends by UDP. A missing receiver is only detected if its host reports that the port is closed.
 */
export const openUdpLink: OpenLink = ({ host, port }, onFailure) => {
  let socket: Socket | undefined;
  let isConnected = false;
  let isClosed = false;
  const close = (): void => {
    if (isClosed) return;
    isClosed = true;
    socket?.close();
  };
  const fail = (cause: unknown): void => {
    if (isClosed) return;
    close();
    onFailure(cause);
  };
  const open = (found: readonly LookupAddress[]): void => {
    if (isClosed) return;
    // Prefer IPv4: receivers on `localhost` mostly listen on 127.0.0.1 only.
    const to = found.find(({ family }) => family === 4) ?? found[0];
    socket = createSocket(to?.family === 6 ? 'udp6' : 'udp4').unref();
    socket.on('error', fail);
    // Connect the socket: the system reports refused datagrams only to connected ones.
    socket.once('connect', () => {
      isConnected = true;
    });
    socket.connect(port, to?.address);
  };
  hostLookups.all(host).then(open).catch(fail);
  return {
    isReady: () => isConnected && !isClosed,
    send: (packet) =>
      socket?.send(packet, (error) => {
        if (error !== null) fail(error);
      }),
    close,
  };
};

/** Sends by TCP. */
export const openTcpLink: OpenLink = (to, onFailure) => {
  const socket = connect({ host: to.host, port: to.port, lookup: lookUpHost }).unref();
  let isClosed = false;
  let cause: unknown = new Error('the receiver has closed the connection');
  socket.on('error', (error) => {
    cause = error;
  });
  socket.once('close', () => {
    if (!isClosed) onFailure(cause);
  });
  // Read from the connection although nothing arrives. Otherwise its end would not be noticed.
  socket.resume();
  const isReady = (): boolean => !socket.connecting && socket.writable && !socket.writableNeedDrain;
  return {
    isReady,
    send: (packet) => void socket.write(packet),
    close: () => {
      isClosed = true;
      if (isReady()) socket.destroySoon();
      else socket.destroy();
    },
  };
};
