import type {
  AddressSettings,
  DnsSettings,
  GossipSettings,
  HttpSettings,
  PortSettings,
  SegmentSettings,
  SoaSettings,
  TlsListenerSource,
  TlsSettings,
  UiSettings,
  UnixSocketSettings,
  XdsSettings,
} from '../network-settings.js';
import {
  addressFields,
  dnsFields,
  gossipFields,
  httpFields,
  portFields,
  soaFields,
  uiFields,
  xdsFields,
} from '../network-settings.js';
import { tlsVersion } from './name-values.js';
import { plainKeys } from './plain-keys.js';
import { REASONS } from './reasons.js';
import { type Fragment, harmless, idle, type KeyTable, section } from './section.js';
import {
  blocks,
  durationMs,
  flag,
  mapOf,
  refined,
  text,
  textLike,
  type ValueKind,
  whole,
} from './values.js';

export const ports: ValueKind<Fragment<PortSettings>> = section<PortSettings>({
  ...plainKeys(portFields),
  ...harmless(REASONS.removed, { rpc: 'Port for the command line of Consul before 0.8.' }),
  ...idle(
    'no proxy exposes checks, so they call their service directly; list their paths in `expose.paths`',
    {
      expose_min_port: 'First port of exposed checks.',
      expose_max_port: 'Last port of exposed checks.',
    },
  ),
  ...harmless('current Consul has no managed proxies either', {
    proxy_min_port: 'First port of managed proxies.',
    proxy_max_port: 'Last port of managed proxies.',
  }),
});

export const addresses: ValueKind<Fragment<AddressSettings>> = section<AddressSettings>({
  ...plainKeys(addressFields),
  ...harmless(REASONS.removed, { rpc: 'Address for the command line of Consul before 0.8.' }),
});

export const xds: ValueKind<Fragment<XdsSettings>> = section<XdsSettings>({
  ...plainKeys(xdsFields),
  ...idle('there is no such limit: a proxy gets the next change when it has taken the last', {
    update_max_per_second: 'Limits the rate of changes to all proxies of this agent together.',
  }),
});

export const unixSockets: ValueKind<Fragment<UnixSocketSettings>> = section<UnixSocketSettings>({
  mode: [
    'mode',
    refined(textLike(/^0?[0-7]{3}$/, 'octal digits such as 0660'), (schema) =>
      schema.transform((digits) => Number.parseInt(digits, 8)),
    ),
    'Permissions in octal, such as `0660`.',
    { otherwise: 'by the umask' },
  ],
  user: ['user', text(), 'Name or number of the owner.', { otherwise: 'that of the agent' }],
  group: ['group', text(), 'Name or number of the group.', { otherwise: 'that of the agent' }],
});

const segment: ValueKind<Fragment<SegmentSettings>> = section<SegmentSettings>({
  name: [
    'name',
    textLike(/^[A-Za-z0-9_-]{1,64}$/, '1 to 64 of the characters A-Z a-z 0-9 _ and -'),
    'Name that clients of the segment set as `segment`.',
  ],
  bind: ['bindAddress', text(), 'Address for gossip in the segment.', { otherwise: '`bind_addr`' }],
  port: ['port', whole(0, 65_535), 'Port for gossip in the segment.'],
  advertise: [
    'advertiseAddress',
    text(),
    'Address that members of the segment use.',
    { otherwise: '`advertise_addr`' },
  ],
  rpc_listener: [
    'hasRpcListener',
    flag(),
    'Serves requests on its own address too.',
    {
      idle: 'the server port is only open at `bind_addr`, so clients of the segment must reach that',
    },
  ],
});

// Fills in a placeholder for a missing name or port. The checks of segments report the mistake
// later.
function completeSegment(segment: Fragment<SegmentSettings>): SegmentSettings {
  return {
    name: segment.name ?? '',
    bindAddress: segment.bindAddress,
    port: segment.port ?? -1,
    advertiseAddress: segment.advertiseAddress,
    hasRpcListener: segment.hasRpcListener ?? false,
  };
}

export const segments: ValueKind<readonly SegmentSettings[]> = blocks(
  refined(segment, (schema) => schema.transform(completeSegment)),
);

export const gossip: ValueKind<Fragment<GossipSettings>> = section<GossipSettings>({
  ...plainKeys(gossipFields),
});

const soa: ValueKind<Fragment<SoaSettings>> = section<SoaSettings>({
  ...plainKeys(soaFields),
});

export const dns: ValueKind<Fragment<DnsSettings>> = section<DnsSettings>({
  ...plainKeys(dnsFields),
  service_ttl: [
    'serviceTtlMs',
    mapOf(durationMs()),
    'TTL of answers about services, by their names; `prefix*` and `*` are patterns.',
  ],
  soa: ['soa', soa, 'The SOA record.'],
  ...harmless(REASONS.paid, {
    prefer_namespace: 'Reads an ambiguous DNS label as a namespace, not as a datacenter.',
  }),
});

export const http: ValueKind<Fragment<HttpSettings>> = section<HttpSettings>({
  ...plainKeys(httpFields),
  ...idle(
    'it would cut blocking queries; an answer may take any time, unless its caller stops reading for five minutes',
    {
      write_timeout: 'Timeout from the headers of a request to the end of its answer.',
    },
  ),
});

export const ui: ValueKind<Fragment<UiSettings>> = section<UiSettings>({
  ...plainKeys(uiFields),
  content_path: [
    'contentPath',
    textLike(/^\/?(?!v1(\/|$))([A-Za-z0-9_-]+\/)*[A-Za-z0-9_-]*$/, 'a path outside /v1/'),
    'The URL path at which the web interface is served.',
  ],
  ...idle('the web interface shows no metrics of services, and no links to dashboards', {
    dashboard_url_templates: 'Links to dashboards.',
    metrics_provider: 'Source of the metrics in the web interface.',
    metrics_provider_files: 'Scripts that fetch metrics for the web interface.',
    metrics_provider_options_json: 'Settings of the metrics provider.',
    metrics_proxy: 'Proxy through which the web interface fetches metrics.',
  }),
});

const isReloaded = true;
const ignoresInvalid = true;

const tlsKeys: KeyTable<TlsListenerSource> = {
  ca_file: [
    'caFile',
    text(),
    'CAs that are trusted to issue the certificates of other agents and callers. An intermediate certificate is enough, without its root.',
    { isReloaded },
  ],
  ca_path: [
    'caPath',
    text(),
    'A directory of files like `ca_file`. Their names do not matter.',
    { isReloaded },
  ],
  cert_file: [
    'certFile',
    text(),
    'The certificate of this agent, followed by intermediate certificates.',
    { isReloaded },
  ],
  key_file: ['keyFile', text(), 'Its private key.', { isReloaded }],
  verify_incoming: [
    'verifyIncoming',
    flag(),
    'Require a client certificate from callers, issued by a trusted CA.',
  ],
  verify_outgoing: [
    'verifyOutgoing',
    flag(),
    'Connect to servers with TLS, and check their certificates.',
  ],
  verify_server_hostname: [
    'verifyServerHostname',
    flag(),
    'Also check that the certificate of a server is for `server.<datacenter>.<domain>`. Implies `verify_outgoing`.',
  ],
  tls_min_version: [
    'minVersion',
    tlsVersion(),
    'Oldest TLS version that is accepted; lower values are treated as 1.2.',
  ],
  tls_cipher_suites: [
    'cipherSuites',
    text(),
    'The cipher suites that HTTPS and xDS accept with TLS 1.2, by their IANA names, separated by commas. A list for only RSA or only ECDSA keys applies to certificates of both kinds. The server port keeps those of Node.js.',
    { ignoresInvalid, otherwise: 'those of Node.js' },
  ],
  tls_ecdh_curves: [
    'curves',
    text(),
    'The key exchanges that HTTPS and xDS accept, separated by commas: `X25519`, `P-256`, `P-384`, `P-521`, and `X25519MLKEM768` if Node.js has it. The server port keeps those of Node.js.',
    { otherwise: 'those of Node.js' },
  ],
};

const tlsListener: ValueKind<Fragment<TlsListenerSource>> = section<TlsListenerSource>(tlsKeys);

const grpcTls: ValueKind<Fragment<TlsListenerSource>> = section<TlsListenerSource>({
  ...tlsKeys,
  ...harmless(
    'xDS has the certificate of HTTPS unless `tls.grpc` names one, and HTTPS has that of `auto_encrypt` unless it names one',
    {
      use_auto_cert: 'Uses the certificate of `auto_encrypt`.',
    },
  ),
});

export const tls: ValueKind<Fragment<TlsSettings>> = section<TlsSettings>({
  defaults: ['defaults', tlsListener, 'For all kinds of listeners.'],
  internal_rpc: ['internalRpc', tlsListener, 'For the server port, and for calls to it.'],
  https: ['https', tlsListener, 'For the HTTP API.'],
  grpc: ['grpc', grpcTls, 'For xDS. Files that it does not name are those of `https`.'],
});
