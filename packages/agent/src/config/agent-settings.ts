/** The settings that identify the agent, such as its datacenter, node name and role. */
export const identityFields = {
  datacenter: [
    'text',
    'Name of this datacenter; a part of DNS names.',
    { default: 'dc1', rule: 'datacenterName', keepsEmpty: true },
  ],
  primaryDatacenter: [
    'text',
    'The primary datacenter of the federation, which accepts the writes of global data. The others join it unless they have global data of their own. It creates the federation if it has the key, too, or else, with access control, when the first of them asks to join. The key does not change the primary of an existing federation.',
    { rule: 'datacenterName', otherwise: 'this one' },
  ],
  nodeName: [
    'text',
    'Name of this node, unique in the datacenter.',
    { rule: 'nodeName', otherwise: 'the host name' },
  ],
  nodeId: [
    'text',
    'Identifies the node, also after it is renamed.',
    { rule: 'uuid', otherwise: 'generated once and kept in the data directory' },
  ],
  isServer: [
    'flag',
    'Run as a server, which holds the replicated state and takes part in Raft. The key may also be a block with WAN settings.',
    { key: 'server' },
  ],
  isInsecure: [
    'flag',
    'Lets a server start although its `bind_addr` is not a loopback address and it does not [verify its callers](../guides/security.md#servers-must-verify-their-callers). It turns no check off. The environment variable `KONSUL_INSECURE=true` does the same.',
    { key: 'insecure', isReloaded: true },
  ],
  awaitImport: [
    'flag',
    "A datacenter that this server bootstraps answers calls about data with 503 and SERVFAIL, until Consul's snapshot is imported. It has no effect on a datacenter that exists.",
    { default: null, otherwise: "true if `data_dir` is Consul's" },
  ],
  isBootstrap: [
    'flag',
    'Create a new cluster with this server as its first and only voter.',
    { key: 'bootstrap' },
  ],
  bootstrapExpect: [
    'count',
    'Number of servers that must know each other before they create a new cluster. With 0, this server creates no cluster (unless `bootstrap` is set) and waits to be added to one.',
    { max: 255 },
  ],
  isReadReplica: ['flag', 'A server that never votes.', { key: 'read_replica' }],
  isDialOnly: [
    'flag',
    'A server that other datacenters cannot dial, for example because it is behind NAT. In network areas, the server keeps connections open, and the other datacenters call it over these.',
    { key: 'dial_only' },
  ],
  wanGateway: [
    'texts',
    'The addresses at which other datacenters reach the gateways of this one, each as `host` or `host:port` (8443). In network areas, other datacenters then call this server through a gateway. Requires TLS.',
  ],
  dataDirectory: [
    'text',
    'Directory that keeps the state across restarts; required, except with `-dev`. In the data directory of Consul, the agent takes over its files and uses the subdirectory `konsul`.',
    { key: 'data_dir' },
  ],
} as const;

/** Addresses of the agent. */
export const networkFields = {
  bindAddress: [
    'text',
    'Address for gossip and for traffic between servers.',
    { key: 'bind_addr', default: '0.0.0.0', keepsEmpty: true },
  ],
  clientAddress: [
    'text',
    'Address for HTTP, HTTPS and DNS; several are separated by spaces.',
    { key: 'client_addr', default: '127.0.0.1' },
  ],
  advertiseAddress: [
    'text',
    'Address that other members of this datacenter use: an IP address, or a host name that is looked up at the start.',
    { key: 'advertise_addr', otherwise: 'the bind address, or the only private one' },
  ],
  advertiseAddressIpv4: [
    'text',
    "The node's IPv4 address in the catalog; if not set, the advertised address is used.",
    { key: 'advertise_addr_ipv4', otherwise: '`advertise_addr`, if it is of this IP version' },
  ],
  advertiseAddressIpv6: [
    'text',
    "The node's IPv6 address in the catalog; if not set, the advertised address is used.",
    { key: 'advertise_addr_ipv6', otherwise: '`advertise_addr`, if it is of this IP version' },
  ],
  advertiseAddressWan: [
    'text',
    'Address that other datacenters use: an IP address or a host name, with the port of WAN gossip if other datacenters reach it at a different port. A name is looked up at the start.',
    { key: 'advertise_addr_wan', otherwise: '`advertise_addr`' },
  ],
  advertiseAddressWanIpv4: [
    'text',
    'The IPv4 address for other datacenters, as the catalog shows it.',
    {
      key: 'advertise_addr_wan_ipv4',
      otherwise: '`advertise_addr_wan`, if it is of this IP version',
    },
  ],
  advertiseAddressWanIpv6: [
    'text',
    'The IPv6 address for other datacenters, as the catalog shows it.',
    {
      key: 'advertise_addr_wan_ipv6',
      otherwise: '`advertise_addr_wan`, if it is of this IP version',
    },
  ],
  taggedAddresses: [
    'textMap',
    'Further addresses of the node in the catalog, by name. The advertised addresses take precedence for `lan`, `wan` and their forms such as `lan_ipv4`.',
    { ignoresInvalid: true },
  ],
  serfLanBindAddress: [
    'text',
    'Address for LAN gossip.',
    { key: 'serf_lan', otherwise: '`bind_addr`' },
  ],
  serfWanBindAddress: [
    'text',
    'Address for WAN gossip.',
    { key: 'serf_wan', otherwise: '`bind_addr`' },
  ],
} as const;

/** Settings for DNS, and for the addresses of nodes in other datacenters. */
export const nameFields = {
  translateWanAddresses: [
    'flag',
    'Answer with the WAN addresses of nodes in other datacenters.',
    { key: 'translate_wan_addrs' },
  ],
  domain: [
    'text',
    'The domain in which the agent answers DNS names.',
    { default: 'consul.', rule: 'domainName' },
  ],
  altDomain: ['text', 'A second DNS domain.', { rule: 'domainName' }],
  recursors: ['texts', 'DNS servers that are asked for names outside the domain of the agent.'],
} as const;

/** Settings for how gossip pools find and protect their members. */
export const poolFields = {
  startJoin: ['texts', 'Older spelling of `retry_join`.'],
  startJoinWan: ['texts', 'Older spelling of `retry_join_wan`.'],
  retryJoin: [
    'texts',
    'Members to join, tried until one answers. A client tries them again whenever it sees no server. An entry is an address, or [a query to a cloud](../guides/kubernetes.md#cloud-auto-join).',
    { isReloaded: true },
  ],
  retryJoinWan: [
    'texts',
    'Servers of other datacenters to join. Each is tried until it has answered once, and all are tried again whenever the WAN pool has no living server of another datacenter; ignored by clients.',
  ],
  retryIntervalMs: [
    'duration',
    'The longest pause between two attempts to join.',
    { default: '30s', min: '1s', isLenient: true },
  ],
  retryIntervalWanMs: [
    'duration',
    'The same for `retry_join_wan`.',
    { default: '30s', min: '1s', isLenient: true },
  ],
  retryMax: [
    'count',
    'Number of failed attempts of `retry_join` after which the agent exits; with 0 it never gives up. The quick retries at the start, with pauses shorter than `retry_interval`, do not count.',
    { isLenient: true, readsNegativeAsZero: true },
  ],
  retryMaxWan: [
    'count',
    'The same for `retry_join_wan`.',
    { isLenient: true, readsNegativeAsZero: true },
  ],
  rejoinAfterLeave: [
    'flag',
    'After a restart, contact the members that the agent knew before, even if it had left the cluster.',
  ],
  encryptKey: [
    'text',
    'The key that encrypts gossip, the same on all members; `konsul keygen` makes one. Once the agent has used its keys with other members, the keys stored in the data directory take precedence.',
    { key: 'encrypt', rule: 'gossipKey' },
  ],
  encryptVerifyIncoming: ['flag', 'Refuse unencrypted gossip.', { default: true }],
  encryptVerifyOutgoing: ['flag', 'Send no unencrypted gossip.', { default: true }],
  disableKeyringFile: ['flag', 'Do not write gossip keys into the data directory.'],
  segment: ['text', 'The segment of a client; empty for the default one.', { default: '' }],
  serfLanAllowedCidrs: [
    'texts',
    'Networks that members of this datacenter must be in; empty allows all.',
  ],
  serfWanAllowedCidrs: [
    'texts',
    'Networks that servers of other datacenters must be in; empty allows all.',
  ],
  reconnectTimeoutMs: [
    'duration',
    'How long a failed member is remembered.',
    { default: '72h', min: '8h', max: 31_536_000_000, isLenient: true },
  ],
  reconnectTimeoutWanMs: [
    'duration',
    'How long a failed server of another datacenter is remembered.',
    { default: '72h', min: '8h', max: 31_536_000_000, isLenient: true },
  ],
  disableCoordinates: [
    'flag',
    'Do not estimate the distances between nodes; answers are then not sorted by distance.',
  ],
} as const;

/** Servers and their data. */
export const serverFields = {
  raftProtocol: [
    'count',
    "Version of the servers' protocol.",
    {
      default: 3,
      max: 3,
      idle: 'current Consul has only version 3, too',
      isHarmless: true,
      same: 3,
    },
  ],
  raftSnapshotThreshold: [
    'count',
    'Largest number of log entries between two snapshots. A snapshot is taken sooner if the entries are slow to replay.',
    { default: 16_384, min: 1, max: 1_000_000_000, isLenient: true },
  ],
  raftSnapshotIntervalMs: [
    'duration',
    'How often `raft_snapshot_threshold` is checked.',
    {
      default: '30s',
      min: '1s',
      idle: 'the threshold is checked after every entry, so a long interval delays no snapshot',
      isLenient: true,
    },
  ],
  raftTrailingLogCount: [
    'count',
    'Number of log entries that are kept although a snapshot covers them.',
    { key: 'raft_trailing_logs', default: 10_240, min: 1, max: 1_000_000_000, isLenient: true },
  ],
  tombstoneTtlMs: [
    'duration',
    'How long deleted keys are remembered, so that waiting reads and other datacenters learn of the deletion. A datacenter that was unreachable for longer compares all its data.',
    { default: '15m', min: '5s' },
  ],
  securityFile: [
    'text',
    'A file from `konsul secure init`, which turns on encryption and access control. There is one file for servers and one for clients. The file of one datacenter also sets `datacenter`, `domain` and, for members of a federation, `primary_datacenter`.',
  ],
  certificateTtlMs: [
    'duration',
    'Lifetime of the certificates that servers issue to agents when `security_file` is set.',
    { default: '72h', min: '1m' },
  ],
  nameReleaseTimeoutMs: [
    'duration',
    'On servers whose machines enrol: the time after which another machine may take the name of one that has failed or left.',
    { default: '1m', min: '1s', isReloaded: true },
  ],
  discoveryMaxStaleMs: [
    'duration',
    'Lets any server answer HTTP reads for service discovery if its data is at most this old; with 0, they are default reads. Applies only to requests that name no consistency mode.',
  ],
  failoverReturnMs: [
    'duration',
    'After a failover, callers return gradually over this time once the local instances are healthy again: 10%, 25%, 50% and 75% of them for a quarter of the time each, then all. 0 brings all back at once. Only servers use this setting.',
    { key: 'failover_return_time', default: '30s' },
  ],
  maxQueryTimeMs: [
    'duration',
    'Longest wait of a blocking query, and never more than 10m.',
    { default: '10m', min: '1ms', isLenient: true },
  ],
  defaultQueryTimeMs: [
    'duration',
    'Wait of a blocking query without `wait`.',
    { default: '5m', min: '1ms', isLenient: true },
  ],
  sessionTtlMinMs: [
    'duration',
    'Minimum TTL of a session.',
    { default: '10s', min: '1ms', isLenient: true },
  ],
} as const;

/** Settings for the services, checks and logs of this machine. */
export const machineFields = {
  enableScriptChecks: [
    'flag',
    'Allow checks that run programs, from files and from the API. A caller on another machine needs a token, a client certificate or `http_config.allow_write_http_from`.',
  ],
  enableLocalScriptChecks: ['flag', 'Allow checks that run programs, from files only.'],
  enableAgentTlsForChecks: [
    'flag',
    "Checks with TLS also trust the CA of `tls.internal_rpc`, and present this agent's certificate. That includes checks that are registered by the API.",
    { ignoresInvalid: true },
  ],
  checkUpdateIntervalMs: [
    'duration',
    'Longest delay before the new output of a check reaches the catalog while its status stays the same; 0 sends at once.',
    { default: '5m' },
  ],
  discardCheckOutput: ['flag', 'Keep no output of checks.'],
  checkOutputBytesMax: [
    'count',
    "Bytes kept of a check's output.",
    { key: 'check_output_max_size', default: 4096, min: 1, max: 1_048_576, isLenient: true },
  ],
  isReloadedOnChange: [
    'flag',
    'Reload when a configuration file changes, or a certificate or key file that it names.',
    { key: 'auto_reload_config' },
  ],
  logLevel: [
    'text',
    'Least severe level that is logged.',
    {
      default: 'info',
      words: ['trace', 'debug', 'info', 'warn', 'error'],
      rule: 'logLevel',
      isReloaded: true,
    },
  ],
  logJson: ['flag', 'Log one JSON object per line.'],
  logFile: [
    'text',
    'Log to this file as well. If the path is a directory, the file is `konsul.log` in it.',
  ],
  logRotateBytes: [
    'count',
    'Length at which the log file is renamed, with the time in its name, and a new one begun; 0: no limit.',
    { isLenient: true, readsNegativeAsZero: true },
  ],
  logRotateDurationMs: [
    'duration',
    'Age at which the log file is renamed and a new one begun; 0: no limit.',
  ],
  logRotateMaxFiles: [
    'count',
    'Number of renamed files that are kept; 0: all, -1: none.',
    { min: -1 },
  ],
  pidFile: ['text', 'File to write the process id to.'],
  leaveOnTerminate: [
    'flag',
    'Leave the cluster on SIGTERM.',
    { default: null, otherwise: 'true on clients' },
  ],
  skipLeaveOnInterrupt: [
    'flag',
    'On SIGINT, stop without leaving the cluster, so that the others see this agent as failed.',
    { default: null, otherwise: 'true on servers' },
  ],
  disableRemoteExec: [
    'flag',
    'Refuse remote execution by `exec`.',
    {
      default: true,
      idle: 'the agent runs nothing that `exec` sends; use a watch of type `event`',
      same: true,
    },
  ],
  disableHostNodeId: [
    'flag',
    'Generate a random node id instead of deriving one from the machine.',
    {
      default: true,
      idle: 'generated ids are always random, so a machine that loses its data directory gets a new one; set `node_id` to keep it',
      same: true,
    },
  ],
} as const;
