import { type Endpoint, formatEndpoint } from '@konsul/runtime/internal';
import type { AgentConfig } from '../config/agent-config.js';
import { withoutSecrets } from '../config/join-query.js';
import { CONSUL_VERSION } from '../version.js';

/** The current settings under the names that Consul's clients know, without secrets. */
export function debugConfigOf(config: AgentConfig): Readonly<Record<string, unknown>> {
  return {
    ...addressesOf(config),
    ...portsOf(config),
    ACLDefaultPolicy: config.acl.defaultPolicy,
    ACLsEnabled: config.acl.isEnabled === true,
    AutoEncryptAllowTLS: config.autoEncrypt.isIssuing,
    AutoEncryptDNSSAN: config.autoEncrypt.dnsNames,
    AutoEncryptIPSAN: config.autoEncrypt.ips,
    AutoEncryptTLS: config.autoEncrypt.isFetching,
    Bootstrap: config.isBootstrap,
    BootstrapExpect: config.bootstrapExpect,
    ConnectEnabled: config.connect.isEnabled,
    DataDir: config.dataDirectory ?? '',
    Datacenter: config.datacenter,
    DevMode: config.isDev,
    DisableCoordinates: config.disableCoordinates,
    DNSAltDomain: config.altDomain ?? '',
    DNSDomain: config.domain,
    DNSRecursors: config.recursors,
    EnableLocalScriptChecks: config.enableLocalScriptChecks,
    EnableRemoteScriptChecks: config.enableScriptChecks,
    EncryptKey: config.encryptKey === undefined ? '' : 'hidden',
    KVMaxValueSize: config.limits.kvMaxValueBytes,
    LeaveOnTerm: config.leaveOnTerminate,
    Logging: { LogLevel: config.logLevel.toUpperCase(), LogJSON: config.logJson },
    LogLevel: config.logLevel,
    NodeMeta: config.nodeMeta,
    NodeName: config.nodeName,
    PrimaryDatacenter: config.primaryDatacenter,
    ReadReplica: config.isReadReplica,
    RetryJoinLAN: config.retryJoin.map(withoutSecrets),
    RetryJoinWAN: config.retryJoinWan.map(withoutSecrets),
    SegmentName: config.segment,
    ServerMode: config.isServer,
    SkipLeaveOnInt: config.skipLeaveOnInterrupt,
    Telemetry: {
      DisableHostname: config.telemetry.disableHostname,
      DogstatsdAddr: config.telemetry.dogstatsdAddress ?? '',
      DogstatsdTags: config.telemetry.dogstatsdTags,
      MetricsPrefix: config.telemetry.metricsPrefix,
      StatsdAddr: config.telemetry.statsdAddress ?? '',
      StatsiteAddr: config.telemetry.statsiteAddress ?? '',
    },
    TranslateWANAddrs: config.translateWanAddresses,
    UIConfig: { Enabled: config.ui.isEnabled, ContentPath: config.ui.contentPath },
    Version: CONSUL_VERSION,
    // The warnings about the configuration, such as those about settings without an effect, as in
    // the log and in `validate`. Consul has no such key.
    Warnings: config.warnings,
  };
}

/**
 * The addresses on which the agent listens, and those at which others reach it. API clients remove
 * the prefix `tcp://` and use the rest as an address to join.
 */
function addressesOf(config: AgentConfig): Readonly<Record<string, unknown>> {
  const { advertiseAddress, advertiseAddressWan, bindAddress, listeners, ports } = config;
  const wanPort = config.advertisePortWan || ports.serfWan;
  const tcp = (host: string, port: number): string =>
    port < 0 ? '' : `tcp://${formatEndpoint({ host, port })}`;
  const all = (endpoints: readonly Endpoint[]): string[] =>
    endpoints.map(({ host, port }) => tcp(host, port));
  return {
    AdvertiseAddrLAN: advertiseAddress,
    AdvertiseAddrWAN: advertiseAddressWan,
    BindAddr: bindAddress,
    ClientAddrs: [...new Set([...listeners.http, ...listeners.https].map(({ host }) => host))],
    DNSAddrs: all(listeners.dns).flatMap((address) => [address, address.replace('tcp', 'udp')]),
    ...(listeners.grpc && { GRPCAddrs: all(listeners.grpc) }),
    ...(listeners.grpcTls && { GRPCTLSAddrs: all(listeners.grpcTls) }),
    HTTPAddrs: [...all(listeners.http), ...listeners.httpSockets.map((path) => `unix://${path}`)],
    HTTPSAddrs: all(listeners.https),
    RPCAdvertiseAddr: tcp(advertiseAddress, ports.server),
    RPCBindAddr: tcp(bindAddress, ports.server),
    SerfAdvertiseAddrLAN: tcp(advertiseAddress, ports.serfLan),
    SerfAdvertiseAddrWAN: tcp(advertiseAddressWan, wanPort),
    SerfBindAddrLAN: tcp(config.serfLanBindAddress, ports.serfLan),
    SerfBindAddrWAN: tcp(config.serfWanBindAddress, ports.serfWan),
  };
}

/** The ports of the agent. Those of gRPC are -1 unless xDS listens there. */
function portsOf({ ports, listeners }: AgentConfig): Readonly<Record<string, number>> {
  return {
    DNSPort: ports.dns,
    GRPCPort: listeners.grpc?.[0]?.port ?? -1,
    GRPCTLSPort: listeners.grpcTls?.[0]?.port ?? -1,
    HTTPPort: ports.http,
    HTTPSPort: ports.https,
    SerfPortLAN: ports.serfLan,
    SerfPortWAN: ports.serfWan,
    ServerPort: ports.server,
  };
}
