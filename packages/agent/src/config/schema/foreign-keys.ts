import type { AgentSettings } from '../settings.js';
import { defaultPolicy, downPolicy, NO_ACL } from './access-keys.js';
import { tlsVersion } from './name-values.js';
import { OWN_PAGES } from './network-keys.js';
import { type ForeignKey, idle, type KeyTable } from './section.js';
import { flag, secret, text, textMap, texts } from './values.js';

const NO_MESH = 'both proxies always follow the config entries';
const NO_STREAM = 'answers to `?cached` are kept up to date without it';
const NO_SYSLOG = 'logs go to standard output and to log_file';
const NOT_SENT = 'the agent sends no update checks or usage reports';
const NOT_TUNED = "it exists only for Consul's own tests";

const older = (key: string): string => `Older spelling of \`${key}\`.`;

/** Keys of earlier releases of Consul. Each sets the setting of its successor. */
export const olderKeys: KeyTable<AgentSettings> = {
  ca_file: ['tls.defaults.caFile', text(), older('tls.defaults.ca_file')],
  ca_path: ['tls.defaults.caPath', text(), older('tls.defaults.ca_path')],
  cert_file: ['tls.defaults.certFile', text(), older('tls.defaults.cert_file')],
  key_file: ['tls.defaults.keyFile', text(), older('tls.defaults.key_file')],
  tls_min_version: ['tls.defaults.minVersion', tlsVersion(), older('tls.defaults.tls_min_version')],
  verify_incoming: ['tls.defaults.verifyIncoming', flag(), older('tls.defaults.verify_incoming')],
  verify_incoming_rpc: [
    'tls.internalRpc.verifyIncoming',
    flag(),
    older('tls.internal_rpc.verify_incoming'),
  ],
  verify_incoming_grpc: ['tls.grpc.verifyIncoming', flag(), older('tls.grpc.verify_incoming')],
  verify_incoming_https: ['tls.https.verifyIncoming', flag(), older('tls.https.verify_incoming')],
  verify_outgoing: ['tls.defaults.verifyOutgoing', flag(), older('tls.defaults.verify_outgoing')],
  verify_server_hostname: [
    'tls.internalRpc.verifyServerHostname',
    flag(),
    older('tls.internal_rpc.verify_server_hostname'),
  ],
  acl_datacenter: [
    'primaryDatacenter',
    text(),
    older('primary_datacenter` with `acl.enabled'),
    { turnsOn: 'acl.isEnabled' },
  ],
  acl_default_policy: ['acl.defaultPolicy', defaultPolicy(), older('acl.default_policy')],
  acl_down_policy: ['acl.downPolicy', downPolicy(), older('acl.down_policy')],
  acl_master_token: [
    'acl.tokens.initialManagement',
    secret(),
    older('acl.tokens.initial_management'),
  ],
  acl_agent_token: ['acl.tokens.agent', secret(), older('acl.tokens.agent')],
  acl_agent_master_token: [
    'acl.tokens.agentRecovery',
    secret(),
    older('acl.tokens.agent_recovery'),
  ],
  acl_token: ['acl.tokens.default', secret(), older('acl.tokens.default')],
  acl_replication_token: ['acl.tokens.replication', secret(), older('acl.tokens.replication')],
  ui: ['ui.isEnabled', flag(), older('ui_config.enabled')],
  ui_dir: ['ui.directory', text(), older('ui_config.dir'), { idle: OWN_PAGES }],
  ui_content_path: ['ui.contentPath', text(), older('ui_config.content_path')],
  recursor: ['recursors', texts(), older('recursors')],
  http_api_response_headers: [
    'http.responseHeaders',
    textMap(),
    older('http_config.response_headers'),
  ],
  non_voting_server: ['isReadReplica', flag(), older('read_replica')],
  statsd_addr: ['telemetry.statsdAddress', text(), older('telemetry.statsd_address')],
  statsite_addr: ['telemetry.statsiteAddress', text(), older('telemetry.statsite_address')],
  dogstatsd_addr: ['telemetry.dogstatsdAddress', text(), older('telemetry.dogstatsd_addr')],
  dogstatsd_tags: ['telemetry.dogstatsdTags', texts(), older('telemetry.dogstatsd_tags')],
};

function refused(reason: string, meaning: string): ForeignKey {
  return { meaning, refused: reason };
}

/** Keys of Consul that have no corresponding setting in Konsul. */
export const foreignKeys: Readonly<Record<string, ForeignKey>> = {
  auto_config: refused(
    'automatic configuration is not supported; auto_encrypt gets certificates, and security_file secures a cluster',
    "Fetches a client's settings from the servers.",
  ),
  partition: {
    ...refused('admin partitions are not supported', 'A part of the datacenter.'),
    same: 'default',
  },
  ...idle(NO_ACL, {
    acl_disabled_ttl: 'How long a client remembers that access control is off.',
    acl_enable_key_list_policy: older('acl.enable_key_list_policy'),
    acl_enforce_version_8: 'Rules of Consul 0.8.',
    acl_ttl: older('acl.token_ttl'),
    enable_acl_replication: older('acl.enable_token_replication'),
  }),
  ...idle(NO_MESH, {
    enable_central_service_config: 'Applies `service-defaults` to services.',
  }),
  ...idle('gateways are joined by `konsul operator area create -retry-join`', {
    primary_gateways: 'Gateways of the primary.',
    primary_gateways_interval: 'How often the gateways of the primary are looked up.',
  }),
  ...idle('the gateways of a datacenter are read from its catalogue', {
    federation_state_anti_entropy_sync_interval:
      'Least time between two reports of the gateways to the primary.',
  }),
  ...idle(NO_STREAM, {
    cache: 'Bounds how often answers to `?cached` are fetched.',
    use_streaming_backend: 'Keeps cached answers up to date by streaming.',
    rpc: 'Lets servers stream updates to clients.',
  }),
  ...idle(NO_SYSLOG, {
    enable_syslog: 'Logs to syslog.',
    syslog_facility: 'The syslog facility to log to.',
  }),
  ...idle(NOT_TUNED, {
    ae_interval: 'Time between two comparisons with the catalogue.',
    check_deregister_interval_min: 'Minimum of `deregister_critical_service_after`.',
    check_reap_interval: 'Time between two searches for services to remove.',
    consul: 'Timing of servers.',
    segment_limit: 'Maximum number of segments.',
    segment_name_limit: 'Maximum length of a segment name.',
    sync_coordinate_interval_min: 'Minimum time between two coordinate updates.',
    sync_coordinate_rate_target: 'Coordinate updates per second in the whole datacenter.',
  }),
  ...idle('an agent reports its own version', {
    build_date: 'Build information of Consul.',
    revision: 'Build information of Consul.',
    version: 'Build information of Consul.',
    version_metadata: 'Build information of Consul.',
    version_prerelease: 'Build information of Consul.',
  }),
  ...idle('it belongs to another product or program', {
    atlas_acl_token: "A setting for HashiCorp's Atlas.",
    atlas_endpoint: "A setting for HashiCorp's Atlas.",
    atlas_infrastructure: "A setting for HashiCorp's Atlas.",
    atlas_join: "A setting for HashiCorp's Atlas.",
    atlas_token: "A setting for HashiCorp's Atlas.",
    cloud: "Links the datacenter to HashiCorp's cloud.",
    license_path: 'A licence.',
    license_poll_base_time: 'How often a licence is renewed.',
    license_poll_max_time: 'How often a licence is renewed.',
    license_update_base_time: 'How often a licence is renewed.',
    license_update_max_time: 'How often a licence is renewed.',
    reporting: 'Reports for a licence.',
    snapshot_agent: 'Settings of `consul snapshot agent`.',
  }),
  ...idle('the log of a server is stored in one way only', {
    raft_boltdb: 'How the log is stored.',
    raft_logstore: 'How the log is stored.',
  }),
  ...idle('there is nothing to turn on', {
    disable_http_unprintable_char_filter: 'Allows unprintable characters in paths.',
    disable_kv_key_validation: 'Accepts any key name, as Konsul always does.',
    enable_agent_tls_for_checks: "Presents the agent's certificate to the targets of checks.",
    enable_debug: 'Serves profiles of Go.',
    experiments: 'Features of coming releases.',
    peering: 'Peering of clusters; see network areas.',
    raft_prevote_disabled: 'Elections without pre-votes.',
    reap: 'Ends orphaned processes.',
    server_rejoin_age_max: 'Keeps servers from rejoining after a long absence.',
  }),
  disable_anonymous_signature: {
    meaning: 'Leaves the anonymous id out of update checks.',
    idle: NOT_SENT,
    same: true,
  },
  disable_update_check: {
    meaning: 'Does not look for new releases.',
    idle: NOT_SENT,
    same: true,
  },
  ...idle('each member applies its own reconnect timeout', {
    advertise_reconnect_timeout: 'How long other members remember this node after it has failed.',
  }),
  ...idle('they are derived from the advertised addresses', {
    tagged_addresses: 'Addresses of the node by name.',
  }),
  ...idle('certificates are checked by the names that they carry', {
    server_name: 'Name of this node in certificates.',
  }),
  ...idle('Node.js chooses them', {
    tls_cipher_suites: 'Cipher suites.',
    tls_prefer_server_cipher_suites: "Prefers the server's order of cipher suites.",
  }),
  ...idle('there is one version', { protocol: "Version of the agents' protocol." }),
  ...idle('the datacenter is one zone', { locality: 'Region and zone.' }),
};
