import type { AgentContext } from '../cluster/agent-context.js';
import type { SidecarStates } from '../machine/proxies/sidecar-states.js';
import { createInnerClient, innerTransport } from '../surfaces/http/inner-client.js';
import type { XdsListeners } from '../surfaces/xds/xds-listeners.js';
import type { ProxyParts } from './agent-proxies.js';

/** Creates the listeners of xDS, without starting them. Their code is loaded only if they are enabled. */
export async function createXdsListeners(
  context: AgentContext,
  { requester, shown }: Omit<ProxyParts, 'local'>,
  sidecars: SidecarStates,
): Promise<XdsListeners | undefined> {
  if (!context.config.xds.isEnabled) return undefined;
  const xds = await import('../surfaces/xds/xds-listeners.js');
  const ask = createInnerClient({ ...context, requester, local: shown }, context.turns);
  return new xds.XdsListeners({
    ...context,
    sidecars,
    transportFor: (token) => innerTransport(ask, () => token),
  });
}
