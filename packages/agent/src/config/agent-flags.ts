import { AgentError } from '../errors.js';

/** The type that a flag's text is converted to before the rules of the key are applied. */
export type AgentFlagKind = 'boolean' | 'text' | 'number' | 'list' | 'pairs';

/** A flag of `konsul agent` that stands for a key of the configuration file. */
export interface AgentFlag {
  readonly name: string;
  readonly kind: AgentFlagKind;
  /** Path of the key, for example `ports.http`. */
  readonly key: string;
  readonly help: string;
}

function flags(
  kind: AgentFlagKind,
  rows: readonly (readonly [name: string, key: string, help: string])[],
): AgentFlag[] {
  return rows.map(([name, key, help]) => ({ name, kind, key, help }));
}

/** Every flag that stands for a key. The spelling is Consul's, where Consul has the flag. */
export const agentFlags: readonly AgentFlag[] = [
  ...flags('boolean', [
    ['auto-reload-config', 'auto_reload_config', 'Reload when files of the configuration change.'],
    [
      'await-import',
      'await_import',
      "A new datacenter gives no answers until Consul's data is imported.",
    ],
    ['bootstrap', 'bootstrap', 'Let this server elect itself while it is the only one.'],
    ['disable-host-node-id', 'disable_host_node_id', 'Generate a random node id.'],
    ['disable-keyring-file', 'disable_keyring_file', 'Keep the key ring in memory only.'],
    [
      'enable-local-script-checks',
      'enable_local_script_checks',
      'Allow script checks from configuration files.',
    ],
    [
      'enable-script-checks',
      'enable_script_checks',
      'Allow script checks from files and from the API.',
    ],
    [
      'insecure',
      'insecure',
      'Let a server start beyond loopback although anybody who reaches it can copy all data. Prefer -security-file.',
    ],
    ['log-json', 'log_json', 'Log one JSON object per line.'],
    ['non-voting-server', 'non_voting_server', 'Older spelling of -read-replica.'],
    ['read-replica', 'read_replica', 'A server that never votes.'],
    ['rejoin', 'rejoin_after_leave', 'Rejoin the cluster even after leaving it.'],
    ['server', 'server', 'Take part in consensus.'],
    ['syslog', 'enable_syslog', 'No effect: nothing is sent to syslog.'],
    ['ui', 'ui', 'Serve the web interface.'],
  ]),
  ...flags('number', [
    ['bootstrap-expect', 'bootstrap_expect', 'Servers to wait for before the first election.'],
    ['check_output_max_size', 'check_output_max_size', 'Bytes kept of a check output.'],
    ['dns-port', 'ports.dns', 'DNS port, -1 disables.'],
    ['grpc-port', 'ports.grpc', 'Port of xDS, if xds.enabled is set; -1 disables.'],
    [
      'grpc-tls-port',
      'ports.grpc_tls',
      'Port of xDS with TLS, if xds.enabled is set; -1 disables.',
    ],
    ['http-port', 'ports.http', 'HTTP port, -1 disables.'],
    ['https-port', 'ports.https', 'HTTPS port, -1 disables.'],
    ['log-rotate-bytes', 'log_rotate_bytes', 'Rotate the log file at this size.'],
    [
      'log-rotate-max-files',
      'log_rotate_max_files',
      'Rotated log files to keep; 0: all, -1: none.',
    ],
    ['protocol', 'protocol', "No effect: Konsul does not speak Consul's protocol."],
    ['raft-protocol', 'raft_protocol', 'Must be 3.'],
    ['retry-max', 'retry_max', 'Attempts of -retry-join; 0 never gives up.'],
    ['retry-max-wan', 'retry_max_wan', 'Attempts of -retry-join-wan; 0 never gives up.'],
    ['serf-lan-port', 'ports.serf_lan', 'LAN gossip port.'],
    ['serf-wan-port', 'ports.serf_wan', 'WAN gossip port, -1 disables.'],
    ['server-port', 'ports.server', 'Port between servers.'],
  ]),
  ...flags('text', [
    ['advertise', 'advertise_addr', 'Address advertised to other members.'],
    ['advertise-wan', 'advertise_addr_wan', 'Address advertised to other datacenters.'],
    ['alt-domain', 'alt_domain', 'A second DNS domain.'],
    ['bind', 'bind_addr', 'Address for gossip and server traffic.'],
    ['client', 'client_addr', 'Address for HTTP, HTTPS and DNS.'],
    ['data-dir', 'data_dir', 'Where state is kept.'],
    ['datacenter', 'datacenter', 'Datacenter of this agent.'],
    ['default-query-time', 'default_query_time', 'Default wait of a blocking query.'],
    ['domain', 'domain', 'DNS domain.'],
    ['encrypt', 'encrypt', 'Gossip key.'],
    ['log-file', 'log_file', 'Log to this file, or in this directory, as well.'],
    ['log-rotate-duration', 'log_rotate_duration', 'Rotate the log file at this age.'],
    ['log-level', 'log_level', 'trace, debug, info, warn or error.'],
    ['max-query-time', 'max_query_time', 'Longest wait of a blocking query.'],
    ['node', 'node_name', 'Name of this node.'],
    ['node-id', 'node_id', 'UUID of this node.'],
    ['pid-file', 'pid_file', 'Write the process id here.'],
    [
      'primary-gateway',
      'primary_gateways',
      'No effect: join gateways by "operator area create -retry-join".',
    ],
    ['retry-interval', 'retry_interval', 'Longest pause between attempts of -retry-join.'],
    ['retry-interval-wan', 'retry_interval_wan', 'Longest pause between WAN join attempts.'],
    [
      'security-file',
      'security_file',
      'File from "konsul secure init", which turns on TLS, gossip encryption and access control.',
    ],
    ['segment', 'segment', 'Segment of a client.'],
    ['serf-lan-bind', 'serf_lan', 'Address for LAN gossip.'],
    ['serf-wan-bind', 'serf_wan', 'Address for WAN gossip.'],
    ['ui-content-path', 'ui_config.content_path', 'Path of the web interface.'],
    ['ui-dir', 'ui_dir', 'No effect: -ui serves the built-in web interface.'],
  ]),
  ...flags('list', [
    [
      'allow-write-http-from',
      'http_config.allow_write_http_from',
      'Network from which HTTP writes are allowed.',
    ],
    ['join', 'start_join', 'Address to join at start.'],
    ['join-wan', 'start_join_wan', 'WAN address to join at start.'],
    ['recursor', 'recursors', 'DNS server for names outside the domain.'],
    ['retry-join', 'retry_join', 'Address to join, retried until it works.'],
    ['retry-join-wan', 'retry_join_wan', 'WAN address to join, retried until it works.'],
    ['serf-lan-allowed-cidrs', 'serf_lan_allowed_cidrs', 'Network that members may be in.'],
    ['serf-wan-allowed-cidrs', 'serf_wan_allowed_cidrs', 'Network that WAN members may be in.'],
  ]),
  ...flags('pairs', [['node-meta', 'node_meta', 'key:value shown in the catalog.']]),
];

/**
 * Converts a flag to a document like that of a file.
 *
 * @param values - every text given for the flag, in order.
 * @throws AgentError `INVALID_CONFIG` for a pair without a key or without a colon.
 */
export function flagDocument(
  flag: AgentFlag,
  values: readonly string[],
): Readonly<Record<string, unknown>> {
  const last = values.at(-1) ?? '';
  const read = (): unknown => {
    switch (flag.kind) {
      case 'boolean':
        return last === 'true';
      case 'number':
        // If the text is not a number, pass it on unchanged: the key's own validation rejects it
        // and names the allowed range.
        return /^-?\d+$/.test(last) ? Number(last) : last;
      case 'list':
        return values;
      case 'pairs':
        return Object.fromEntries(values.map((text) => splitPair(flag.name, text)));
      case 'text':
        return last;
      default:
        return flag.kind satisfies never;
    }
  };
  return flag.key
    .split('.')
    .reduceRight<unknown>((inner, step) => ({ [step]: inner }), read()) as Record<string, unknown>;
}

function splitPair(name: string, text: string): [string, string] {
  const colon = text.indexOf(':');
  if (colon > 0) return [text.slice(0, colon), text.slice(colon + 1)];
  throw new AgentError('INVALID_CONFIG', `flag -${name}: must be key:value, got "${text}"`);
}
