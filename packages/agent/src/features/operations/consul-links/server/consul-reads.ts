import type { ReadEndpoint } from '../../../../request/endpoint.js';
import { fromByteString, toByteString } from '../../../../store/byte-string.js';
import {
  catalogListNodes,
  catalogListServices,
  catalogNodeServices,
  catalogServiceNodes,
} from '../../../data/catalog/endpoints.js';
import type { NodePart, ServiceRequest } from '../../../data/catalog/messages.js';
import { isMirrorNode } from '../../../data/catalog/mirror-nodes.js';
import type { HealthCheck } from '../../../data/catalog/model.js';
import type { ServiceHealth } from '../../../data/catalog/service-health.js';
import {
  healthChecksInState,
  healthNodeChecks,
  healthServiceChecks,
  healthServiceNodes,
} from '../../../data/health/endpoints.js';
import { kvGet, kvKeys, kvList } from '../../../data/kv/endpoints.js';
import { queryInstances } from '../../../data/queries/endpoints.js';
import { fitsQuery } from '../../../data/queries/instances.js';
import { jsonOf, packedOf } from '../../snapshots/consul/consul-records.js';
import type { Packed } from '../../snapshots/consul/msgpack.js';
import { metaOf, type Parameters } from './consul-api.js';
import { checkOf, healthOf, nodeOf, nodeServiceOf, pairOf } from './consul-rows.js';
import { listServices } from './service-list.js';

/** Consul's API, for one read of one caller. Only the first request waits for a change. */
export interface ConsulReader {
  readonly datacenter: string;
  /** @returns the JSON at a path below `/v1/`; null for a key that does not exist. */
  get(path: string, parameters?: Parameters): Promise<unknown>;
  /** Converts the items of a list in several turns of the event loop. Undefined leaves one out. */
  each<Row>(list: unknown, convert: (record: Packed) => Row | undefined): Promise<readonly Row[]>;
}

type ConsulRead = (request: never, consul: ConsulReader) => Promise<unknown>;

function readOf<Request, Response>(
  { name }: Pick<ReadEndpoint<Request, Response, unknown>, 'name' | 'request' | 'response'>,
  read: (request: Request, consul: ConsulReader) => Promise<Response>,
): readonly [string, ConsulRead] {
  return [name, read];
}

const named = encodeURIComponent;

/** Percent-encodes a byte string, byte by byte. */
function encodeBytes(bytes: string): string {
  return bytes.replace(
    /[^\w./~-]/g,
    (byte) => `%${byte.charCodeAt(0).toString(16).padStart(2, '0')}`,
  );
}

async function instances(
  request: Omit<ServiceRequest, 'near'>,
  consul: ConsulReader,
): Promise<readonly ServiceHealth[]> {
  const list = await consul.get(`health/service/${named(request.service)}`, [
    ...metaOf(request),
    ...request.tags.map((tag) => ['tag', tag] as const),
    ...(request.passingOnly ? [['passing', ''] as const] : []),
  ]);
  return await consul.each(list, (record) => {
    const health = healthOf(record, consul.datacenter);
    return health && isMirrorNode(health.node.node) ? undefined : health;
  });
}

async function checks(
  consul: ConsulReader,
  path: string,
  parameters?: Parameters,
): Promise<readonly HealthCheck[]> {
  const all = await consul.each(await consul.get(path, parameters), checkOf);
  return all.filter(({ node }) => !isMirrorNode(node));
}

async function partsOfNode(name: string, consul: ConsulReader): Promise<readonly NodePart[]> {
  const answer = (await consul.get(`catalog/node/${named(name)}`)) as {
    Node?: unknown;
    Services?: object;
  } | null;
  const node = nodeOf(packedOf(answer?.Node), consul.datacenter);
  if (node.node === '' || isMirrorNode(node.node)) return [];
  const parts = await consul.each(Object.values(answer?.Services ?? {}), (record) => {
    const service = nodeServiceOf(record, node.node);
    return service && { type: 'service' as const, service };
  });
  return [{ type: 'node', node }, ...parts];
}

/** The reads that a datacenter of Consul answers, by the names of their endpoints. */
export const consulReads: ReadonlyMap<string, ConsulRead> = new Map([
  readOf(healthServiceNodes, instances),
  readOf(catalogServiceNodes, async (request, consul) => {
    const found = await instances({ ...request, passingOnly: false }, consul);
    return found.map(({ node, service }) => ({ node, service }));
  }),
  readOf(queryInstances, async ({ service: query }, consul) => {
    const found = await instances({ ...query, tags: [], passingOnly: false }, consul);
    // The mesh does not cross a link, so no instance there can be reached through it.
    return query.isOfMesh ? [] : found.filter((one) => fitsQuery(one, query));
  }),
  readOf(catalogListServices, ({ nodeMeta }, consul) =>
    listServices(nodeMeta, {
      get: (path, parameters) => consul.get(path, parameters),
      instancesOf: (service) =>
        instances({ service, nodeMeta, tags: [], passingOnly: false }, consul),
    }),
  ),
  readOf(catalogListNodes, async (request, consul) => {
    const list = await consul.get('catalog/nodes', metaOf(request));
    const nodes = await consul.each(list, (record) => nodeOf(record, consul.datacenter));
    return nodes.filter(({ node }) => !isMirrorNode(node));
  }),
  readOf(catalogNodeServices, ({ name }, consul) => partsOfNode(name, consul)),
  readOf(healthNodeChecks, ({ name }, consul) => checks(consul, `health/node/${named(name)}`)),
  readOf(healthServiceChecks, (request, consul) =>
    checks(consul, `health/checks/${named(request.name)}`, metaOf(request)),
  ),
  readOf(healthChecksInState, (request, consul) =>
    checks(consul, `health/state/${named(request.name)}`, metaOf(request)),
  ),
  readOf(kvGet, async ({ key }, consul) => {
    const [pair] = await consul.each(await consul.get(`kv/${encodeBytes(key)}`), pairOf);
    return pair;
  }),
  readOf(kvList, async ({ prefix }, consul) =>
    consul.each(await consul.get(`kv/${encodeBytes(prefix)}`, [['recurse', '']]), pairOf),
  ),
  readOf(kvKeys, async ({ prefix, separator }, consul) => {
    const parameters = [
      ['keys', ''],
      ['separator', fromByteString(separator)],
    ] as const;
    const list = await consul.get(`kv/${encodeBytes(prefix)}`, parameters);
    return await consul.each(list, (key) => toByteString(String(jsonOf(key))));
  }),
]);
