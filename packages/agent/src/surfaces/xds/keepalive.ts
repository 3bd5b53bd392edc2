// TCP keepalive between proxies. It ends the silent connections of a machine that has vanished,
// after 45 s, and leaves all other silent connections open.
import type { Message } from './envoy-fields.js';

const [IDLE_SECONDS, INTERVAL_SECONDS, PROBE_COUNT] = [30, 3, 5];
/** The numbers of Linux. */
const [SOL_SOCKET, SO_KEEPALIVE] = [1, 9];
const [IPPROTO_TCP, TCP_KEEPIDLE, TCP_KEEPINTVL, TCP_KEEPCNT] = [6, 4, 5, 6];

export const CLUSTER_KEEPALIVE: Message<'Cluster'> = {
  upstreamConnectionOptions: {
    tcpKeepalive: {
      keepaliveTime: IDLE_SECONDS,
      keepaliveInterval: INTERVAL_SECONDS,
      keepaliveProbes: PROBE_COUNT,
    },
  },
};

/** Accepted connections inherit these options. */
export const LISTENER_KEEPALIVE: Message<'Listener'> = {
  socketOptions: [
    { level: SOL_SOCKET, name: SO_KEEPALIVE, intValue: 1 },
    { level: IPPROTO_TCP, name: TCP_KEEPIDLE, intValue: IDLE_SECONDS },
    { level: IPPROTO_TCP, name: TCP_KEEPINTVL, intValue: INTERVAL_SECONDS },
    { level: IPPROTO_TCP, name: TCP_KEEPCNT, intValue: PROBE_COUNT },
  ],
};

/** Ends the versions that a peer with {@link LISTENER_KEEPALIVE} gets. */
export const KEEPALIVE_MARK = '+keepalive';

/**
 * Whether an Envoy may get {@link LISTENER_KEEPALIVE}. It refuses new socket options for an open port,
 * so one whose listeners were configured without them gets none until it starts anew.
 *
 * @param version - that of the listeners which it has from an earlier stream; empty if it has none.
 */
export function takesKeepalive(version: string): boolean {
  return version === '' ? process.platform === 'linux' : version.endsWith(KEEPALIVE_MARK);
}
