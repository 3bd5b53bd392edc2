import type { LocalPlace, Place } from '@konsul/mesh/core/internal';
import type { FlagValues } from '@konsul/runtime/command-line';
import { parseGoDurationMs } from '@konsul/runtime/internal';
import { refuse } from '../proxy-flags.js';
import { addressOf, clusterOf, ipPlaceOf, tlsSocket, typed } from './bootstrap-parts.js';

/** The parts of the bootstrap for metrics and readiness. */
export interface Monitoring {
  readonly clusters: readonly object[];
  readonly listeners: readonly object[];
  /** Fields of the bootstrap itself. */
  readonly stats: object;
}

export interface MonitoringSettings {
  /** The `Config` of the proxy. Source: Consul's `envoy_` keys. */
  readonly config: Readonly<Record<string, unknown>>;
  readonly flags: FlagValues;
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly admin: LocalPlace;
  /** The authorities of `-prometheus-ca-file` and `-prometheus-ca-path`, or an empty text. */
  readonly scraperAuthoritiesPem: string;
  /** Tags of all metrics. Those of `envoy_stats_tags` win. */
  readonly tags: Readonly<Record<string, string>>;
}

/** A port that passes a few paths on, so that the rest of the admin port stays closed. */
interface Forwarder {
  readonly name: string;
  readonly place: Place;
  /** The path at the cluster, by the path of the request. */
  readonly paths: Readonly<Record<string, string>>;
  readonly cluster: string;
  readonly socket?: object | undefined;
}

const ADMIN_CLUSTER = 'self_admin';
const BACKEND_CLUSTER = 'prometheus_backend';
const PROMETHEUS_PATH = '/stats/prometheus';
const SINKS = [
  ['envoy_statsd_url', 'statsd', 'StatsdSink'],
  ['envoy_dogstatsd_url', 'dog_statsd', 'DogStatsdSink'],
] as const;

/** @throws AgentError `INVALID_USAGE` for a value that Envoy would refuse. */
export function monitoringOf(settings: MonitoringSettings): Monitoring {
  const forwarders = [prometheusOf(settings), statsPortOf(settings), readinessOf(settings)].flat();
  const isUsed = (name: string): boolean => forwarders.some(({ cluster }) => cluster === name);
  const backend = (): Place => portFlag(settings.flags, 'prometheus-backend-port', '127.0.0.1');
  return {
    clusters: [
      ...(isUsed(ADMIN_CLUSTER) ? [clusterOf(ADMIN_CLUSTER, dialled(settings.admin))] : []),
      ...(isUsed(BACKEND_CLUSTER) ? [clusterOf(BACKEND_CLUSTER, backend())] : []),
    ],
    listeners: forwarders.map(listenerOf),
    stats: {
      stats_config: { stats_tags: tagsOf(settings) },
      stats_sinks: sinksOf(settings),
      ...flushIntervalOf(settings.config['envoy_stats_flush_interval']),
    },
  };
}

function prometheusOf(settings: MonitoringSettings): readonly Forwarder[] {
  const { flags } = settings;
  const place = bindKey(settings, 'envoy_prometheus_bind_addr');
  if (place === undefined) return [];
  const path = flags.text('prometheus-scrape-path') || '/metrics';
  if (!path.startsWith('/')) refuse(`-prometheus-scrape-path must begin with "/", got "${path}"`);
  const cluster = flags.text('prometheus-backend-port') ? BACKEND_CLUSTER : ADMIN_CLUSTER;
  const [paths, socket] = [{ [path]: PROMETHEUS_PATH }, prometheusSocketOf(settings)];
  return [{ name: 'envoy_prometheus_metrics', place, paths, cluster, socket }];
}

function prometheusSocketOf(settings: MonitoringSettings): object | undefined {
  const { flags, scraperAuthoritiesPem: pem } = settings;
  const [certFile, keyFile] = ['cert', 'key'].map((part) => flags.text(`prometheus-${part}-file`));
  if (!certFile && !keyFile && pem === '') return undefined;
  if (!certFile || !keyFile) {
    refuse('Metrics over TLS need both -prometheus-cert-file and -prometheus-key-file');
  }
  const pair = { certificate_chain: { filename: certFile }, private_key: { filename: keyFile } };
  const validation = pem !== '' && { validation_context: { trusted_ca: { inline_string: pem } } };
  return tlsSocket('Downstream', {
    common_tls_context: { tls_certificates: [pair], ...validation },
  });
}

function statsPortOf(settings: MonitoringSettings): readonly Forwarder[] {
  const place = bindKey(settings, 'envoy_stats_bind_addr');
  const paths = { '/stats': '/stats', [PROMETHEUS_PATH]: PROMETHEUS_PATH };
  return place ? [{ name: 'envoy_metrics', place, paths, cluster: ADMIN_CLUSTER }] : [];
}

function readinessOf({ flags }: MonitoringSettings): readonly Forwarder[] {
  const host = flags.text('envoy-ready-bind-address');
  if (/^0?$/.test(flags.text('envoy-ready-bind-port') ?? '') && !host) return [];
  const place = portFlag(flags, 'envoy-ready-bind-port', host || '127.0.0.1');
  return [{ name: 'envoy_ready', place, paths: { '/ready': '/ready' }, cluster: ADMIN_CLUSTER }];
}

function portFlag(flags: FlagValues, name: string, host: string): Place {
  const text = flags.text(name) ?? '';
  if (!/^[1-9]\d*$/.test(text)) refuse(`-${name} must be a port, got "${text}"`);
  return ipPlaceOf(`The address of -${name}`, `${host}:${text}`, host);
}

function bindKey({ config }: MonitoringSettings, key: string): Place | undefined {
  return config[key] ? ipPlaceOf(key, String(config[key]), '0.0.0.0') : undefined;
}

/** The address at which Envoy reaches its own admin port. */
function dialled(admin: LocalPlace): LocalPlace {
  if ('path' in admin) return admin;
  if (admin.port === 0) refuse('The ports for metrics and /ready need a fixed port in -admin-bind');
  const loopback = { '0.0.0.0': '127.0.0.1', '::': '::1' }[admin.host];
  return { host: loopback ?? admin.host, port: admin.port };
}

function listenerOf({ name, place, paths, cluster, socket }: Forwarder): object {
  const routes = Object.entries(paths).map(([path, prefix_rewrite]) => ({
    match: { path },
    route: { cluster, prefix_rewrite },
  }));
  const router = typed('extensions.filters.http.router.v3.Router', {});
  const manager = typed(
    'extensions.filters.network.http_connection_manager.v3.HttpConnectionManager',
    {
      stat_prefix: name,
      route_config: { name, virtual_hosts: [{ name, domains: ['*'], routes }] },
      http_filters: [{ name: 'envoy.filters.http.router', typed_config: router }],
    },
  );
  const filter = { name: 'envoy.filters.network.http_connection_manager', typed_config: manager };
  return {
    name: `${name}_listener`,
    address: addressOf(place),
    filter_chains: [{ filters: [filter], ...(socket && { transport_socket: socket }) }],
  };
}

/** Envoy refuses a tag that is given twice. */
function tagsOf({ config, tags }: MonitoringSettings): readonly object[] {
  const all = new Map(Object.entries(tags));
  for (const tag of [config['envoy_stats_tags'] ?? []].flat()) {
    const [name = '', ...value] = String(tag).split('=');
    // As in Consul, a tag without a value is 1.
    if (name !== '') all.set(name.toLowerCase(), value.join('=') || '1');
  }
  return Array.from(all, ([tag_name, fixed_value]) => ({ tag_name, fixed_value }));
}

function sinksOf({ config, env }: MonitoringSettings): readonly object[] {
  return SINKS.filter(([key]) => config[key]).map(([key, name, type]) => {
    const given = String(config[key]);
    // As in Consul: the whole value may be any variable, and a part of it only HOST_IP.
    const url = /^\$\w+$/.test(given)
      ? (env[given.slice(1)] ?? '')
      : given.replace(/\$\{HOST_IP\}|\$HOST_IP\b/g, env['HOST_IP'] ?? '');
    const [, path, hostPort] = /^(?:unix:\/\/(.+)|udp:\/\/(.+?)\/?)$/i.exec(url) ?? [];
    // The error shows no variable's value, which may be a secret.
    if (!path && !hostPort) refuse(`${key} must be udp://IP:PORT or unix://PATH, got "${given}"`);
    const address = addressOf(path ? { path } : ipPlaceOf(key, hostPort ?? '', ''));
    const sink = typed(`config.metrics.v3.${type}`, { address });
    return { name: `envoy.stat_sinks.${name}`, typed_config: sink };
  });
}

function flushIntervalOf(given: unknown): object {
  if (!given) return {};
  const intervalMs = parseGoDurationMs(String(given)) ?? 0;
  if (intervalMs < 1 || intervalMs >= 300_000) {
    refuse(`envoy_stats_flush_interval must be a duration from 1ms to below 5m, got "${given}"`);
  }
  return { stats_flush_interval: `${Math.round(intervalMs) / 1000}s` };
}
