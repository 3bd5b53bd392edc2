import type * as api from '@konsul/client/api';
import type { AclPermissions } from '../../../request/access-rule.js';
import type { ServerEndpoint } from '../../../request/endpoint.js';
import { foldCase } from '../../../store/byte-string.js';
import { count, flag, many, messageCodec, nested, text } from '../../../store/message.js';
import type { State } from '../../../store/state.js';
import type { ServiceHealth } from '../../data/catalog/service-health.js';
import { isMaintenance } from '../explain/check-causes.js';
import { explainService } from '../explain/explain-service.js';
import { verdictCodec } from '../explain/messages.js';
import { NO_INSTANCES, serviceVerdict } from '../explain/service-verdict.js';
import { finalVerdict, plainVerdict, type Verdict } from '../explain/verdict.js';

/** The longest list of an answer, which so stays small for any number of instances. */
const LIST_LENGTH_MAX = 100;

/** Asks for the details of a service. */
export interface DetailRequest {
  readonly name: string;
  /** The node whose instances are listed first; may be empty. */
  readonly node: string;
}

/** A tag, whose `key` is empty, or a value of a metadata key. */
interface Label {
  readonly key: string;
  readonly value: string;
  readonly instanceCount: number;
}

interface Upstream {
  readonly name: string;
  readonly isQuery: boolean;
  readonly datacenter: string;
  readonly address: string;
}

interface Maintenance {
  readonly node: string;
  readonly id: string;
  readonly isEnabled: boolean;
  readonly reason: string;
}

/** A summary of those instances and proxies of a service that the caller may read. */
export interface ServiceDetail {
  readonly verdict: Verdict;
  readonly instanceCount: number;
  readonly labels: readonly Label[];
  readonly upstreams: readonly Upstream[];
  readonly maintenance: readonly Maintenance[];
  /** Whether the caller's rights hide the service, or some of its instances or proxies. */
  readonly isTrimmed: boolean;
}

/**
 * The details of a service, from the state of any server. The rule removes nothing, because the handler
 * applies the caller's rights to each instance before it sums them up.
 */
export const uiService: ServerEndpoint<DetailRequest, ServiceDetail> = {
  name: 'Ui.Service',
  kind: 'server',
  rule: { authorise: () => undefined, show: (value) => ({ value, isTrimmed: value.isTrimmed }) },
  request: messageCodec<DetailRequest>({ name: text(1), node: text(2) }),
  response: messageCodec<ServiceDetail>({
    verdict: nested(1, verdictCodec),
    instanceCount: count(2),
    isTrimmed: flag(6),
    labels: many(3, messageCodec<Label>({ key: text(1), value: text(2), instanceCount: count(3) })),
    upstreams: many(
      4,
      messageCodec<Upstream>({
        name: text(1),
        isQuery: flag(2),
        datacenter: text(3),
        address: text(4),
      }),
    ),
    maintenance: many(
      5,
      messageCodec<Maintenance>({
        node: text(1),
        id: text(2),
        isEnabled: flag(3),
        reason: text(4),
      }),
    ),
  }),
  isLeaderOnly: false,
  isRepeatable: true,
};

/** Sums up a service. One that the caller may not read looks like one that does not exist. */
export function serviceDetail(
  state: State,
  { name, node }: DetailRequest,
  may: AclPermissions,
): ServiceDetail {
  const found = explainService(state, name, may);
  const { instances = [], inMesh = [], causes = [] } = found ?? {};
  const mayRead = may({ resource: 'service', name, access: 'read' });
  const missing = mayRead
    ? serviceVerdict(NO_INSTANCES, NO_INSTANCES)
    : plainVerdict(name, 'service', { isWorking: false, causes: [{ cause: 'name-hidden' }] });
  return {
    verdict: found === undefined ? missing : finalVerdict(name, found.verdict, found),
    instanceCount: instances.length,
    labels: labelsOf(instances),
    upstreams: upstreamsOf([...instances, ...inMesh]),
    maintenance: maintenanceOf(instances, node),
    isTrimmed: !mayRead || causes.some(({ cause }) => cause === 'instances-hidden'),
  };
}

/** The tags and metadata that most instances have, sorted by key and value. */
function labelsOf(instances: readonly ServiceHealth[]): readonly Label[] {
  const byKey = new Map<string, Map<string, number>>();
  const note = (key: string, value: string): void => {
    const counts = byKey.get(key) ?? new Map<string, number>();
    byKey.set(key, counts.set(value, (counts.get(value) ?? 0) + 1));
  };
  for (const { service } of instances) {
    for (const tag of new Set(service.tags)) note('', tag);
    for (const [key, value] of Object.entries(service.meta)) note(key, value);
  }
  return [...byKey]
    .flatMap(([key, counts]) =>
      Array.from(counts, ([value, instanceCount]) => ({ key, value, instanceCount })),
    )
    .sort((left, right) => right.instanceCount - left.instanceCount)
    .slice(0, LIST_LENGTH_MAX)
    .sort(
      (left, right) => left.key.localeCompare(right.key) || left.value.localeCompare(right.value),
    );
}

function upstreamsOf(instances: readonly ServiceHealth[]): readonly Upstream[] {
  const found = new Map<string, Upstream>();
  for (const settings of new Set(instances.map(({ service }) => service.proxy?.settings))) {
    if (found.size >= LIST_LENGTH_MAX) break;
    const { Upstreams }: { Upstreams?: readonly api.Upstream[] } = JSON.parse(settings || '{}');
    for (const upstream of (Upstreams ?? []).map(upstreamOf))
      found.set(JSON.stringify(upstream), upstream);
  }
  return [...found.values()].slice(0, LIST_LENGTH_MAX);
}

function upstreamOf(upstream: api.Upstream): Upstream {
  const { LocalBindAddress, LocalBindPort, LocalBindSocketPath = '' } = upstream;
  return {
    name: upstream.DestinationName ?? '',
    isQuery: upstream.DestinationType === 'prepared_query',
    datacenter: upstream.Datacenter ?? '',
    address: LocalBindPort
      ? `${LocalBindAddress || '127.0.0.1'}:${LocalBindPort}`
      : LocalBindSocketPath,
  };
}

function maintenanceOf(instances: readonly ServiceHealth[], own: string): readonly Maintenance[] {
  const rankOf = ({ node, isEnabled }: Maintenance): number =>
    foldCase(node) === foldCase(own) ? 0 : isEnabled ? 1 : 2;
  return instances
    .map(({ node: { node }, service: { id }, checks }) => {
      const check = checks.find((one) => one.serviceId !== '' && isMaintenance(one.checkId));
      return { node, id, isEnabled: check !== undefined, reason: check?.notes ?? '' };
    })
    .sort((left, right) => rankOf(left) - rankOf(right))
    .slice(0, LIST_LENGTH_MAX);
}
