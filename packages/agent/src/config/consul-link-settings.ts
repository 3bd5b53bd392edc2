import type { SettingsOf } from './setting-fields.js';

/** `consul_link`: the way to a datacenter that still runs Consul. */
export const consulLinkFields = {
  datacenter: ['text', 'The name of that datacenter.', { rule: 'datacenterName', default: '' }],
  addresses: [
    'texts',
    'The HTTP API of its agents, such as `https://10.2.0.1:8501`. They are tried in turn. Without a scheme, an address is HTTPS.',
  ],
  caFile: [
    'text',
    'File of the CAs that sign their certificates.',
    { otherwise: 'the CAs of Node.js' },
  ],
  certFile: ['text', 'A certificate for agents that demand one.'],
  keyFile: ['text', 'The key of that certificate.'],
  serverName: [
    'text',
    'The name that their certificates must have, such as `server.dc2.consul`.',
    { otherwise: "the address's host" },
  ],
  isInsecure: [
    'flag',
    "Allow plain HTTP, and accept any certificate. Callers' tokens can then be read or stolen on the way.",
    { key: 'insecure' },
  ],
  token: [
    'text',
    'The token that writes the mirror. No read of a caller uses it.',
    { rule: 'secret' },
  ],
  tokenFile: ['text', 'A file with that token, which may change.'],
  mirror: [
    'texts',
    "The services of this datacenter to register in Consul's catalog, with their health.",
  ],
  mergesNames: [
    'flag',
    'Register them under their own names, beside the instances there. Otherwise `web` of `dc1` is called `web-dc1`.',
    { key: 'merge_names' },
  ],
} as const;

export type ConsulLinkSettings = SettingsOf<typeof consulLinkFields>;

/** The datacenters that may still run Consul. */
export function linkedDatacenters({
  consulLinks,
}: {
  readonly consulLinks: readonly ConsulLinkSettings[];
}): readonly string[] {
  return consulLinks.map(({ datacenter }) => datacenter.toLowerCase());
}

/** The URL of an address of a link. */
export function linkUrlOf(address: string): string {
  return address.includes('://') ? address.trim() : `https://${address.trim()}`;
}
