import { isIPv6 } from 'node:net';
import {
  type Clock,
  createTcpTransport,
  createUdpTransport,
  type DatagramTransport,
  type Endpoint,
  hasDescriptorFor,
  type Logger,
  type Metrics,
  type Network,
  parseEndpoint,
  type Rng,
} from '@konsul/runtime/internal';
import ipaddr from 'ipaddr.js';
import type { AgentConfig } from '../../config/agent-config.js';
import type { DataDirectory } from '../../config/data-directory.js';
import { dnsTokenOf, foreignDnsTokenOf } from '../../config/own-tokens.js';
import { listenHost, openListener } from '../../kit/open-listener.js';
import type { Requester } from '../../request/requester.js';
import { type Conditions, conditionOf } from '../../telemetry/conditions.js';
import type { DnsBackend } from './backend.js';
import { type CatalogBackendOptions, catalogBackends } from './catalog-backend.js';
import { DnsCache } from './dns-cache.js';
import { type Fallback, LastKnownAnswers } from './last-known/last-known-answers.js';
import { RESULT_FILE, ResultFile } from './last-known/result-file.js';
import { KeepingRules } from './last-known/rules.js';
import { DnsRecursor } from './recursor.js';
import { refusalLog } from './refusal-log.js';
import { DnsResolver } from './resolver.js';
import { DnsServer } from './server.js';
import { WildcardDatagrams } from './wildcard-datagrams.js';

const DNS_PORT = 53;

/** The DNS servers, one for each configured address. */
export interface DnsListeners {
  /**
   * Starts all servers. If one cannot use its address, rejects with AgentError LISTEN_FAILED, and
   * none of them listens.
   */
  start(): Promise<void>;
  /** Called when a reload has changed the configuration. */
  reloaded(): void;
  stop(): Promise<void>;
}

export interface DnsListenersOptions {
  readonly config: AgentConfig;
  readonly requester: Requester;
  /** Without one, last known answers end with the process. */
  readonly dataDirectory?: Pick<DataDirectory, 'path' | 'disk' | 'nodeId'> | undefined;
  /** Whether the servers refuse to enrol this machine. */
  readonly isRefused?: () => boolean;
  readonly context: {
    readonly clock: Clock;
    readonly rng: Rng;
    readonly network?: Network | undefined;
    readonly logger: Logger;
    readonly metrics: Metrics;
    readonly conditions?: Conditions;
    readonly cacheShare?: number | undefined;
  };
}

export function createDnsListeners(options: DnsListenersOptions): DnsListeners {
  const { config, requester, context } = options;
  const { clock, rng, network, logger, metrics } = context;
  const recursor = createRecursor(config, context);
  const backendOver = catalogBackends({ requester, clock, ...backendSettings(config) });
  const logged = refusalLog({ datacenter: config.datacenter, clock, logger });
  const direct = backendOver(logged(requester));
  const lastKnown = createLastKnown(options, direct);
  const resolverOver = (through: Requester, onForeignHost: () => void): DnsResolver => {
    const backend = backendOver(logged(through));
    return createResolver(options, lastKnown.over(backend) ?? { backend }, recursor, onForeignHost);
  };
  const resolver = createResolver(options, { backend: direct }, recursor);
  // Use the settings object as the version of the configuration: every reload and every change of a
  // token creates a new object.
  const configVersion = (): unknown => config.settings;
  const cache = new DnsCache(
    { requester, resolverOver, configVersion, clock, rng },
    context.cacheShare,
  );
  const servers = config.listeners.dns.map((endpoint) => ({
    endpoint,
    server: new DnsServer({
      datagrams: network?.datagram(endpoint.port) ?? machineDatagrams(endpoint, context),
      streams:
        network?.stream(endpoint.port) ??
        createTcpTransport({ ...endpoint, host: listenHost(endpoint.host), metrics }),
      resolver,
      cache,
      settings: config.dns,
      nodeName: config.nodeName,
      clock,
      logger,
      metrics,
      ...(recursor === undefined ? {} : { recursor }),
    }),
  }));

  const stop = async (): Promise<void> => {
    await Promise.all(servers.map(({ server }) => server.stop()));
    cache.stop();
    await lastKnown.stop();
  };
  return {
    async start(): Promise<void> {
      try {
        await lastKnown.start();
        for (const { endpoint, server } of servers) {
          await openListener('DNS', endpoint, () => server.start());
        }
      } catch (error) {
        await stop();
        throw error;
      }
    },
    reloaded: () => lastKnown.reloaded(),
    stop,
  };
}

function createResolver(
  { config, context: { clock, rng } }: DnsListenersOptions,
  { backend, staleAgeMs }: Pick<Fallback, 'backend'> & Partial<Fallback>,
  recursor: DnsRecursor | undefined,
  onForeignHost?: () => void,
): DnsResolver {
  return new DnsResolver({
    backend,
    staleAgeMs,
    settings: config.dns,
    domains: domainsOf(config),
    clock,
    rng,
    hasRecursor: recursor !== undefined,
    ...(recursor === undefined
      ? {}
      : {
          resolveHost: (name, type) => {
            onForeignHost?.();
            return recursor.resolveHost(name, type);
          },
        }),
  });
}

function createLastKnown(
  { config, requester, dataDirectory: directory, isRefused, context }: DnsListenersOptions,
  backend: DnsBackend,
): LastKnownAnswers {
  const { clock, rng, logger, metrics, conditions } = context;
  const condition = conditionOf(conditions, 'task-failing', `writing ${RESULT_FILE}`);
  return new LastKnownAnswers({
    rules: new KeepingRules(config, directory?.nodeId ?? '', isRefused),
    file: directory && new ResultFile({ directory, clock, logger, condition }),
    datacenter: config.datacenter,
    backend,
    requester,
    clock,
    rng,
    metrics,
    conditions,
  });
}

function machineDatagrams(
  { host, port }: Endpoint,
  { clock, logger, metrics }: DnsListenersOptions['context'],
): DatagramTransport {
  const options = { host: listenHost(host), port, logger, metrics };
  const isWildcard = host === '0.0.0.0' || host === '::';
  return isWildcard ? new WildcardDatagrams({ clock, ...options }) : createUdpTransport(options);
}

export function backendSettings(
  config: AgentConfig,
): Omit<CatalogBackendOptions, 'requester' | 'clock'> {
  return {
    datacenter: config.datacenter,
    nodeName: config.nodeName,
    segment: config.segment,
    token: () => dnsTokenOf(config),
    tokenFor: (datacenter) => foreignDnsTokenOf(config, datacenter),
    translatesWanAddresses: config.translateWanAddresses,
    allowStale: config.dns.allowStale,
    maxStaleMs: config.dns.maxStaleMs,
    onlyPassing: config.dns.onlyPassing,
  };
}

export function domainsOf({ domain, altDomain }: AgentConfig): readonly string[] {
  return altDomain === undefined ? [domain] : [domain, altDomain];
}

function createRecursor(
  { recursors, dns }: AgentConfig,
  { clock, rng, network, logger, metrics, conditions }: DnsListenersOptions['context'],
): DnsRecursor | undefined {
  const servers = recursors.flatMap((text) => {
    const server = parseEndpoint(text, DNS_PORT);
    // Normalise the address to its shortest form, so that it can be compared with the source
    // address of answers.
    return server === undefined ? [] : [{ ...server, host: ipaddr.parse(server.host).toString() }];
  });
  if (servers.length === 0) return undefined;
  const streams = network?.stream(0) ?? createTcpTransport({ host: '0.0.0.0', port: 0, metrics });
  return new DnsRecursor({
    servers,
    condition: conditionOf(conditions, 'recursors-failing'),
    strategy: dns.recursorStrategy,
    timeoutMs: dns.recursorTimeoutMs,
    rng,
    clock,
    openDatagrams: ({ host }) => {
      requireDescriptor();
      return (
        network?.datagram(0) ??
        createUdpTransport({
          host: isIPv6(host) ? '::' : '0.0.0.0',
          port: 0,
          logger,
          metrics,
        })
      );
    },
    streams: {
      connect(server, options) {
        requireDescriptor();
        return streams.connect(server, options);
      },
    },
  });
}

/** Each forwarded query opens a socket, so a silent recursor could use up the descriptors. */
function requireDescriptor(): void {
  if (!hasDescriptorFor('peer')) throw new Error('too many open files');
}
