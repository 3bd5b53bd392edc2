import { serverNameOf } from '@konsul/rpc/internal';
import type { ServerParts } from '../../../../cluster/server-module.js';
import type { AgentConfig } from '../../../../config/agent-config.js';
import type { InboundFilter, Peer, Sender } from '../../../../request/datacenter-rules.js';
import { RequestError } from '../../../../request/request-error.js';

/** Whether a call comes from a server of this datacenter. */
export type IsServer = (sender: Sender) => boolean;

/**
 * Gossip must know the sender as a server. One that has left counts, since it answers its HTTP API
 * until it ends. Where the server port verifies names, the certificate must be a server's, as for Raft.
 * Elsewhere nothing proves the name.
 */
export function isServerOf(
  { datacenter, domain, tls }: Pick<AgentConfig, 'datacenter' | 'domain' | 'tls'>,
  lanServers: ServerParts['lanServers'],
): IsServer {
  const { verifyIncoming, verifyServerHostname } = tls.internalRpc;
  const serverName = serverNameOf(datacenter, domain.replace(/\.$/, ''));
  const proven = new WeakSet<Peer>();
  return ({ peer, connection }) => {
    if (peer.datacenter !== datacenter) return false;
    if (!lanServers().some(({ name }) => name === peer.nodeName)) return false;
    if (!verifyIncoming || !verifyServerHostname || proven.has(peer)) return true;
    if (connection?.peerCertificate?.checkHost(serverName) === undefined) return false;
    proven.add(peer);
    return true;
  };
}

/**
 * Lets only this datacenter's servers pass on the calls of services without an agent. The server that
 * has taken a call from the HTTP API has matched it against `agentless.callers`, and names its caller.
 * The endpoints must still check the caller's permissions.
 */
export function serversOnlyFilter(isServer: IsServer): InboundFilter {
  return {
    checkCall({ endpoint, options }, sender) {
      if (!endpoint.name.startsWith('Agentless.')) return;
      const isLocal = options.tenant === undefined && (options.route ?? []).length === 0;
      if (isLocal && isServer(sender)) return;
      const text = `Permission denied: only the servers of this datacenter may call ${endpoint.name}`;
      throw new RequestError('DENIED', text);
    },
  };
}
