import { AgentError } from '../../../errors.js';
import { attempt } from '../../attempt.js';
import type { CommandContext } from '../../command.js';

/**
 * The ID of the one proxy that is registered for a service. As in Consul, the comparison ignores
 * letter case.
 */
export async function sidecarOf({ client }: CommandContext, serviceId: string): Promise<string> {
  const all = await attempt('Failed looking up the proxy', client.call('GET /v1/agent/services'));
  const ids = Object.values(all)
    .filter((one) => one.Proxy?.DestinationServiceID?.toLowerCase() === serviceId.toLowerCase())
    .map(({ ID }) => ID);
  if (ids[0] !== undefined && ids.length === 1) return ids[0];
  const text =
    ids.length === 0
      ? `No proxy is registered for service ID "${serviceId}" at this agent`
      : `Several proxies are registered for "${serviceId}": choose one of ${ids.join(', ')} with -proxy-id`;
  throw new AgentError('INVALID_USAGE', text);
}
