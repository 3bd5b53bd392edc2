import { isIP } from 'node:net';
import type { AgentConfig } from './agent-config.js';
import type { ConfigHost } from './config-host.js';

type Places = Pick<AgentConfig, 'advertiseAddress' | 'advertiseAddressWan' | 'listeners'>;

const EVERYWHERE: readonly string[] = ['0.0.0.0', '::'];

function secured({ https, grpcTls = [] }: Places['listeners']): Places['listeners']['https'] {
  return [...https, ...grpcTls];
}

/** The configured addresses at which other members and HTTPS clients reach this agent. */
export function configuredAddresses({
  advertiseAddress,
  advertiseAddressWan,
  listeners,
}: Places): readonly string[] {
  const hosts = [
    advertiseAddress,
    advertiseAddressWan,
    ...secured(listeners).map(({ host }) => host),
  ];
  const named = hosts.filter((host) => isIP(host) !== 0 && !EVERYWHERE.includes(host));
  return [...new Set(named)];
}

/** Every address at which callers may reach this agent. Its certificate must name them. */
export function reachedAddresses(
  config: Places,
  { addresses }: Pick<ConfigHost, 'addresses'>,
): readonly string[] {
  const isEverywhere = secured(config.listeners).some(({ host }) => EVERYWHERE.includes(host));
  // Leave out link-local addresses: they include an interface name, which certificates cannot hold.
  const found = addresses()
    .map(({ address }) => address)
    .filter((address) => !address.toLowerCase().startsWith('fe80:'));
  return [...new Set([...configuredAddresses(config), ...(isEverywhere ? found : [])])];
}
