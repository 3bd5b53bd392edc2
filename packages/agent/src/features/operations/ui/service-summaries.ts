import type * as api from '@konsul/client/api';
import { foldCase } from '../../../store/byte-string.js';
import type { CheckStatus, HealthCheck } from '../../data/catalog/model.js';
import type { NodeDump } from '../../data/catalog/nodes.js';
import { type ServiceHealth, worstOf } from '../../data/catalog/service-health.js';
import { proxySettings } from '../../data/catalog/service-view.js';

type Counts = Record<CheckStatus, number>;

interface Summary {
  kind: string;
  isConnectNative: boolean;
  /** Whether all proxies of the service are transparent; undefined: it has none. */
  areProxiesTransparent: boolean | undefined;
  readonly tags: Set<string>;
  readonly nodes: Set<string>;
  readonly externalSources: Set<string>;
  /** A set, since instances on one node share the node's checks. */
  readonly checks: Set<HealthCheck>;
  readonly checkCounts: Counts;
  readonly instanceCounts: Counts;
}

/** The instances on the nodes, each with its own checks and those of its node. */
export function* instancesOn(nodes: readonly NodeDump[]): Generator<ServiceHealth> {
  for (const { node, services, checks } of nodes) {
    const byInstance = new Map<string, HealthCheck[]>();
    for (const check of checks) {
      const key = foldCase(check.serviceId);
      const group = byInstance.get(key);
      if (group === undefined) byInstance.set(key, [check]);
      else group.push(check);
    }
    for (const service of services) {
      const own = byInstance.get(foldCase(service.id)) ?? [];
      yield { node, service, checks: [...(byInstance.get('') ?? []), ...own] };
    }
  }
}

/** Sums up instances by service, in the way of the list that Consul has for its web interface. */
export class ServiceSummaries {
  readonly #byName = new Map<string, Summary>();

  /** The checks of a proxy also count for the service that it serves. */
  add({ node, service, checks }: ServiceHealth): void {
    const summary = this.#summaryOf(service.service);
    summary.kind = service.kind;
    summary.isConnectNative ||= service.isConnectNative === true;
    summary.nodes.add(node.node);
    summary.instanceCounts[worstOf(checks)] += 1;
    for (const tag of service.tags) summary.tags.add(tag);
    const source = service.meta['external-source'];
    if (source) summary.externalSources.add(source);
    countChecks(summary, checks);
    if (service.kind !== 'connect-proxy' || service.proxy === undefined) return;
    const served = this.#summaryOf(service.proxy.destinationServiceName);
    const isTransparent = proxySettings(service.proxy).Mode === 'transparent';
    served.areProxiesTransparent = (served.areProxiesTransparent ?? true) && isTransparent;
    countChecks(served, checks);
  }

  /** The fields that count the added instances of a service. */
  instanceCountsOf(name: string): Pick<api.UiService, CountField> {
    const { passing, warning, critical } = this.#summaryOf(name).instanceCounts;
    return {
      InstanceCount: passing + warning + critical,
      InstancesPassing: passing,
      InstancesWarning: warning,
      InstancesCritical: critical,
    };
  }

  viewOf(name: string, datacenter: string): api.UiServiceSummary {
    const summary = this.#summaryOf(name);
    return {
      ...(summary.kind === ''
        ? {}
        : ({ Kind: summary.kind } satisfies Partial<api.UiServiceSummary>)),
      Datacenter: datacenter,
      Tags: [...summary.tags].sort(),
      Nodes: [...summary.nodes].sort(),
      ExternalSources: [...summary.externalSources],
      ChecksPassing: summary.checkCounts.passing,
      ChecksWarning: summary.checkCounts.warning,
      ChecksCritical: summary.checkCounts.critical,
      GatewayConfig: {},
      TransparentProxy: summary.areProxiesTransparent ?? false,
      ConnectNative: summary.isConnectNative,
      ConnectedWithProxy: summary.areProxiesTransparent !== undefined,
      ConnectedWithGateway: false,
    };
  }

  #summaryOf(name: string): Summary {
    const key = foldCase(name);
    const summary = this.#byName.get(key) ?? emptySummary();
    this.#byName.set(key, summary);
    return summary;
  }
}

type CountField = 'InstanceCount' | 'InstancesPassing' | 'InstancesWarning' | 'InstancesCritical';

function countChecks(summary: Summary, checks: readonly HealthCheck[]): void {
  for (const check of checks) {
    if (!summary.checks.has(check)) summary.checkCounts[check.status] += 1;
    summary.checks.add(check);
  }
}

function emptySummary(): Summary {
  return {
    kind: '',
    isConnectNative: false,
    areProxiesTransparent: undefined,
    tags: new Set(),
    nodes: new Set(),
    externalSources: new Set(),
    checks: new Set(),
    checkCounts: { passing: 0, warning: 0, critical: 0 },
    instanceCounts: { passing: 0, warning: 0, critical: 0 },
  };
}
