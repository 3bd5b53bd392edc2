import { aclFields } from '../access-settings.js';
import { uiFields } from '../network-settings.js';
import type { AgentSettings } from '../settings.js';
import { defaultPolicy, downPolicy } from './access-keys.js';
import { tlsVersion } from './name-values.js';
import { REASONS } from './reasons.js';
import { type ForeignKey, harmless, idle, type KeyTable } from './section.js';
import { durationMs, flag, secret, text, textMap, texts } from './values.js';

const ignoresInvalid = true;

const older = (key: string): string => `Older spelling of \`${key}\`.`;

/** Keys of earlier releases of Consul. Each sets the setting of its successor. */
export const olderKeys: KeyTable<AgentSettings> = {
  ca_file: ['tls.defaults.caFile', text(), older('tls.defaults.ca_file')],
  ca_path: ['tls.defaults.caPath', text(), older('tls.defaults.ca_path')],
  cert_file: ['tls.defaults.certFile', text(), older('tls.defaults.cert_file')],
  key_file: ['tls.defaults.keyFile', text(), older('tls.defaults.key_file')],
  tls_min_version: ['tls.defaults.minVersion', tlsVersion(), older('tls.defaults.tls_min_version')],
  tls_cipher_suites: [
    'tls.defaults.cipherSuites',
    text(),
    older('tls.defaults.tls_cipher_suites'),
    { ignoresInvalid },
  ],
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
  acl_enable_key_list_policy: [
    'acl.enableKeyListPolicy',
    flag(),
    older('acl.enable_key_list_policy'),
    { ignoresInvalid },
  ],
  acl_ttl: ['acl.tokenTtlMs', durationMs(), older('acl.token_ttl'), { ignoresInvalid }],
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
  ui_dir: ['ui.directory', text(), older('ui_config.dir'), { idle: uiFields.directory[2].idle }],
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
  acl_enforce_version_8: {
    meaning: 'Applies the rules for nodes, sessions and agents.',
    idle: 'these rules always apply, as in current Consul',
    isHarmless: true,
    same: true,
  },
  enable_acl_replication: {
    meaning: older('acl.enable_token_replication'),
    idle: aclFields.enableTokenReplication[2].idle,
    same: true,
  },
  enable_central_service_config: {
    meaning: 'Merges `proxy-defaults` and `service-defaults` into the proxies of this agent.',
    idle: 'proxies always follow the config entries',
    same: true,
  },
  ...idle(
    'this server does not join the primary through these gateways; join them by `konsul operator area create -retry-join`',
    { primary_gateways: 'Mesh gateways through which a secondary first reaches the primary.' },
  ),
  ...idle('`primary_gateways` has none', {
    primary_gateways_interval: 'Time between two lookups of `primary_gateways`.',
  }),
  ...harmless('the gateways of a datacenter are read from its catalog, so no reports are sent', {
    federation_state_anti_entropy_sync_interval:
      'Least time between two reports of the gateways to the primary.',
  }),
  ...idle('the agent refreshes cached answers without this limit', {
    cache: 'Limits the rate at which each cached answer is fetched.',
  }),
  ...harmless('it only chooses how changes reach a client agent, and the answers are the same', {
    use_streaming_backend: 'Follows the health of services by streaming, not by blocking queries.',
    rpc: 'Lets servers stream changes to clients.',
  }),
  ...idle('nothing is sent to syslog; logs go to standard output and to `log_file`', {
    enable_syslog: 'Logs to syslog.',
    syslog_facility: 'The syslog facility to log to.',
  }),
  ...harmless(REASONS.fixed, {
    ae_interval: 'Time between two comparisons with the catalog.',
    build_date: 'Build information of Consul.',
    check_deregister_interval_min: 'Minimum of `deregister_critical_service_after`.',
    check_reap_interval: 'Time between two searches for services to remove.',
    consul: 'Timing of servers.',
    revision: 'Build information of Consul.',
    segment_name_limit: 'Maximum length of a segment name.',
    sync_coordinate_interval_min: 'Minimum time between two coordinate updates.',
    sync_coordinate_rate_target: 'Coordinate updates per second in the whole datacenter.',
    version: 'Build information of Consul.',
    version_metadata: 'Build information of Consul.',
    version_prerelease: 'Build information of Consul.',
  }),
  ...idle("only the size of a server's gossip tags limits its segments, to about nine", {
    segment_limit: 'Maximum number of segments.',
  }),
  ...harmless(REASONS.removed, {
    acl_disabled_ttl: 'How long a client remembers that access control is off.',
    atlas_acl_token: "A setting for HashiCorp's Atlas.",
    atlas_endpoint: "A setting for HashiCorp's Atlas.",
    atlas_infrastructure: "A setting for HashiCorp's Atlas.",
    atlas_join: "A setting for HashiCorp's Atlas.",
    atlas_token: "A setting for HashiCorp's Atlas.",
    reap: 'Ends orphaned processes.',
  }),
  ...idle("the datacenter is not linked to HashiCorp's cloud, and sends nothing there", {
    cloud: "Links the datacenter to HashiCorp's cloud.",
  }),
  ...harmless(REASONS.paid, {
    license_path: 'A licence.',
    license_poll_base_time: 'How often a licence is renewed.',
    license_poll_max_time: 'How often a licence is renewed.',
    license_update_base_time: 'How often a licence is renewed.',
    license_update_max_time: 'How often a licence is renewed.',
    reporting: 'Reports for a licence.',
  }),
  ...harmless("Consul's agent ignores it, too; servers make backups with the block `backup`", {
    snapshot_agent: 'Settings of `consul snapshot agent`.',
  }),
  ...harmless('it only tunes BoltDB, and the log is not stored in BoltDB', {
    raft_boltdb: 'Whether BoltDB writes its list of free pages to disk.',
  }),
  ...idle(
    "the log is always in Konsul's own write-ahead log, and servers do not compare its checksums with each other",
    { raft_logstore: 'How the log is stored and verified.' },
  ),
  disable_http_unprintable_char_filter: {
    meaning: 'Allows unprintable characters in paths.',
    idle: 'there is no such filter, so paths with unprintable characters are accepted',
    same: true,
  },
  disable_kv_key_validation: {
    meaning: 'Turns the validation of key names off.',
    idle: 'key names that Consul refuses, such as those with `../`, are accepted',
    same: true,
  },
  ...idle('`/debug/pprof` always answers 404; take profiles with `node --cpu-prof`', {
    enable_debug: 'Serves profiles at `/debug/pprof`, even without access control.',
  }),
  ...idle("Konsul has none of Consul's experimental or gated features, so they stay off", {
    experiments: 'Turns experimental features on.',
    feature_gates: 'The first values of the switches for new features of gateways and sidecars.',
  }),
  ...idle('no peering can be created; link datacenters by `konsul operator area create`', {
    peering: 'Allows the peering of clusters.',
  }),
  ...idle('servers always hold a pre-vote before an election', {
    raft_prevote_disabled: 'Elections without pre-votes.',
  }),
  ...idle('a server starts and rejoins with its old data, however long it was down', {
    server_rejoin_age_max: 'Keeps a server from starting after it was down for this long.',
  }),
  ...harmless('there is no Vault provider, so no credentials are read for one', {
    token_dirs: 'Directories from which the Vault provider of the CA may read credentials.',
  }),
  disable_anonymous_signature: {
    meaning: 'Leaves the anonymous id out of update checks.',
    idle: 'it only changes update checks, and the agent sends none',
    isHarmless: true,
    same: true,
  },
  disable_update_check: {
    meaning: 'Does not look for new releases.',
    idle: 'the agent never looks for new releases or security bulletins',
    same: true,
  },
  ...idle(
    'this node stays in the catalog after it has failed, until the `reconnect_timeout` of the servers ends or `konsul force-leave` removes it',
    {
      advertise_reconnect_timeout:
        'How long other members remember this client after it has failed.',
    },
  ),
  ...harmless(
    'checks expect their `tls_server_name` or their host in a certificate, as in current Consul',
    {
      server_name:
        'The name that checks of older releases expected in certificates, with `enable_agent_tls_for_checks`.',
    },
  ),
  ...harmless('current Consul ignores it, too', {
    tls_prefer_server_cipher_suites: "Prefers the server's order of cipher suites.",
  }),
  ...harmless("it chooses among the versions of Consul's protocol, which Konsul does not speak", {
    protocol: "Version of the agents' protocol.",
  }),
  ...idle(
    'the node has no `Locality` in the catalog, and proxies do not prefer instances in their zone',
    { locality: 'Region and zone of the node.' },
  ),
};
