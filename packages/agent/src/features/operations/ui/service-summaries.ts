import type * as api from '@konsul/client/api';
import { foldCase } from '../../../store/byte-string.js';
import type {
  CatalogNode,
  CheckStatus,
  HealthCheck,
  NodeService,
} from '../../data/catalog/model.js';
import type { NodeDump } from '../../data/catalog/nodes.js';
import { type ServiceHealth, worstOf } from '../../data/catalog/service-health.js';
import { proxySettings } from '../../data/catalog/service-view.js';

type Counts = Record<CheckStatus, number>;

/** The instances of a service, summed up. The counts are those of checks. */
export interface SummedService extends Readonly<Counts> {
  /** The name in lower case. */
  readonly key: string;
  readonly kind: string;
  readonly isConnectNative: boolean;
  readonly hasProxies: boolean;
  readonly areProxiesTransparent: boolean;
  readonly tags: readonly string[];
  readonly nodes: readonly string[];
  readonly externalSources: readonly string[];
}

interface Summary {
  kind: string;
  isConnectNative: boolean;
  /** Whether all proxies of the service are transparent; undefined: it has none. */
  areProxiesTransparent: boolean | undefined;
  readonly tags: Set<string>;
  readonly nodes: string[];
  readonly externalSources: Set<string>;
  /** The last node whose own checks were counted. All its instances share them. */
  countedNode: CatalogNode | undefined;
  readonly checkCounts: Counts;
  readonly instanceCounts: Counts;
}

export interface WholeNode extends NodeDump {
  readonly services: NodeService[];
  readonly checks: HealthCheck[];
}

/** A node with very many records arrives as several dumps in a row, which this joins. */
export function addDumps(nodes: WholeNode[], dumps: readonly NodeDump[]): void {
  for (const { node, services, checks } of dumps) {
    const last = nodes.at(-1);
    if (last?.node.node === node.node) {
      last.services.push(...services);
      last.checks.push(...checks);
    } else {
      nodes.push({ node, services: [...services], checks: [...checks] });
    }
  }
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
    const ofNode = byInstance.get('') ?? [];
    for (const service of services) {
      const own = byInstance.get(foldCase(service.id)) ?? [];
      yield { node, service, checks: [...ofNode, ...own] };
    }
  }
}

/** Sums up instances by service, in the way of the list that Consul has for its web interface. */
export class ServiceSummaries {
  readonly #byName = new Map<string, Summary>();

  /** Takes instances node by node. The checks of a proxy also count for the service that it serves. */
  add({ node, service, checks }: ServiceHealth): void {
    const summary = this.#summaryOf(service.service);
    summary.kind = service.kind;
    summary.isConnectNative ||= service.isConnectNative === true;
    if (summary.nodes.at(-1) !== node.node) summary.nodes.push(node.node);
    summary.instanceCounts[worstOf(checks)] += 1;
    for (const tag of service.tags) summary.tags.add(tag);
    const source = service.meta['external-source'];
    if (source) summary.externalSources.add(source);
    countChecks(summary, node, checks);
    if (service.kind !== 'connect-proxy' || service.proxy === undefined) return;
    const served = this.#summaryOf(service.proxy.destinationServiceName);
    const isTransparent = proxySettings(service.proxy).Mode === 'transparent';
    served.areProxiesTransparent = (served.areProxiesTransparent ?? true) && isTransparent;
    if (served !== summary) countChecks(served, node, checks);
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

  *services(): Generator<SummedService> {
    for (const [key, summary] of this.#byName) {
      yield {
        key,
        kind: summary.kind,
        isConnectNative: summary.isConnectNative,
        hasProxies: summary.areProxiesTransparent !== undefined,
        areProxiesTransparent: summary.areProxiesTransparent ?? false,
        tags: [...summary.tags].sort(),
        nodes: [...summary.nodes].sort(),
        externalSources: [...summary.externalSources],
        ...summary.checkCounts,
      };
    }
  }

  #summaryOf(name: string): Summary {
    const key = foldCase(name);
    const known = this.#byName.get(key);
    if (known !== undefined) return known;
    const summary = emptySummary();
    this.#byName.set(key, summary);
    return summary;
  }
}

/** @param summed is undefined if the caller sees no instance of the service. */
export function summaryView(
  summed: SummedService | undefined,
  datacenter: string,
): api.UiServiceSummary {
  return {
    ...(summed?.kind ? ({ Kind: summed.kind } satisfies Partial<api.UiServiceSummary>) : {}),
    Datacenter: datacenter,
    Tags: summed?.tags ?? [],
    Nodes: summed?.nodes ?? [],
    ExternalSources: summed?.externalSources ?? [],
    ChecksPassing: summed?.passing ?? 0,
    ChecksWarning: summed?.warning ?? 0,
    ChecksCritical: summed?.critical ?? 0,
    GatewayConfig: {},
    TransparentProxy: summed?.areProxiesTransparent ?? false,
    ConnectNative: summed?.isConnectNative ?? false,
    ConnectedWithProxy: summed?.hasProxies ?? false,
    ConnectedWithGateway: false,
  };
}

type CountField = 'InstanceCount' | 'InstancesPassing' | 'InstancesWarning' | 'InstancesCritical';

function countChecks(summary: Summary, node: CatalogNode, checks: readonly HealthCheck[]): void {
  for (const { serviceId, status } of checks) {
    if (serviceId !== '' || summary.countedNode !== node) summary.checkCounts[status] += 1;
  }
  summary.countedNode = node;
}

function emptySummary(): Summary {
  return {
    kind: '',
    isConnectNative: false,
    areProxiesTransparent: undefined,
    tags: new Set(),
    nodes: [],
    externalSources: new Set(),
    countedNode: undefined,
    checkCounts: { passing: 0, warning: 0, critical: 0 },
    instanceCounts: { passing: 0, warning: 0, critical: 0 },
  };
}
