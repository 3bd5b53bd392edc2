import { connect } from 'node:net';
import { type Endpoint, sourceAddress } from '@konsul/runtime';
import type { LinkFailure } from '../findings.js';
import { linkFailure } from './link-cause.js';

/**
 * Opens a connection to a port and closes it without sending data. The operating system accepts the
 * connection even if the listening process hangs.
 *
 * @returns the reason if the connection fails.
 */
export function touch(
  { host, port }: Endpoint,
  { bindAddress, timeoutMs }: { readonly bindAddress: string; readonly timeoutMs: number },
): Promise<LinkFailure | undefined> {
  return new Promise((resolve) => {
    const localAddress = sourceAddress(bindAddress, host);
    const from = localAddress === undefined ? {} : { localAddress };
    const socket = connect({ host, port, timeout: timeoutMs, ...from });
    const end = (failure: LinkFailure | undefined): void => {
      socket.destroy();
      resolve(failure);
    };
    socket.once('connect', () => end(undefined));
    socket.once('timeout', () =>
      end({ cause: 'no-answer', detail: `no answer from port ${port} of ${host}` }),
    );
    socket.once('error', (error) => end(linkFailure(error)));
  });
}
