import type { ProxyDocument } from '../definitions.js';
import { type Fragment, section } from './section.js';
import { blocks, flag, freeMap, text, textLike, type ValueKind, whole } from './values.js';

const port = (): ValueKind<number> => whole(0, 65_535);

const onlyDefault = (): ValueKind<string> =>
  textLike(/^(default)?$/, '"default", since there is no other');

const meshGateway: ValueKind<Fragment<ProxyDocument>> = section<ProxyDocument>({
  mode: [
    'Mode',
    text(),
    'Whether calls to other datacenters go through a gateway: `local`, `remote` or `none`.',
  ],
});

const upstream: ValueKind<Fragment<ProxyDocument>> = section<ProxyDocument>({
  destination_type: ['DestinationType', text(), '`service` or `prepared_query`.'],
  destination_name: ['DestinationName', text(), 'Name of the service or query.'],
  destination_namespace: ['DestinationNamespace', onlyDefault(), 'May only be `default`.'],
  destination_partition: ['DestinationPartition', onlyDefault(), 'May only be `default`.'],
  destination_peer: [
    'DestinationPeer',
    text(),
    'A peered cluster. Konsul has no peering, so no proxy opens a port for such an upstream.',
  ],
  destination_port: {
    meaning: 'The named port of the upstream service.',
    refused:
      'proxies call only the default port of a service; register the other port as a service',
  },
  datacenter: ['Datacenter', text(), 'Datacenter of the upstream service.'],
  local_bind_address: [
    'LocalBindAddress',
    text(),
    'Where the proxy accepts calls for the upstream service.',
  ],
  local_bind_port: [
    'LocalBindPort',
    port(),
    'Where the proxy accepts calls for the upstream service.',
  ],
  local_bind_socket_path: [
    'LocalBindSocketPath',
    text(),
    'Where the proxy accepts calls for the upstream service.',
  ],
  local_bind_socket_mode: ['LocalBindSocketMode', text(), 'Permissions of that socket.'],
  config: [
    'Config',
    freeMap(),
    'Free-form settings for this upstream. Both proxies read `connect_timeout_ms`, and Envoy also `protocol`, `limits` and `passive_health_check`.',
  ],
  mesh_gateway: ['MeshGateway', meshGateway, 'How other datacenters are reached.'],
});

const exposedPath: ValueKind<Fragment<ProxyDocument>> = section<ProxyDocument>({
  listener_port: ['ListenerPort', port(), 'Port on which the proxy accepts calls for the path.'],
  path: ['Path', text(), 'The path of the calls.'],
  local_path_port: ['LocalPathPort', port(), 'Port on which the service serves the path.'],
  protocol: ['Protocol', text(), '`http` or `http2`.'],
  parsed_from_check: ['ParsedFromCheck', flag(), 'The path is that of a health check.'],
});

const expose: ValueKind<Fragment<ProxyDocument>> = section<ProxyDocument>({
  checks: [
    'Checks',
    flag(),
    'Expose the health checks of the service. No proxy acts on this: list their paths in `paths`.',
  ],
  paths: ['Paths', blocks(exposedPath), 'Paths of the service.'],
  port: {
    meaning: 'A port for all paths.',
    idle: 'Consul ignores it, too; each path has its own `listener_port`',
    isHarmless: true,
  },
});

const transparentProxy: ValueKind<Fragment<ProxyDocument>> = section<ProxyDocument>({
  outbound_listener_port: [
    'OutboundListenerPort',
    port(),
    'Port to which outgoing calls are redirected.',
  ],
  dialed_directly: ['DialedDirectly', flag(), 'Instances may be called by their own address.'],
});

/** The settings of a proxy, under the names of the API. */
export const proxyKeys: ValueKind<Fragment<ProxyDocument>> = section<ProxyDocument>({
  destination_service_name: [
    'DestinationServiceName',
    text(),
    'The service that the proxy serves.',
  ],
  destination_service_id: ['DestinationServiceID', text(), 'The instance that the proxy serves.'],
  local_service_address: [
    'LocalServiceAddress',
    text(),
    'Where the proxy reaches the local service. Default: `127.0.0.1`; for a sidecar on an agent that advertises IPv6, `::1` unless its service has an IPv4 address.',
  ],
  local_service_port: ['LocalServicePort', port(), 'Where the proxy reaches the local service.'],
  local_service_socket_path: [
    'LocalServiceSocketPath',
    text(),
    'Where the proxy reaches the local service.',
  ],
  mode: ['Mode', text(), '`direct` or `transparent`. No proxy acts on `transparent`.'],
  config: [
    'Config',
    freeMap(),
    'Free-form settings. Both proxies read `bind_address`, `bind_port` and `local_service_address`. Envoy reads [further keys](../guides/envoy.md#which-proxy-acts-on-a-field).',
  ],
  upstreams: ['Upstreams', blocks(upstream), 'Other services that the proxy gives access to.'],
  mesh_gateway: ['MeshGateway', meshGateway, 'How other datacenters are reached.'],
  expose: [
    'Expose',
    expose,
    'Paths that can be called from outside the mesh. Only Envoy acts on this block.',
  ],
  transparent_proxy: [
    'TransparentProxy',
    transparentProxy,
    'For the mode `transparent`. No proxy acts on this block.',
  ],
  access_logs: ['AccessLogs', freeMap(), 'Settings for access logs. No proxy acts on them.'],
  envoy_extensions: [
    'EnvoyExtensions',
    blocks(freeMap()),
    'Extensions of Envoy. No proxy acts on them, not even Envoy.',
  ],
});
