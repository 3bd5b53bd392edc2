import { demandAll } from '../../../kit/access-rules.js';
import { type NoRequest, noRequestCodec } from '../../../kit/plain-codecs.js';
import type { ReadEndpoint } from '../../../request/endpoint.js';
import { tableKey } from '../../../store/byte-string.js';
import type { Codec } from '../../../store/codec.js';
import { count, many, messageCodec, text } from '../../../store/message.js';
import { type State, tablesIndex, treeOf } from '../../../store/state.js';
import { CONNECT_NATIVE, CONNECT_PROXY } from '../catalog/mesh.js';
import { SERVER_SERVICE } from '../catalog/reserved-names.js';
import { nodeTable, serviceIndexTable, serviceTable } from '../catalog/table.js';

/** The number of instances of one kind of proxy or gateway. */
export interface KindCount {
  readonly kind: string;
  readonly instanceCount: number;
}

/** The number of objects in the catalogue of a datacenter. */
export interface CatalogUsage {
  readonly nodeCount: number;
  readonly serviceCount: number;
  readonly instanceCount: number;
  /** Instances of ordinary services, without servers, proxies and gateways. */
  readonly ordinaryInstanceCount: number;
  /** Instances that take part in the service mesh, by kind. */
  readonly kinds: readonly KindCount[];
}

/** Codec of {@link CatalogUsage}. */
export const catalogUsageCodec: Codec<CatalogUsage> = messageCodec({
  nodeCount: count(1),
  serviceCount: count(2),
  instanceCount: count(3),
  ordinaryInstanceCount: count(4),
  kinds: many(5, messageCodec<KindCount>({ kind: text(1), instanceCount: count(2) })),
});

/** The kinds of proxies and gateways that are counted, in the order of the answer. */
const KINDS = [
  CONNECT_NATIVE,
  CONNECT_PROXY,
  'ingress-gateway',
  'mesh-gateway',
  'terminating-gateway',
  'api-gateway',
] as const;

/**
 * The number of objects in a datacenter's catalogue. Counting takes the same time, however many
 * there are.
 */
export const operatorUsage: ReadEndpoint<NoRequest, CatalogUsage> = {
  name: 'Operator.Usage',
  kind: 'read',
  rule: demandAll(() => [{ resource: 'operator', name: '', access: 'read' }]),
  request: noRequestCodec,
  response: catalogUsageCodec,
  read(state, _request, watch) {
    watch.addPrefix(nodeTable.name, '');
    watch.addPrefix(serviceTable.name, '');
    return { index: tablesIndex(state, nodeTable, serviceTable), value: catalogUsageOf(state) };
  },
};

/** Counts the objects in the catalogue. */
export function catalogUsageOf(state: State): CatalogUsage {
  const instances = treeOf(state, serviceTable);
  const byKind = treeOf(state, serviceTable, 'kind');
  const countOf = (kind: string): number => byKind.count(tableKey(kind));
  const serverCount = treeOf(state, serviceTable, 'service').count(tableKey(SERVER_SERVICE));
  const proxyCount = byKind.size - countOf(CONNECT_NATIVE);
  return {
    nodeCount: treeOf(state, nodeTable).size,
    serviceCount: treeOf(state, serviceIndexTable).size,
    instanceCount: instances.size,
    ordinaryInstanceCount: instances.size - serverCount - proxyCount,
    kinds: KINDS.map((kind) => ({ kind, instanceCount: countOf(kind) })),
  };
}
