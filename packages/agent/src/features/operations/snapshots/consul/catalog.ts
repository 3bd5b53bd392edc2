import { jsonNamesOf } from '../../../../config/plain-fields.js';
import { serviceFields } from '../../../../config/service-fields.js';
import { probeSettingNames } from '../../../data/catalog/catalog-check-body.js';
import { registrationOf } from '../../../data/catalog/catalog-registration.js';
import { isMirrorNode } from '../../../data/catalog/mirror-nodes.js';
import {
  catalogCheckFields,
  nodeFields,
  probeFields,
  type ServiceDefinition,
} from '../../../data/catalog/model.js';
import { SERVER_SERVICE } from '../../../data/catalog/reserved-names.js';
import { checkTable, nodeTable, serviceTable } from '../../../data/catalog/table.js';
import { fieldOf, itemsOf, picked, textOf, withoutZeros } from './consul-records.js';
import { type Conversion, foreignOwner, indexesOf } from './conversion.js';
import type { Packed } from './msgpack.js';

const words = (text: string): readonly string[] => text.split(/\s+/);

const NODE_FIELDS = [...jsonNamesOf(nodeFields), ...words('Node Address TaggedAddresses NodeMeta')];
const SERVICE_FIELDS = [
  ...words('Kind ID Service Tags Address TaggedAddresses Meta Port Ports Weights Locality'),
  ...jsonNamesOf(serviceFields),
];
const PROXY_FIELDS = words(`DestinationServiceName DestinationServiceID LocalServiceAddress
  LocalServicePort LocalServiceSocketPath Mode Config MeshGateway TransparentProxy Expose`);
const UPSTREAM_FIELDS = words(`DestinationType DestinationPeer DestinationName Datacenter
  DestinationNamespace DestinationPartition LocalBindAddress LocalBindPort LocalBindSocketPath LocalBindSocketMode Config MeshGateway`);
const CHECK_FIELDS = ['CheckID', 'Name', ...jsonNamesOf(catalogCheckFields)];
const PROBE_FIELDS = ['Header', ...jsonNamesOf(probeFields), ...probeSettingNames];

/** A valid node, for reading a service or a check on its own. */
const ANY_NODE = { Node: 'node', SkipNodeUpdate: true };

/**
 * Converts the records of the catalogue. A snapshot has one for each node, service and check, and
 * repeats the node in all of them.
 *
 * @returns the ids of the nodes by their names.
 */
export function convertCatalog(
  into: Conversion,
  records: readonly Packed[],
): ReadonlyMap<string, string> {
  const ids = new Map<string, string>();
  const seen = new Set<string>();
  for (const record of records) {
    const node = textOf(record, 'Node');
    // The datacenter that these entries come from has the originals.
    if (isMirrorNode(node)) continue;
    const owner = foreignOwner(record);
    if (!seen.has(`${owner} ${node}`)) {
      seen.add(`${owner} ${node}`);
      into.attempt({ kind: 'node', name: node }, record, () => {
        const row = { ...registrationOf(picked(record, NODE_FIELDS)).node, ...indexesOf(record) };
        into.add({ kind: 'node', name: node }, [nodeTable, row], { counts: { nodes: 1 } });
        ids.set(node, row.id);
      });
    }
    // The message about a peer's node covers everything on it.
    if (owner !== undefined) continue;
    convertService(into, node, fieldOf(record, 'Service'));
    for (const check of [fieldOf(record, 'Check'), ...itemsOf(fieldOf(record, 'Checks'))]) {
      if (check !== null) convertCheck(into, node, check);
    }
  }
  return ids;
}

function convertService(into: Conversion, node: string, service: Packed): void {
  // The leader registers this service for the servers of this cluster.
  if (service === null || textOf(service, 'ID') === SERVER_SERVICE) return;
  const subject = { kind: 'service', name: `${node}/${textOf(service, 'ID')}` };
  into.attempt(subject, service, () => {
    const row = { ...serviceOf(service), node, ...indexesOf(service) };
    into.add(subject, [serviceTable, row], { counts: { services: 1 } });
  });
}

/** Reads a service of Consul. @throws HttpError if it is invalid here. */
export function serviceOf(service: Packed): ServiceDefinition {
  const proxy = fieldOf(service, 'Proxy');
  const upstreams = itemsOf(fieldOf(proxy, 'Upstreams'));
  const Service = {
    ...picked(service, SERVICE_FIELDS),
    Proxy: {
      ...picked(proxy, PROXY_FIELDS),
      ...(withoutZeros(picked(proxy, ['AccessLogs', 'EnvoyExtensions'])) as object | undefined),
      Upstreams: upstreams.map((upstream) => picked(upstream, UPSTREAM_FIELDS)),
    },
    Connect: picked(fieldOf(service, 'Connect'), ['Native']),
  };
  return registrationOf({ ...ANY_NODE, Service }).service as ServiceDefinition;
}

function convertCheck(into: Conversion, node: string, check: Packed): void {
  const subject = { kind: 'check', name: `${node}/${textOf(check, 'CheckID')}` };
  into.attempt(subject, check, () => {
    const status = textOf(check, 'Status');
    const isKnown = ['passing', 'warning', 'critical'].includes(status);
    // Consul stores any text as a status, and treats the unknown ones like a warning.
    if (!isKnown) into.note(subject, `its status ${JSON.stringify(status)} becomes "warning"`);
    const Check = {
      ...picked(check, CHECK_FIELDS),
      Status: isKnown ? status : 'warning',
      Definition: picked(fieldOf(check, 'Definition'), PROBE_FIELDS),
    };
    for (const definition of registrationOf({ ...ANY_NODE, Check }).checks) {
      const row = { ...definition, node, serviceName: '', serviceTags: [], ...indexesOf(check) };
      into.add(subject, [checkTable, row], { counts: { checks: 1 } });
    }
  });
}
