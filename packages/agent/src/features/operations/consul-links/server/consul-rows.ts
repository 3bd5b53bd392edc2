import { Buffer } from 'node:buffer';
import { HttpError } from '../../../../kit/http/http-error.js';
import { toByteString } from '../../../../store/byte-string.js';
import { emptyCheckProbe } from '../../../data/catalog/check-probe.js';
import type {
  CatalogNode,
  HealthCheck,
  NodeService,
  ServiceDefinition,
  TextMap,
} from '../../../data/catalog/model.js';
import type { ServiceHealth } from '../../../data/catalog/service-health.js';
import type { KvPair } from '../../../data/kv/table.js';
import { serviceOf } from '../../snapshots/consul/catalog.js';
import {
  countOf,
  fieldOf,
  itemsOf,
  textOf,
  textsOf,
} from '../../snapshots/consul/consul-records.js';
import { indexesOf } from '../../snapshots/consul/conversion.js';
import type { Packed } from '../../snapshots/consul/msgpack.js';

/** The fields without which an instance cannot be called. */
const BASIC_FIELDS = ['ID', 'Service', 'Tags', 'Address', 'Port'];

function textMapOf(record: Packed, name: string): TextMap {
  const map = fieldOf(record, name);
  if (!(map instanceof Map)) return {};
  return Object.fromEntries(Array.from(map.keys(), (key: string) => [key, textOf(map, key)]));
}

/** Reads a node from an answer of Consul's API. So do the other functions here, for their objects. */
export function nodeOf(record: Packed, datacenter: string): CatalogNode {
  return {
    datacenter,
    id: textOf(record, 'ID'),
    node: textOf(record, 'Node'),
    address: textOf(record, 'Address'),
    taggedAddresses: textMapOf(record, 'TaggedAddresses'),
    meta: textMapOf(record, 'Meta'),
    ...indexesOf(record),
  };
}

/**
 * A service whose other fields are invalid here keeps its address, so that it hides no instance.
 *
 * @returns undefined if nobody could call its address and port.
 */
export function nodeServiceOf(record: Packed, node: string): NodeService | undefined {
  const service =
    validServiceOf(record) ??
    validServiceOf(new Map(BASIC_FIELDS.map((name) => [name, fieldOf(record, name)])));
  return service && { ...service, node, ...indexesOf(record) };
}

function validServiceOf(record: Packed): ServiceDefinition | undefined {
  try {
    return serviceOf(record);
  } catch (error) {
    if (error instanceof HttpError) return undefined;
    throw error;
  }
}

export function checkOf(record: Packed): HealthCheck {
  const status = textOf(record, 'Status');
  return {
    node: textOf(record, 'Node'),
    checkId: textOf(record, 'CheckID'),
    name: textOf(record, 'Name'),
    // Consul stores any text as a status, and treats the unknown ones like a warning.
    status: status === 'passing' || status === 'critical' ? status : 'warning',
    notes: textOf(record, 'Notes'),
    output: textOf(record, 'Output'),
    serviceId: textOf(record, 'ServiceID'),
    serviceName: textOf(record, 'ServiceName'),
    serviceTags: textsOf(record, 'ServiceTags'),
    type: textOf(record, 'Type'),
    interval: textOf(record, 'Interval'),
    timeout: textOf(record, 'Timeout'),
    exposedPort: countOf(record, 'ExposedPort'),
    probe: emptyCheckProbe,
    ...indexesOf(record),
  };
}

export function healthOf(record: Packed, datacenter: string): ServiceHealth | undefined {
  const node = nodeOf(fieldOf(record, 'Node'), datacenter);
  const service = nodeServiceOf(fieldOf(record, 'Service'), node.node);
  return service && { node, service, checks: itemsOf(fieldOf(record, 'Checks')).map(checkOf) };
}

/** `Flags` is a text, since a number would round it. */
export function pairOf(record: Packed): KvPair {
  return {
    key: toByteString(textOf(record, 'Key')),
    value: Buffer.from(textOf(record, 'Value'), 'base64'),
    flags: BigInt.asUintN(64, BigInt(textOf(record, 'Flags'))),
    lockIndex: countOf(record, 'LockIndex'),
    session: textOf(record, 'Session'),
    ...indexesOf(record),
  };
}
