import { Buffer } from 'node:buffer';
import { jsonNamesOf } from '../../../../config/plain-fields.js';
import { serviceFields } from '../../../../config/service-fields.js';
import { probeSettingNames } from '../../../data/catalog/catalog-check-body.js';
import { catalogCheckFields, nodeFields, probeFields } from '../../../data/catalog/model.js';
import { SERF_CHECK_ID, SERVER_SERVICE } from '../../../data/catalog/reserved-names.js';
import { queryServiceFields, queryTemplateFields } from '../../../data/queries/table.js';
import { AccessRecords, type TakenAccess } from './access.js';
import { type ConsulRecord, fieldOf, itemsOf, jsonOf, picked, textOf } from './consul-records.js';
import type { Packed } from './msgpack.js';

/** A KV pair to import. Its flags are given as text, because they use all 64 bits. */
export interface TakenKey {
  readonly key: string;
  readonly flags: string;
  readonly value: Buffer;
}

/** A node with its services and checks, as bodies for `/v1/catalog/register`. */
export interface TakenNode {
  readonly name: string;
  readonly registrations: readonly Readonly<Record<string, unknown>>[];
}

/** A prepared query, as a body for `/v1/query`. */
export interface TakenQuery {
  readonly name: string;
  readonly body: Readonly<Record<string, unknown>>;
}

/** The parts of a Consul snapshot that can be imported. */
export interface Takeover {
  readonly keys: readonly TakenKey[];
  readonly nodes: readonly TakenNode[];
  readonly queries: readonly TakenQuery[];
  readonly access: TakenAccess;
  /** Counts the objects that cannot be imported, keyed by a plural description of their kind. */
  readonly leftOut: ReadonlyMap<string, number>;
}

/**
 * Types of records that the import skips without reporting them. They contain no user data, or only
 * data that every cluster creates automatically.
 */
const SILENT = new Set(['Index', 'Tombstone', 'CoordinateBatchUpdate', 'ChunkingState']);
const NAMES: Readonly<Record<string, string>> = {
  Session: 'sessions',
  ConfigEntry: 'config entries',
  Autopilot: 'settings of autopilot',
};

const NODE_FIELDS = [...jsonNamesOf(nodeFields), 'Node', 'Address', 'TaggedAddresses', 'NodeMeta'];
const SERVICE_FIELDS = [
  'Kind',
  'ID',
  'Service',
  'Tags',
  'Address',
  'TaggedAddresses',
  'Meta',
  'Port',
  'Ports',
  'Weights',
  'Locality',
  ...jsonNamesOf(serviceFields),
];
const PROXY_FIELDS = [
  'DestinationServiceName',
  'DestinationServiceID',
  'LocalServiceAddress',
  'LocalServicePort',
  'LocalServiceSocketPath',
  'Mode',
  'Config',
  'MeshGateway',
  'TransparentProxy',
] as const;
const UPSTREAM_FIELDS = [
  'DestinationType',
  'DestinationPeer',
  'DestinationName',
  'Datacenter',
  'LocalBindAddress',
  'LocalBindPort',
  'LocalBindSocketPath',
  'LocalBindSocketMode',
  'Config',
  'MeshGateway',
] as const;
const CHECK_FIELDS = ['CheckID', 'Name', 'Status', ...jsonNamesOf(catalogCheckFields)];
const PROBE_FIELDS = ['Header', ...jsonNamesOf(probeFields), ...probeSettingNames];
const QUERY_SERVICE_FIELDS = ['Service', ...jsonNamesOf(queryServiceFields)];

/**
 * Selects the records of a Consul snapshot that can be imported.
 *
 * @param nowMs Milliseconds since 1970.
 * @throws RangeError for invalid records.
 */
export function takeoverOf(records: Iterable<ConsulRecord>, nowMs: number): Takeover {
  const keys: TakenKey[] = [];
  const queries: TakenQuery[] = [];
  const nodes = new Map<string, NodeParts>();
  const access = new AccessRecords();
  const leftOut = new Map<string, number>();
  const leave = (what: string): void => void leftOut.set(what, (leftOut.get(what) ?? 0) + 1);
  for (const { type, value } of records) {
    if (SILENT.has(type)) continue;
    if (isForeign(value)) {
      leave('records of peers, namespaces and partitions');
    } else if (type === 'KVS') {
      const key = keyOf(value);
      if (key === undefined) leave('keys that are no text');
      else keys.push(key);
      if (textOf(value, 'Session') !== '') leave('locks');
    } else if (type === 'Register') {
      addTo(nodes, value);
    } else if (type === 'PreparedQuery') {
      if (textOf(value, 'Session') === '') queries.push(queryOf(value));
      else leave('prepared queries of sessions');
      if (textOf(value, 'Token') !== '') leave('tokens of prepared queries');
    } else if (!access.add(type, value)) {
      leave(NAMES[type] ?? `records of ${type}`);
    }
  }
  const taken = Array.from(nodes.values(), nodeOf).filter((node) => node !== undefined);
  return { keys, nodes: taken, queries, access: access.taken(nowMs, leave), leftOut };
}

/**
 * Whether a record belongs to a namespace or partition of Consul Enterprise, or to a peered
 * cluster.
 */
function isForeign(value: Packed): boolean {
  const isOther = (text: string): boolean => text !== '' && text !== 'default';
  const service = fieldOf(value, 'Service');
  return (
    isOther(textOf(value, 'Namespace')) ||
    isOther(textOf(value, 'Partition')) ||
    isOther(textOf(service, 'Namespace')) ||
    textOf(value, 'PeerName') !== ''
  );
}

function keyOf(value: Packed): TakenKey | undefined {
  const key = textOf(value, 'Key');
  const raw = fieldOf(value, 'Key');
  // Consul's keys can be any bytes. Leave out a key that is not valid UTF-8, because the import
  // would change its name.
  if (!(raw instanceof Uint8Array) || !Buffer.from(key).equals(raw)) return undefined;
  const bytes = fieldOf(value, 'Value');
  return {
    key,
    flags: String(fieldOf(value, 'Flags') ?? 0),
    value: Buffer.from(bytes instanceof Uint8Array ? bytes : []),
  };
}

interface NodeParts {
  /** The first record of the node. */
  record: Packed;
  readonly services: Map<string, Packed>;
  readonly checks: Packed[];
}

/**
 * Adds a record to the parts of its node. A snapshot repeats the node with each of its services and
 * checks.
 */
function addTo(nodes: Map<string, NodeParts>, record: Packed): void {
  const name = textOf(record, 'Node');
  const parts: NodeParts = nodes.get(name) ?? { record, services: new Map(), checks: [] };
  nodes.set(name, parts);
  const service = fieldOf(record, 'Service');
  if (service !== null) parts.services.set(textOf(service, 'ID'), service);
  const check = fieldOf(record, 'Check');
  const checks = fieldOf(record, 'Checks');
  if (check !== null) parts.checks.push(check);
  for (const further of itemsOf(checks)) parts.checks.push(further);
}

/**
 * Converts a node for the import. Returns undefined for a node that was only a Consul server, since
 * Konsul's servers replace those.
 */
function nodeOf({ record, services, checks }: NodeParts): TakenNode | undefined {
  const isServer = services.delete(SERVER_SERVICE);
  // Leave out the check `serfHealth`. The servers would remove an imported node that has this
  // check, because it has no running agent.
  const kept = checks.filter((check) => textOf(check, 'CheckID') !== SERF_CHECK_ID);
  if (isServer && services.size === 0 && kept.length === 0) return undefined;
  const node = picked(record, NODE_FIELDS);
  const checksOf = (id: string): readonly object[] =>
    kept.filter((check) => textOf(check, 'ServiceID') === id).map(checkOf);
  return {
    name: textOf(record, 'Node'),
    registrations: [
      { ...node, Checks: checksOf('') },
      ...Array.from(services, ([id, service]) => ({
        ...node,
        SkipNodeUpdate: true,
        Service: serviceOf(service),
        Checks: checksOf(id),
      })),
    ],
  };
}

function serviceOf(service: Packed): Readonly<Record<string, unknown>> {
  const proxy = fieldOf(service, 'Proxy');
  const native = fieldOf(fieldOf(service, 'Connect'), 'Native');
  return {
    ...picked(service, SERVICE_FIELDS),
    Proxy: {
      ...picked(proxy, PROXY_FIELDS),
      Upstreams: itemsOf(fieldOf(proxy, 'Upstreams')).map((upstream) =>
        picked(upstream, UPSTREAM_FIELDS),
      ),
    },
    Connect: { Native: native === true },
  };
}

function checkOf(check: Packed): object {
  const probe = picked(fieldOf(check, 'Definition'), PROBE_FIELDS);
  return { ...picked(check, CHECK_FIELDS), Definition: probe };
}

function queryOf(query: Packed): TakenQuery {
  const service = fieldOf(query, 'Service');
  const failover = fieldOf(service, 'Failover');
  return {
    name: textOf(query, 'Name'),
    body: {
      Name: textOf(query, 'Name'),
      Template: picked(fieldOf(query, 'Template'), jsonNamesOf(queryTemplateFields)),
      Service: {
        ...picked(service, QUERY_SERVICE_FIELDS),
        Failover: picked(failover, ['NearestN', 'Datacenters', 'Targets']),
      },
      DNS: jsonOf(fieldOf(query, 'DNS')),
    },
  };
}
