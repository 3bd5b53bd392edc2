import { isIP } from 'node:net';
import type { LocalPlace } from '@konsul/mesh/core';
import { addressOf, clusterOf, tlsSocket, typed } from './bootstrap-parts.js';
import type { Monitoring } from './monitoring.js';
import type { XdsPort, XdsTls } from './xds-port.js';

export interface BootstrapSettings {
  readonly proxyId: string;
  readonly service: string;
  readonly token: string | undefined;
  readonly xds: XdsPort;
  readonly admin: LocalPlace;
  readonly adminLogPath: string | undefined;
  readonly monitoring: Monitoring;
}

const AGENT_CLUSTER = 'local_agent';
const HTTP_OPTIONS = 'extensions.upstreams.http.v3.HttpProtocolOptions';
/** Envoy's default of 100 refuses the patterns of many valid intentions. */
const PATTERN_SIZE_MAX = 1_000_000;

/** The configuration with which Envoy starts. The agent sends the rest, over one ADS stream. */
export function bootstrapOf(settings: BootstrapSettings): object {
  const { token, adminLogPath: path, monitoring } = settings;
  // Without a time limit, Envoy is not ready before it has its listeners and certificates.
  const source = { ads: {}, initial_fetch_timeout: '0s', resource_api_version: 'V3' };
  const service = {
    envoy_grpc: {
      cluster_name: AGENT_CLUSTER,
      // By default, Envoy waits up to 30 s before it calls a restarted agent.
      retry_policy: { retry_back_off: { base_interval: '0.2s', max_interval: '1s' } },
    },
    initial_metadata: token ? [{ key: 'x-consul-token', value: token }] : [],
  };
  const log = typed('extensions.access_loggers.file.v3.FileAccessLog', { path });
  const limits = { 're2.max_program_size.error_level': PATTERN_SIZE_MAX };
  return {
    node: { id: settings.proxyId, cluster: settings.service },
    admin: {
      address: addressOf(settings.admin),
      ...(path && { access_log: [{ name: 'envoy.access_loggers.file', typed_config: log }] }),
    },
    layered_runtime: { layers: [{ name: 'base', static_layer: limits }] },
    static_resources: {
      clusters: [agentCluster(settings.xds), ...monitoring.clusters],
      listeners: monitoring.listeners,
    },
    dynamic_resources: {
      cds_config: source,
      lds_config: source,
      ads_config: {
        api_type: 'GRPC',
        transport_api_version: 'V3',
        set_node_on_first_message_only: true,
        grpc_services: [service],
      },
    },
    ...monitoring.stats,
  };
}

function agentCluster({ place, tls }: XdsPort): object {
  // Without pings, Envoy would keep a dead connection, and hear of no denial.
  const http2 = { connection_keepalive: { interval: '30s', timeout: '20s' } };
  const options = { explicit_http_config: { http2_protocol_options: http2 } };
  return {
    ...clusterOf(AGENT_CLUSTER, place),
    typed_extension_protocol_options: { [`envoy.${HTTP_OPTIONS}`]: typed(HTTP_OPTIONS, options) },
    ...(tls && { transport_socket: tlsSocket('Upstream', tlsContextOf(tls)) }),
  };
}

/** Envoy gets no client certificate: Nomad passes its own, whose key must not reach a job. */
function tlsContextOf({ authoritiesPem, names, serverName }: XdsTls): object {
  const validation = {
    // The text and not the path, because Envoy may run in a container.
    trusted_ca: { inline_string: authoritiesPem },
    match_typed_subject_alt_names: names.map((name) => ({
      san_type: isIP(name) === 0 ? 'DNS' : 'IP_ADDRESS',
      matcher: { exact: name },
    })),
  };
  return {
    ...(isIP(serverName) === 0 && { sni: serverName }),
    common_tls_context: {
      alpn_protocols: ['h2'],
      // As a client, Envoy stops at TLS 1.2 by default.
      tls_params: { tls_maximum_protocol_version: 'TLSv1_3' },
      ...(authoritiesPem !== '' && { validation_context: validation }),
    },
  };
}
