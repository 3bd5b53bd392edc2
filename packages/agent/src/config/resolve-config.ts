import ipaddr from 'ipaddr.js';
import type { ConnectSettings } from './access-settings.js';
import type { NameLookups } from './advertised-names.js';
import type { AgentConfig } from './agent-config.js';
import { backupServices } from './backup-service.js';
import type { ConfigHost } from './config-host.js';
import { crossCheck } from './cross-checks.js';
import { defaultSettings } from './defaults.js';
import { dottedNameProblem } from './dns-name.js';
import type { Findings } from './findings.js';
import { type ResolvedAddresses, resolveAddresses } from './resolve-addresses.js';
import { resolveTls } from './resolve-tls.js';
import { checkPlace } from './security-file.js';
import type { SecurityFile } from './security-file-fields.js';
import { checkSuppliedCertificates } from './server-certificate.js';
import type { PerformanceSettings } from './server-settings.js';
import type { AgentSettings } from './settings.js';
import { resolveGateways } from './wan-gateway.js';

/** The objects that resolving a configuration needs. */
export interface ResolveOptions {
  readonly host: ConfigHost;
  readonly names: NameLookups;
  readonly findings: Findings;
  /** The content of `security_file`. */
  readonly security?: SecurityFile | undefined;
}

/**
 * Resolves settings into a configuration. Errors are added to the findings. Use the result only if
 * there are none.
 */
export function resolveConfig(settings: AgentSettings, options: ResolveOptions): AgentConfig {
  const { host, names, findings, security } = options;
  crossCheck(settings, findings);
  checkDataDirectory(settings, findings);
  checkPlace(settings, security, findings);
  const nodeName = settings.nodeName ?? host.hostname();
  const dnsProblem = dottedNameProblem(nodeName);
  if (dnsProblem !== undefined) {
    const text = `"${nodeName}" cannot be found by DNS: ${dnsProblem}`;
    findings.warning('nodeName', 'node_name', text);
  }
  const datacenter = settings.datacenter.toLowerCase();
  const addresses = resolveAddresses({ settings, host, names, findings });
  checkGossipNetworks(settings, addresses, findings);
  const tls = resolveTls(settings, findings);
  for (const { host: address } of settings.securityFile ? [] : (addresses.listeners.grpc ?? [])) {
    if (ipaddr.process(address).range() === 'loopback') continue;
    const text = `sends the private keys of sidecars without TLS at ${address}; use ports.grpc_tls, or set addresses.grpc to 127.0.0.1`;
    findings.warning('ports', 'ports.grpc', text);
  }
  const isLoneServer = settings.isBootstrap || settings.bootstrapExpect === 1;
  const config: AgentConfig = {
    ...settings,
    ...addresses,
    taggedAddresses: withGivenAddresses(addresses, settings, findings),
    tls,
    wanGateways: resolveGateways(settings, tls, findings),
    security,
    datacenter,
    primaryDatacenter: (settings.primaryDatacenter ?? datacenter).toLowerCase(),
    nodeName,
    nodeId: settings.nodeId?.toLowerCase(),
    connect: withNeededAuthority(settings),
    domain: withDot(settings.domain),
    altDomain: settings.altDomain === undefined ? undefined : withDot(settings.altDomain),
    isBootstrap: isLoneServer,
    bootstrapExpect: isLoneServer ? 0 : settings.bootstrapExpect,
    services: [...settings.services, ...backupServices(settings)],
    performance: withDefaultMultiplier(settings.performance),
    leaveOnTerminate: settings.leaveOnTerminate ?? !settings.isServer,
    skipLeaveOnInterrupt: settings.skipLeaveOnInterrupt ?? settings.isServer,
    settings,
    warnings: findings.warnings,
  };
  checkSuppliedCertificates(config, host, findings);
  return config;
}

/** Adds `tagged_addresses` to the advertised ones, which take precedence, as in Consul. */
function withGivenAddresses(
  { taggedAddresses: advertised }: ResolvedAddresses,
  { taggedAddresses: given }: AgentSettings,
  findings: Findings,
): Readonly<Record<string, string>> {
  const all = { ...given, ...advertised };
  for (const [tag, address] of Object.entries(given)) {
    if (all[tag] === address) continue;
    const text = `has no effect here, because the advertised address ${all[tag]} takes precedence`;
    findings.warning('taggedAddresses', `tagged_addresses.${tag}`, text);
  }
  return all;
}

/**
 * Turns `connect` on when the server issues certificates to agents, because the same authority issues
 * both kinds.
 */
function withNeededAuthority({ connect, autoEncrypt }: AgentSettings): ConnectSettings {
  return autoEncrypt.isIssuing ? { ...connect, isEnabled: true } : connect;
}

/** Replaces a Raft multiplier of 0 with the default, which is what 0 means in Consul's files. */
function withDefaultMultiplier(performance: PerformanceSettings): PerformanceSettings {
  const { raftMultiplier } = defaultSettings.performance;
  return performance.raftMultiplier === 0 ? { ...performance, raftMultiplier } : performance;
}

function withDot(domain: string): string {
  const lower = domain.toLowerCase();
  return lower.endsWith('.') ? lower : `${lower}.`;
}

function checkDataDirectory({ dataDirectory, isDev }: AgentSettings, findings: Findings): void {
  const isMissing = dataDirectory === undefined || dataDirectory === '';
  if (isMissing && !isDev)
    findings.problem('dataDirectory', 'data_dir', 'must be given (or use -dev)');
}

type Addresses = Pick<ResolvedAddresses, 'advertiseAddress' | 'advertiseAddressWan'>;

/**
 * Checks that the addresses which this agent advertises are in `serf_lan_allowed_cidrs` and
 * `serf_wan_allowed_cidrs`, if those are set. A gossip pool refuses members outside these networks.
 */
export function checkGossipNetworks(
  settings: AgentSettings,
  { advertiseAddress, advertiseAddressWan }: Addresses,
  findings: Findings,
): void {
  const hasWan = settings.isServer && settings.ports.serfWan >= 0;
  const pools = [
    ['serfLanAllowedCidrs', 'serf_lan_allowed_cidrs', advertiseAddress],
    ...(hasWan
      ? [['serfWanAllowedCidrs', 'serf_wan_allowed_cidrs', advertiseAddressWan] as const]
      : []),
  ] as const;
  for (const [blamed, key, address] of pools) {
    const networks = settings[blamed].filter((network) => ipaddr.isValidCIDR(network));
    if (networks.length === 0 || networks.some((network) => holds(network, address))) continue;
    const text = `must hold the address that this agent tells others, ${address}, got ${JSON.stringify(networks)}`;
    findings.problem(blamed, key, text);
  }
}

function holds(network: string, address: string): boolean {
  const [base, prefixBits] = ipaddr.parseCIDR(network);
  const own = ipaddr.process(address);
  return own.kind() === base.kind() && own.match(base, prefixBits);
}
