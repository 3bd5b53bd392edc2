import { isDiscoveryError } from '@konsul/discovery';
import { type MeshWorld, SidecarProxy, type SidecarProxyOptions } from '@konsul/mesh';
import type { ProxyPlan } from '@konsul/mesh/core/internal';
import { randomBetween } from '@konsul/runtime/core';
import { apiErrorOf } from '../../attempt.js';
import type { CliHost, CommandContext } from '../../command.js';

/**
 * The longest pause between two attempts to start the proxy. Pauses are random, so that many
 * proxies do not retry at the same time.
 */
const RETRY_MS_MAX = 2000;

/**
 * Waits until the agent can look up the rights of the token, for which it may need a server. Until
 * then it refuses every request, and hides the registration of the proxy.
 *
 * @returns false if a signal to stop came first.
 */
export async function waitForRights(
  { host, client }: CommandContext,
  world: MeshWorld,
): Promise<boolean> {
  const isKnown = await repeatWhileTemporary(host, world, async (signal) => {
    await client.request('GET /v1/agent/self', { signal }).catch((error: unknown) => {
      // Ignore other errors: the token needs no right to this path, and the next request reports an
      // agent that does not answer.
      if (areRightsUnknown(error)) throw error;
    });
    return true;
  });
  return isKnown === true;
}

/**
 * Starts a proxy. It tries again while the cluster cannot issue a certificate yet: there may be no
 * leader, the datacenter may be waiting for its primary, or many proxies may start at once.
 *
 * @returns undefined if a signal to stop came first.
 */
export function startProxy(
  host: Pick<CliHost, 'onSignal' | 'pause'>,
  world: MeshWorld,
  {
    plan,
    datacenter,
    proxyId,
  }: { readonly plan: ProxyPlan; readonly datacenter: string } & SidecarProxyOptions,
): Promise<SidecarProxy | undefined> {
  return repeatWhileTemporary(host, world, async (signal) => {
    const proxy = new SidecarProxy(world, plan.service, datacenter, { proxyId });
    const stop = (): void => proxy.stop();
    signal.addEventListener('abort', stop);
    try {
      await proxy.start(plan);
    } finally {
      signal.removeEventListener('abort', stop);
    }
    if (signal.aborted) stop();
    return proxy;
  });
}

/**
 * Repeats an attempt as long as it fails for a temporary reason, and logs each new reason.
 *
 * @returns undefined if a signal to stop came first. That also aborts the signal of the attempt.
 */
async function repeatWhileTemporary<T>(
  host: Pick<CliHost, 'onSignal' | 'pause'>,
  { logger, rng }: MeshWorld,
  attempt: (signal: AbortSignal) => Promise<T>,
): Promise<T | undefined> {
  const stopped = new AbortController();
  const stopListening = host.onSignal((signal) => {
    if (signal !== 'SIGHUP') stopped.abort();
  });
  let loggedReason = '';
  try {
    while (!stopped.signal.aborted) {
      try {
        const result = await attempt(stopped.signal);
        if (!stopped.signal.aborted) return result;
      } catch (error) {
        if (stopped.signal.aborted) break;
        if (!isTemporary(error)) throw error;
        const reason = error.message;
        if (reason !== loggedReason) logger.warn('the proxy waits for the agent', { reason });
        loggedReason = reason;
        await host.pause(randomBetween(rng, RETRY_MS_MAX / 2, RETRY_MS_MAX), stopped.signal);
      }
    }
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
  if (areRightsUnknown(error)) return true;
  if (!isDiscoveryError(error, 'AGENT_UNREACHABLE')) return false;
  const { status = 500 } = error;
  // A mesh that is turned off has status 500, as in Consul, but only a new configuration helps.
  return (status >= 500 || status === 429) && apiErrorOf(error)?.code !== 'DISABLED';
}

function areRightsUnknown(error: unknown): boolean {
  return apiErrorOf(error)?.code === 'RIGHTS_UNKNOWN';
}
