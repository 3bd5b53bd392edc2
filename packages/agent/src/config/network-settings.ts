import type { SettingsOf } from './setting-fields.js';

/** Ports. -1 disables a listener, 0 lets the system choose. */
export const portFields = {
  http: ['count', 'HTTP API.', { default: 8500, rule: 'port' }],
  https: [
    'count',
    'HTTP API with TLS; without a certificate every handshake fails.',
    { default: -1, rule: 'port' },
  ],
  grpc: [
    'count',
    'xDS without TLS, if `xds.enabled` is set. With a `security_file` it serves no sidecars.',
    { default: null, otherwise: '8502 if `grpc_tls` is off', rule: 'port' },
  ],
  grpcTls: [
    'count',
    'xDS with TLS, if `xds.enabled` is set.',
    { default: null, otherwise: '8503 with a `security_file`, else -1', rule: 'port' },
  ],
  dns: ['count', 'DNS, by UDP and TCP.', { default: 8600, rule: 'port' }],
  server: ['count', 'All traffic between servers except gossip.', { default: 8300, rule: 'port' }],
  serfLan: ['count', 'Gossip in this datacenter.', { default: 8301, rule: 'port' }],
  serfWan: [
    'count',
    'Gossip between datacenters; -1 turns it off on this server.',
    { default: 8302, rule: 'port' },
  ],
  sidecarMinPort: [
    'count',
    'First port for a `sidecar_service` that names none; 0: there is no range. If no port is free, the API refuses the sidecar, and one from a file gets a port of the default range, with a warning.',
    { default: 21_000, rule: 'port' },
  ],
  sidecarMaxPort: [
    'count',
    'Last port for a `sidecar_service` that names none.',
    { default: 21_255, rule: 'port' },
  ],
} as const;

export type PortSettings = SettingsOf<typeof portFields>;

/**
 * The addresses of individual listeners. Each overrides `client_addr` for its listener, and may
 * hold several addresses separated by spaces.
 */
export const addressFields = {
  http: [
    'text',
    'Addresses of the HTTP API, also unix sockets such as `unix:///run/konsul.sock`.',
    { otherwise: '`client_addr`' },
  ],
  https: ['text', 'Addresses of the HTTP API with TLS.', { otherwise: '`client_addr`' }],
  grpc: ['text', 'Addresses of xDS.', { otherwise: '`client_addr`' }],
  grpcTls: ['text', 'Addresses of xDS with TLS.', { otherwise: '`client_addr`' }],
  dns: ['text', 'Addresses of DNS.', { otherwise: '`client_addr`' }],
} as const;

export type AddressSettings = SettingsOf<typeof addressFields>;

/** `xds`: the configuration service for Envoy and gRPC clients. */
export const xdsFields = {
  isEnabled: [
    'flag',
    'Serves Envoy sidecars, and gRPC clients that call `xds:///NAME`, at `ports.grpc` and `ports.grpc_tls`.',
    { key: 'enabled' },
  ],
} as const;

export type XdsSettings = SettingsOf<typeof xdsFields>;

/** A network segment that a server connects with the rest of the datacenter. */
export interface SegmentSettings {
  /** The segment's name: 1 to 64 letters, digits, `-` and `_`. */
  readonly name: string;
  /** The address on which the segment's gossip listens. Default: the agent's bind address. */
  readonly bindAddress: string | undefined;
  readonly port: number;
  /** The address that is announced in the segment. Default: the agent's advertise address. */
  readonly advertiseAddress: string | undefined;
  /**
   * Asks to serve RPC on the segment's bind address, too. Accepted, but has no effect. Default
   * false.
   */
  readonly hasRpcListener: boolean;
}

/** Gossip timing of one pool. The defaults are memberlist's LAN profile, as Consul uses it. */
export const gossipFields = {
  gossipNodes: [
    'count',
    'Number of members that each round of gossip reaches.',
    { default: 3, min: 1, max: 100, isLenient: true },
  ],
  gossipIntervalMs: [
    'duration',
    'Time between two rounds of gossip.',
    { default: '200ms', min: '10ms', max: 86_400_000, isLenient: true },
  ],
  probeIntervalMs: [
    'duration',
    'Time between two probes.',
    { default: '1s', min: '10ms', max: 86_400_000, isLenient: true },
  ],
  probeTimeoutMs: [
    'duration',
    'Time to wait for an answer; must be below the interval.',
    { default: '500ms', min: '10ms', isLenient: true },
  ],
  suspicionMult: [
    'count',
    'A larger value gives silent members more time before they count as failed.',
    { default: 4, min: 1, max: 100, isLenient: true },
  ],
  retransmitMult: [
    'count',
    'A larger value repeats messages more often.',
    { default: 4, min: 1, max: 100, isLenient: true },
  ],
  memberCountMax: [
    'count',
    'Largest number of members that are known at one time. Dead members are forgotten first.',
    { key: 'member_limit', default: 65_536, min: 1, max: 1_048_576 },
  ],
} as const;

export type GossipSettings = SettingsOf<typeof gossipFields>;

/** How long `dns_config.use_cache` keeps answers by default. Source: Consul's agent cache. */
export const OUTAGE_CACHE_MS = 259_200_000;

/** `dns_config`: settings of DNS answers. */
export const dnsFields = {
  allowStale: [
    'flag',
    'Let any server answer DNS queries, not only the leader. Answers may then be slightly out of date.',
    { default: true },
  ],
  maxStaleMs: [
    'duration',
    'With `allow_stale`, a follower answers a DNS query only if its data is at most this old. Otherwise the leader answers, and without a leader the query fails.',
    { default: '87600h' },
  ],
  nodeTtlMs: ['duration', 'TTL of answers about nodes.'],
  onlyPassing: [
    'flag',
    'Also leave out instances whose checks have a warning. Critical instances are always left out.',
  ],
  enableTruncate: ['flag', 'Set the flag TC when answers were left out.'],
  udpAnswerLimit: [
    'count',
    'Largest number of answers in a UDP response without EDNS0, besides CNAME records; values above 8 act like 8.',
    { default: 3, min: 1, max: 1000, isLenient: true },
  ],
  aRecordLimit: [
    'count',
    'Largest number of A or AAAA records in the answer about a service; 0 means no limit. SRV answers are not affected.',
    { max: 4096, isLenient: true },
  ],
  disableCompression: ['flag', 'Do not compress repeated names in responses.'],
  nodeMetaTxt: [
    'flag',
    'Add node metadata as TXT records to the additional section of answers. Queries for TXT records get the metadata either way.',
    { key: 'enable_additional_node_meta_txt', default: true },
  ],
  recursorTimeoutMs: [
    'duration',
    'Time to wait for each of the `recursors`.',
    { default: '2s', min: '1ms', isLenient: true },
  ],
  recursorStrategy: [
    'text',
    'The order in which `recursors` are asked.',
    { default: 'sequential', words: ['sequential', 'random'] },
  ],
  useCache: [
    'flag',
    'Answer DNS queries from their last known results while no server can answer them, also after a restart. Needs `allow_stale`. Also keeps the answers of `?cached` for three days instead of five minutes.',
    { isReloaded: true },
  ],
  cacheMaxAgeMs: [
    'duration',
    'With `use_cache`, the greatest age of a last known DNS answer; 0 stands for three days.',
    { isReloaded: true },
  ],
} as const;

export interface DnsSettings extends SettingsOf<typeof dnsFields> {
  /** TTL by service name; `prefix*` and `*` are patterns. */
  readonly serviceTtlMs: Readonly<Record<string, number>>;
  readonly soa: SoaSettings;
}

/** The zone's SOA record, in seconds. */
export const soaFields = {
  // The maximum is 2^31 - 1, because a TTL in DNS has 31 bits.
  refreshSeconds: [
    'count',
    'The refresh interval in the SOA record, in seconds.',
    { key: 'refresh', default: 3600, max: 2_147_483_647 },
  ],
  retrySeconds: [
    'count',
    'The retry interval in the SOA record, in seconds.',
    { key: 'retry', default: 600, max: 2_147_483_647 },
  ],
  expireSeconds: [
    'count',
    'The expiry time in the SOA record, in seconds.',
    { key: 'expire', default: 86_400, max: 2_147_483_647 },
  ],
  minTtlSeconds: [
    'count',
    'Seconds for which negative answers are cached.',
    { key: 'min_ttl', max: 2_147_483_647 },
  ],
} as const;

export type SoaSettings = SettingsOf<typeof soaFields>;

/** `http_config`. */
export const httpFields = {
  blockEndpoints: ['texts', 'Path prefixes whose requests are refused.'],
  responseHeaders: ['textMap', 'Headers added to every answer.'],
  allowWriteHttpFrom: [
    'texts',
    'Networks, such as `10.0.0.0/8`, from which writes are allowed; empty allows all.',
  ],
  allowedHosts: [
    'texts',
    'Additional host names under which the HTTP API may be reached, such as `consul.example.com` or `*.example.com`; `*` allows all.',
  ],
  headerBytesMax: [
    'count',
    'Largest size of the headers of a request, in bytes.',
    {
      key: 'max_header_bytes',
      default: 1_048_576,
      min: 1024,
      max: 1_048_576,
      isLenient: true,
      readsNegativeAsZero: true,
    },
  ],
  useCache: [
    'flag',
    'Answer `?cached` from the cache of the agent. If false, the parameter is ignored.',
    { default: true, ignoresInvalid: true },
  ],
  readHeaderTimeoutMs: [
    'duration',
    'Timeout for receiving the headers of a request; at most `read_timeout`.',
    { default: '10s', min: '1s', max: 86_400_000, isLenient: true, ignoresInvalid: true },
  ],
  readTimeoutMs: [
    'duration',
    'Timeout for receiving a whole request. The wait of a blocking query does not count.',
    { default: '1m', min: '1s', max: 86_400_000, isLenient: true, ignoresInvalid: true },
  ],
  idleTimeoutMs: [
    'duration',
    'How long a connection stays open between two requests. With `agentless.callers` the default is `11m`, since a load balancer must close an idle connection before the server does.',
    { default: '2m', min: '1s', max: 86_400_000, isLenient: true, ignoresInvalid: true },
  ],
} as const;

export type HttpSettings = SettingsOf<typeof httpFields>;

/**
 * `unix_sockets`: owner and permissions of the sockets in `addresses`. The system decides where a field
 * is undefined.
 */
export interface UnixSocketSettings {
  readonly mode: number | undefined;
  /** Name or number. */
  readonly user: string | undefined;
  /** Name or number. */
  readonly group: string | undefined;
}

/** `ui_config`. */
export const uiFields = {
  isEnabled: ['flag', 'Serve the web interface. On with `-dev`.', { key: 'enabled' }],
  directory: [
    'text',
    'Files to serve instead of the built-in web interface.',
    {
      key: 'dir',
      idle: 'the files of that directory are not served; `ui_config.enabled` serves the built-in web interface',
    },
  ],
} as const;

export interface UiSettings extends SettingsOf<typeof uiFields> {
  /** Default `/ui/`. */
  readonly contentPath: string;
}

/** TLS settings of one kind of listener, and of the connections made to such listeners. */
export interface TlsListenerSettings {
  readonly caFile: string | undefined;
  readonly caPath: string | undefined;
  readonly certFile: string | undefined;
  readonly keyFile: string | undefined;
  /** Ask for and check a client's certificate. Default false. */
  readonly verifyIncoming: boolean;
  /** Use TLS and check the server's certificate. Default false. */
  readonly verifyOutgoing: boolean;
  /** Check that the certificate names `server.<dc>.<domain>`. Default false. */
  readonly verifyServerHostname: boolean;
  /** Default `TLSv1_2`. */
  readonly minVersion: 'TLSv1_2' | 'TLSv1_3';
  /** IANA names, separated by commas. Default: those of Node.js. */
  readonly cipherSuites?: string | undefined;
  /** Names of key exchanges, separated by commas. Default: those of Node.js. */
  readonly curves?: string | undefined;
}

/** The TLS versions that files may name. Versions below 1.2 are broken, and never offered. */
export type TlsVersionName = 'TLSv1_0' | 'TLSv1_1' | 'TLSv1_2' | 'TLSv1_3';

/** The TLS settings of a listener in a file. */
export interface TlsListenerSource extends Omit<TlsListenerSettings, 'minVersion'> {
  readonly minVersion: TlsVersionName;
}

/** The settings of the `tls` block, and of the older TLS keys outside that block. */
export interface TlsSettings {
  readonly defaults: Partial<TlsListenerSource>;
  readonly internalRpc: Partial<TlsListenerSource>;
  readonly https: Partial<TlsListenerSource>;
  readonly grpc?: Partial<TlsListenerSource>;
}
