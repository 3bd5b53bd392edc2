import { connect } from 'node:net';
import { type Endpoint, sourceAddress, streamSocket } from '@konsul/runtime';
import type { AgentContext } from '../../../../cluster/gossip/pools.js';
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
  { config, network }: Pick<AgentContext, 'config' | 'network'>,
  timeoutMs: number,
): Promise<LinkFailure | undefined> {
  return new Promise((resolve) => {
    const localAddress = sourceAddress(config.bindAddress, host);
    const from = localAddress === undefined ? {} : { localAddress };
    const socket =
      network === undefined
        ? connect({ host, port, timeout: timeoutMs, ...from })
        : streamSocket(network.stream(0).connect({ host, port }, { timeoutMs }));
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
