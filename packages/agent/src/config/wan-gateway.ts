import { type Endpoint, formatEndpoint } from '@konsul/runtime/core/internal';
import type { TlsConfig } from './agent-config.js';
import type { Findings } from './findings.js';
import { parseGateways } from './gateway-addresses.js';
import type { AgentSettings } from './settings.js';

/**
 * The maximum length of the gateway addresses. They are sent in a gossip tag, and all tags of a
 * member together are limited to 512 bytes.
 */
const ADDRESSES_LENGTH_MAX = 200;

/**
 * Parses the addresses of `wan_gateway`. Any problem that would keep them from working is added to
 * `findings`.
 */
export function resolveGateways(
  settings: AgentSettings,
  { internalRpc }: TlsConfig,
  findings: Findings,
): readonly Endpoint[] {
  const refuse = (text: string): void => findings.problem('wanGateway', 'wan_gateway', text);
  const gateways = settings.wanGateway.flatMap((text) => {
    const parsed = parseGateways(text);
    if (parsed.includes(undefined)) {
      const wanted = 'must hold addresses that other datacenters reach, such as 203.0.113.7:8443';
      refuse(`${wanted}, got ${JSON.stringify(text)}`);
    }
    return parsed.flatMap((endpoint) => endpoint ?? []);
  });
  if (gateways.length === 0) return [];
  const { length } = gateways.map(formatEndpoint).join();
  if (length > ADDRESSES_LENGTH_MAX) {
    refuse(
      `must have at most ${ADDRESSES_LENGTH_MAX} characters in all, got ${length}; a load balancer can stand for several gateways`,
    );
  }
  if (!settings.isServer) refuse('needs server = true');
  else if (!internalRpc.verifyIncoming || !internalRpc.verifyOutgoing) {
    refuse(
      'needs TLS with verify_incoming and verify_outgoing, because a gateway passes every caller on and finds servers by their name in TLS; konsul secure init sets that up',
    );
  }
  if (settings.isDialOnly) refuse('cannot be used with dial_only: a gateway is dialled');
  if (settings.startJoinWan.length + settings.retryJoinWan.length > 0) {
    const text =
      'does not help in the WAN pool, whose gossip passes no gateway: use a network area instead of retry_join_wan';
    findings.warning('wanGateway', 'wan_gateway', text);
  }
  return gateways;
}
