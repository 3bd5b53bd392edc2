import { isDiscoveryError } from '@konsul/discovery';
import { type MeshWorld, SidecarProxy } from '@konsul/mesh';
import type { ProxyPlan } from '@konsul/mesh/core';
import { randomBetween } from '@konsul/runtime';
import type { CliHost } from '../../command.js';

/**
 * The longest pause between two attempts to start the proxy. Pauses are random, so that many
 * proxies do not retry at the same time.
 */
const RETRY_MS_MAX = 2000;

/**
 * The agent's error text if the mesh is turned off. It comes with status 500, as in Consul, but a
 * retry cannot help: the agent's configuration must change.
 */
const MESH_IS_OFF = 'Connect must be enabled';

/**
 * Starts a proxy. It tries again while the cluster cannot issue a certificate yet: there may be no
 * leader, the datacenter may be waiting for its primary, or many proxies may start at once.
 *
 * @returns undefined if a signal to stop came first.
 */
export async function startProxy(
  host: Pick<CliHost, 'onSignal' | 'pause'>,
  world: MeshWorld,
  { plan, datacenter }: { readonly plan: ProxyPlan; readonly datacenter: string },
): Promise<SidecarProxy | undefined> {
  const stopped = new AbortController();
  let proxy: SidecarProxy | undefined;
  const stopListening = host.onSignal((signal) => {
    if (signal === 'SIGHUP') return;
    stopped.abort();
    proxy?.stop();
  });
  let loggedReason = '';
  try {
    while (!stopped.signal.aborted) {
      proxy = new SidecarProxy(world, plan.service, datacenter);
      try {
        await proxy.start(plan);
        if (!stopped.signal.aborted) return proxy;
      } catch (error) {
        if (stopped.signal.aborted) break;
        if (!isTemporary(error)) throw error;
        const reason = error.message;
        if (reason !== loggedReason) world.logger.warn('the proxy waits for the agent', { reason });
        loggedReason = reason;
        await host.pause(randomBetween(world.rng, RETRY_MS_MAX / 2, RETRY_MS_MAX), stopped.signal);
      }
    }
    proxy?.stop();
    return undefined;
  } finally {
    stopListening();
  }
}

/**
 * Whether a request failed for a temporary reason, so that a retry may succeed without a change to
 * the proxy or its token.
 */
function isTemporary(error: unknown): error is Error {
  if (!isDiscoveryError(error, 'AGENT_UNREACHABLE')) return false;
  const { status = 500, message } = error;
  return (status >= 500 || status === 429) && !message.includes(MESH_IS_OFF);
}
