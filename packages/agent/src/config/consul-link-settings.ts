import type { Findings } from './findings.js';
import type { SettingsOf } from './setting-fields.js';
import type { AgentSettings } from './settings.js';

/** `consul_link`: the way to a datacenter that still runs Consul. */
export const consulLinkFields = {
  datacenter: ['text', 'The name of that datacenter.', { rule: 'datacenterName', default: '' }],
  addresses: [
    'texts',
    'The HTTP API of its agents, such as `https://10.2.0.1:8501`. They are tried in turn. Without a scheme, an address is HTTPS.',
  ],
  caFile: ['text', 'The authorities of their certificates.', { otherwise: "Node's authorities" }],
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
    "The services of this datacenter to register in Consul's catalogue, with their health.",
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
}: Pick<AgentSettings, 'consulLinks'>): readonly string[] {
  return consulLinks.map(({ datacenter }) => datacenter.toLowerCase());
}

/** The URL of an address of a link. */
export function linkUrlOf(address: string): string {
  return address.includes('://') ? address.trim() : `https://${address.trim()}`;
}

export function checkConsulLinks(settings: AgentSettings, findings: Findings): void {
  const names = linkedDatacenters(settings);
  if (names.length > 0 && !settings.isServer) {
    findings.warning(
      'consulLinks',
      'consul_link',
      'has no effect here, because servers call Consul',
    );
  }
  for (const [at, link] of settings.consulLinks.entries()) {
    const problem = (key: string, text: string): void =>
      findings.problem('consulLinks', `consul_link[${at}].${key}`, text);
    const name = names[at] ?? '';
    if (name === '') problem('datacenter', 'must be given');
    else if (name === settings.datacenter.toLowerCase())
      problem('datacenter', 'must be another one than this');
    else if (names.indexOf(name) < at)
      problem('datacenter', `must be given once, "${name}" is repeated`);
    if (link.addresses.length === 0) problem('addresses', 'must be given');
    for (const url of link.addresses.map(linkUrlOf)) {
      const protocol = URL.canParse(url) ? new URL(url).protocol : '';
      if (!/^https?:$/.test(protocol))
        problem('addresses', 'must be such as "https://10.2.0.1:8501"');
      else if (protocol === 'http:' && !link.isInsecure) {
        problem(
          'addresses',
          "must be HTTPS, since callers' tokens go there; insecure = true allows HTTP",
        );
      }
    }
    if (link.token && link.tokenFile) problem('token', 'cannot be used with token_file');
    if (Boolean(link.certFile) !== Boolean(link.keyFile))
      problem('cert_file', 'and key_file need each other');
  }
}
