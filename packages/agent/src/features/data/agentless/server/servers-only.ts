import type { ServerParts } from '../../../../cluster/server-module.js';
import type { InboundFilter } from '../../../../request/datacenter-rules.js';
import { RequestError } from '../../../../request/request-error.js';

/**
 * Lets only this datacenter's servers pass on the calls of services without an agent. The server that
 * has taken a call from the HTTP API has matched it against `agentless.callers`, and names its caller.
 * No certificate proves a peer's name, so the endpoints must still check the caller's permissions.
 */
export function serversOnlyFilter(lanServers: ServerParts['lanServers']): InboundFilter {
  return {
    checkCall({ endpoint, options }, peer) {
      if (!endpoint.name.startsWith('Agentless.')) return;
      const isLocal = options.tenant === undefined && (options.route ?? []).length === 0;
      if (isLocal && lanServers().some(({ name }) => name === peer.nodeName)) return;
      const text = `Permission denied: only the servers of this datacenter may call ${endpoint.name}`;
      throw new RequestError('DENIED', text);
    },
  };
}
