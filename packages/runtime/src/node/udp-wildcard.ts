import type { Socket } from 'node:dgram';
import { release } from 'node:os';
import type { Endpoint } from '../core/endpoint.js';

/**
 * Runs `work` while a wildcard socket holds its port only on loopback; skips it where that is
 * impossible. Linux narrows a connected socket to its source address, and widens it again at the
 * disconnect without a check for conflicts. A port that the system has chosen would be lost.
 *
 * @param heldAddress - an address of this machine on which to hold the port instead.
 */
export async function whileOnLoopback(
  socket: Socket,
  { host, port }: Endpoint,
  work: () => Promise<void>,
  heldAddress?: string,
): Promise<void> {
  if (port === 0 || (host !== '0.0.0.0' && host !== '::') || !widensAtDisconnect()) return;
  const connects = (address: string): Promise<boolean> =>
    new Promise((resolve) => socket.connect(port, address, (error?: Error) => resolve(!error)));
  const isNarrowed =
    heldAddress === undefined
      ? (await connects('127.0.0.1')) || (await connects('::1'))
      : await connects(heldAddress);
  if (!isNarrowed) return;
  try {
    await work();
  } finally {
    socket.disconnect();
  }
}

/** Older kernels may go on looking the socket up by the loopback address. */
function widensAtDisconnect(): boolean {
  const [major = 0, minor = 0] = release().split(/\D/, 2).map(Number);
  return process.platform === 'linux' && (major > 5 || (major === 5 && minor >= 10));
}
