import type { SettingsOf } from './setting-fields.js';

/** Settings for the speed of servers. */
export const performanceFields = {
  raftMultiplier: [
    'count',
    "Multiplies Raft's heartbeat interval and timeouts; 0 means the default. On slow machines, the timeouts also rise by themselves.",
    { default: 1, max: 10 },
  ],
  leaveDrainTimeMs: [
    'duration',
    'How long a server still answers after it has left.',
    { default: '5s' },
  ],
  rpcHoldTimeoutMs: [
    'duration',
    'How long a request waits for a leader.',
    { default: '7s', min: '1ms', isLenient: true },
  ],
} as const;

export type PerformanceSettings = SettingsOf<typeof performanceFields>;

/** Settings that keep the group of servers healthy. */
export const autopilotFields = {
  cleanupDeadServers: ['flag', 'Remove failed servers from the Raft group.', { default: true }],
  lastContactThresholdMs: [
    'duration',
    'A server without contact to the leader for longer counts as unhealthy. Two heartbeats of Raft are always allowed, and four times the frequent pauses of a leader that is short of CPU time.',
    { default: '200ms' },
  ],
  trailingLogCountMax: [
    'count',
    'A server that lags behind the leader by more entries counts as unhealthy.',
    { key: 'max_trailing_logs', default: 250 },
  ],
  minQuorum: [
    'count',
    "Smallest number of voters that the removal of dead servers may leave. With 0, it is the servers' `bootstrap_expect`, or 3 with redundancy zones. Standbys get votes up to this number.",
    { max: 255 },
  ],
  serverStabilizationTimeMs: [
    'duration',
    'How long a new server must be healthy before it votes.',
    { default: '10s' },
  ],
  redundancyZoneTag: [
    'text',
    "The key of `node_meta` that names a server's zone. One server in each zone votes, and the others are standbys.",
    { default: '' },
  ],
  upgradeVersionTag: [
    'text',
    "The key of `node_meta` that holds a server's version. Servers of a newer version take over the votes once there are enough of them.",
    { default: '' },
  ],
  disableUpgradeMigration: ['flag', 'Let servers vote whatever their `upgrade_version_tag` says.'],
} as const;

export type AutopilotSettings = SettingsOf<typeof autopilotFields>;

/** Applies the bound of `min_quorum` to settings that come from the API or from an import. */
export function minQuorumProblem(minQuorum: number): string | undefined {
  const { max } = autopilotFields.minQuorum[2];
  return minQuorum > max ? `MinQuorum must be from 0 to ${max}, got ${minQuorum}` : undefined;
}

/** Checks a tag of autopilot. A key that no node can have would silently match nothing. */
export function tagProblem(key: string): string | undefined {
  if (/^[\w-]{0,128}$/.test(key)) return undefined;
  return 'must be a key of node_meta: at most 128 letters, digits, "_" and "-"';
}

/** `backup`: copies of the replicated state that a server makes regularly. */
export const backupFields = {
  intervalMs: ['duration', 'Time between two backups, at least 1s; 0 makes none.'],
  retainCount: [
    'count',
    'Number of backups that are kept.',
    { key: 'retain', default: 24, min: 1 },
  ],
  directory: [
    'text',
    'Directory for the backups.',
    { otherwise: '`backups` in the data directory' },
  ],
  command: [
    'texts',
    'A program and its arguments, run without a shell after each backup, to encrypt and upload it. `KONSUL_BACKUP_FILE` holds the path of the backup, and `KONSUL_BACKUP_NAME` its name.',
    { keepsEmpty: true },
  ],
  commandTimeoutMs: [
    'duration',
    'Time after which `command` is killed, and counts as failed.',
    { default: '10m', min: '1s' },
  ],
} as const;

export type BackupSettings = SettingsOf<typeof backupFields>;

/** A template writes an empty text for a command that is not set, and a program may leave it out. */
export function hasBackupCommand({ command = [] }: Partial<BackupSettings>): boolean {
  return command.some((word) => word !== '');
}

/** `global_data`: the quota, the history and the failover of global data. */
export const globalDataFields = {
  maxBytes: [
    'count',
    'Quota in bytes for the keys and values of all global data. Deletions, and writes that may revoke permissions, are exempt. With 0 there is no quota, but the warning comes at 80 % of 1 GiB.',
    { isReloaded: true },
  ],
  maxItems: [
    'count',
    'Quota for the number of global entries. With 0 there is no quota, but the warning comes at 80 % of a million entries.',
    { isReloaded: true },
  ],
  writesPerSecond: [
    'count',
    'Global writes that one token may make in a second, from all datacenters together; 0 means no limit.',
    { isReloaded: true },
  ],
  history: [
    'text',
    'Whether changes of global data are recorded. `auto` and `on` record them, but `auto` drops the history of a backup that is restored in isolation. `off` also deletes the existing history.',
    { default: 'auto', words: ['auto', 'on', 'off'], isReloaded: true },
  ],
  primaryExecutes: [
    'text',
    'Whether the primary executes global writes in its log.',
    {
      default: 'auto',
      words: ['auto', 'on'],
      isReloaded: true,
      idle: 'the primary always executes global writes',
      isHarmless: true,
      same: 'auto',
    },
  ],
  automaticFailover: [
    'flag',
    'Whether this datacenter votes in elections of the primary. They are held while the primary and at least two other datacenters vote. They make every datacenter write log format 4.',
    { isReloaded: true },
  ],
  witness: [
    'flag',
    'Whether this datacenter votes and holds the global data, but is never elected. It needs no `automatic_failover`.',
    { isReloaded: true },
  ],
  returnHomeAfterMs: [
    'duration',
    "An elected primary hands its role back to the home datacenter once that has been reachable and in sync for this long. With 0 it keeps the role. Only the primary's setting counts, so give it to all voters.",
    { default: '0s', isReloaded: true },
  ],
  durableWrites: [
    'flag',
    'Whether every global write is answered only once a majority of the datacenters holds it. In the primary it applies to the writes of all datacenters. `false` has an effect only there.',
    { default: null, otherwise: 'true while automatic failover is in effect', isReloaded: true },
  ],
  historyBytes: [
    'count',
    'Size of the history of all entries together. The oldest changes are dropped first.',
    { default: 33_554_432, min: 16_384, isReloaded: true },
  ],
} as const;

export type GlobalDataSettings = SettingsOf<typeof globalDataFields>;

/** Limits on the resources that one client may use. */
export const limitFields = {
  httpMaxConnectionsPerClient: [
    'count',
    'Connections to the HTTP API from one address, and likewise xDS streams; 0 means no limit.',
    {
      key: 'http_max_conns_per_client',
      default: 200,
      max: 65_535,
      isReloaded: true,
      isLenient: true,
      readsNegativeAsZero: true,
    },
  ],
  grpcMaxConnectionsPerClient: [
    'count',
    'Connections to the ports of xDS from one address; 0 means no limit.',
    {
      key: 'grpc_max_conns_per_client',
      default: null,
      otherwise: 'twice `http_max_conns_per_client`',
      max: 65_535,
      isReloaded: true,
      isLenient: true,
      readsNegativeAsZero: true,
    },
  ],
  httpsHandshakeTimeoutMs: [
    'duration',
    'How long a TLS handshake with the HTTP API may take.',
    { default: '5s', min: '1ms', isLenient: true },
  ],
  rpcHandshakeTimeoutMs: [
    'duration',
    'How long the first byte or a TLS handshake on the server port may take.',
    { default: '5s', min: '1ms', max: 86_400_000, isLenient: true },
  ],
  rpcClientTimeoutMs: [
    'duration',
    'Timeout of a request to a server, except for blocking queries. At `1m`, it grows while a large request or answer moves at 1 kB/s or more; any other value is strict.',
    { default: '1m', min: '1ms', isReloaded: true, isLenient: true },
  ],
  rpcMaxConnectionsPerClient: [
    'count',
    'Connections to the server port from one address; 0 means no limit.',
    {
      key: 'rpc_max_conns_per_client',
      default: 100,
      max: 65_535,
      isLenient: true,
      readsNegativeAsZero: true,
    },
  ],
  rpcRate: [
    'count',
    'Largest number of requests per second that a client agent sends to servers.',
    { default: -1, rule: 'rate', isReloaded: true },
  ],
  rpcMaxBurst: [
    'count',
    'Largest burst of requests that a client agent sends to servers.',
    { default: 1000, min: 1, isReloaded: true },
  ],
  // The key accepts up to 64 MiB, but a limit above `LOG_ENTRY_BYTES_MAX` has no effect, because
  // each value is a single entry of the Raft log.
  kvMaxValueBytes: [
    'count',
    'Largest size of the value of a key, in bytes; more than 15 MiB is never accepted. Servers with values of several MiB need a larger `raft_multiplier`: sending them can take longer than an election timeout, and for a global key this also affects the other datacenters.',
    {
      key: 'kv_max_value_size',
      default: 524_288,
      min: 1,
      max: 67_108_864,
      isReloaded: true,
      isLenient: true,
    },
  ],
  txnMaxRequestBytes: [
    'count',
    'Largest size of the body of a transaction, in bytes. If `kv_max_value_size` is larger, that applies instead.',
    {
      key: 'txn_max_req_len',
      default: 524_288,
      min: 1,
      max: 67_108_864,
      isReloaded: true,
      isLenient: true,
    },
  ],
  tenantMaxBytes: [
    'count',
    "Quota in bytes for the keys that each tenant may write, with their values; 0 means no quota. Default: that of the server's security file, if it has one.",
    { isReloaded: true },
  ],
  tenantMaxTimePercent: [
    'count',
    "Percentage of a server's time that the requests of each tenant may take; 100 means no limit.",
    { default: 50, min: 1, max: 100, isReloaded: true },
  ],
} as const;

export interface LimitSettings extends SettingsOf<typeof limitFields> {
  readonly requestLimits: RequestLimitSettings;
}

/** Rate limit of requests to a server. */
export const requestLimitFields = {
  mode: [
    'text',
    '`enforcing` refuses requests above the limits; `permissive` only counts and logs them.',
    { default: 'disabled', words: ['disabled', 'permissive', 'enforcing'], isReloaded: true },
  ],
  readRate: [
    'count',
    'Reads per second; a burst may have ten times as many.',
    { default: -1, rule: 'rate', isReloaded: true },
  ],
  writeRate: [
    'count',
    'Writes per second; a burst may have ten times as many.',
    { default: -1, rule: 'rate', isReloaded: true },
  ],
} as const;

export type RequestLimitSettings = SettingsOf<typeof requestLimitFields>;

/** Settings of measurements. */
export const telemetryFields = {
  disableHostname: ['flag', "Leave the node's name out of the names of gauges."],
  prefixFilter: [
    'texts',
    'Prefixes of names: `+prefix` keeps the metrics, `-prefix` drops them. The longest matching prefix decides.',
  ],
  filterDefault: ['flag', 'Keep metrics that no prefix matches.', { default: true }],
  prometheusRetentionTimeMs: [
    'duration',
    'A time above 0 turns on `/v1/agent/metrics?format=prometheus`.',
  ],
  statsdAddress: [
    'text',
    'A statsd server, as `host` or `host:port` (8125). All measurements are sent there by UDP.',
  ],
  statsiteAddress: [
    'text',
    'A statsite server, or any other that reads the lines of statsd by TCP.',
  ],
  dogstatsdAddress: [
    'text',
    'A DogStatsD server, by UDP. Labels become tags, and names of gauges do not contain the name of the host.',
    { key: 'dogstatsd_addr' },
  ],
  dogstatsdTags: ['texts', 'Tags that are added to all these measurements, each as `name:value`.'],
  otlpEndpoint: [
    'text',
    'An OpenTelemetry collector that accepts traces by OTLP over HTTP, as a URL, `host` or `host:port` (4318).',
  ],
  otlpHeaders: ['textMap', 'Headers for the collector, such as its API key.'],
  traceEvery: [
    'count',
    "Trace one in this many HTTP requests; 0: none. A caller's `traceparent` header overrides this.",
    { default: 1 },
  ],
} as const;

export interface TelemetrySettings extends SettingsOf<typeof telemetryFields> {
  /** The prefix of every metric's name. Default `consul`. */
  readonly metricsPrefix: string;
}
