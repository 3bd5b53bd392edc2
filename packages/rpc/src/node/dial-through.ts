import { type Cancel, type Endpoint, formatEndpoint } from '@konsul/runtime/internal';
import { isRpcError, RpcError } from '../errors.js';
import { gatewayFailure } from './dial-error.js';
import { withFault } from './dial-fault.js';
import { type DialledConnection, type DialOptions, dial } from './dialer.js';

/** How long to wait for a silent gateway before the next one is tried in parallel. */
const NEXT_GATEWAY_MS = 500;

/**
 * Builds the TLS server name (SNI) by which a gateway finds a server: `NODE.server.DC.from.OWN-DC`.
 * Certificates do not contain this name. It is empty if the datacenter is unknown, and the gateway
 * then chooses any server.
 */
export function gatewayServerName({ peer, identity }: DialOptions): string {
  const { name = '', datacenter } = peer;
  if (datacenter === undefined) return '';
  const node = name.endsWith(`.${datacenter}`) ? name.slice(0, -datacenter.length - 1) : name;
  return `${encodeURIComponent(node)}.server.${datacenter}.from.${identity.datacenter}`;
}

/**
 * Opens a connection to a peer behind gateways, which are tried in the given order. The next
 * gateway is tried at once after a failure, or in parallel after 500 ms of silence. The first
 * connection on which the peer answers is used.
 *
 * @param onOutcome - called with true when the peer has answered through a gateway, and with false
 * when an attempt has failed or has been silent for 500 ms.
 */
export function dialThrough(
  gateways: readonly Endpoint[],
  options: DialOptions,
  onOutcome: (gateway: Endpoint, hasPassed: boolean) => void,
): Promise<DialledConnection> {
  const { peer, clock, timeoutMs, signal, tls } = options;
  const name = peer.name ?? formatEndpoint(peer);
  if (tls === undefined || peer.useTls === false) {
    const text = `failed to connect to "${name}": it is behind a gateway, which passes TLS only (TLS_REQUIRED)`;
    return Promise.reject(withFault(new RpcError('DIAL_FAILED', text), 'NO_TLS'));
  }
  const untilMs = clock.nowMs() + timeoutMs;
  const serverName = gatewayServerName(options);
  const left = [...gateways];
  return new Promise((resolve, reject) => {
    const attempts = new AbortController();
    const endAll = (): void => attempts.abort();
    const failures: (readonly [Endpoint, unknown])[] = [];
    let cancelNext: Cancel = () => undefined;
    const settle = (finish: () => void): void => {
      cancelNext();
      signal?.removeEventListener('abort', endAll);
      finish();
      endAll();
    };
    const attempt = async (): Promise<void> => {
      cancelNext();
      const gateway = left.shift();
      if (gateway === undefined) return;
      cancelNext = clock.schedule(clock.nowMs() + NEXT_GATEWAY_MS, () => {
        onOutcome(gateway, false);
        void attempt();
      });
      try {
        const dialled = await dial({
          ...{ ...options, serverName, signal: attempts.signal },
          peer: { ...peer, host: gateway.host, port: gateway.port },
          timeoutMs: Math.max(1, untilMs - clock.nowMs()),
        });
        onOutcome(gateway, true);
        if (attempts.signal.aborted) dialled.stream.destroy();
        else settle(() => resolve(dialled));
      } catch (error) {
        if (attempts.signal.aborted) return settle(() => reject(error));
        onOutcome(gateway, false);
        failures.push([gateway, error]);
        if (failures.length < gateways.length) return await attempt();
        const [through, reason] = failures.find(([, one]) => hasAnswered(one)) ?? [gateway, error];
        settle(() => reject(gatewayFailure(name, through, reason)));
      }
    };
    signal?.addEventListener('abort', endAll, { once: true });
    if (signal?.aborted === true) endAll();
    void attempt();
  });
}

/**
 * Whether this error comes from a gateway that answered. Such an error is reported in preference to
 * that of a gateway that is down, since it says more.
 */
function hasAnswered(error: unknown): boolean {
  if (!isRpcError(error)) return false;
  return error.code === 'HANDSHAKE_FAILED' || error.refusalCode !== undefined;
}
