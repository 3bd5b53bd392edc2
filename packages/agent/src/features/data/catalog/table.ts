import { fromByteString, tableKey } from '../../../store/byte-string.js';
import { count, messageCodec, text } from '../../../store/message.js';
import { defineTable, type Table } from '../../../store/table.js';
import { sessionNameOf } from './check-probe.js';
import { isLoopback } from './loopback.js';
import { CONNECT_NATIVE, connectNameOf } from './mesh.js';
import type { CatalogNode, HealthCheck, NodeService } from './model.js';
import { packCheck, packService } from './packed-rows.js';
import { checkCodec, nodeCodec, serviceCodec } from './records.js';

/** Nodes by name, by id if they have one, and by address and name. */
export const nodeTable: Table<CatalogNode, 'id' | 'address'> = defineTable({
  name: 'nodes',
  number: 2,
  record: nodeCodec,
  key: ({ node }) => tableKey(node),
  keys: {
    id: ({ id }) => (id === '' ? undefined : tableKey(id)),
    address: ({ address, node }) => tableKey(address, node),
  },
});

/**
 * The table of service instances, keyed by node and id. Secondary indexes find instances by service
 * name, mesh instances by the service that they serve, and instances that have a kind by that kind.
 * Instances with a loopback address are indexed once more by the first two.
 */
export const serviceTable: Table<NodeService, 'service' | 'connect' | 'kind' | 'loopback'> =
  defineTable({
    name: 'services',
    number: 3,
    record: serviceCodec,
    pack: packService,
    key: ['node', 'id'],
    keys: {
      service: ['service', 'node', 'id'],
      connect(instance) {
        const name = connectNameOf(instance);
        return name === undefined ? undefined : tableKey(name, instance.node, instance.id);
      },
      kind({ kind, isConnectNative, node, id }) {
        const shown = kind === '' && isConnectNative === true ? CONNECT_NATIVE : kind;
        return shown === '' ? undefined : tableKey(shown, node, id);
      },
      loopback(instance) {
        const { address, service, node, id } = instance;
        if (!isLoopback(address)) return undefined;
        const plain = tableKey(service, 'plain', node, id);
        const name = connectNameOf(instance);
        return name === undefined ? plain : [plain, tableKey(name, 'mesh', node, id)];
      },
    },
  });

/**
 * The modify index of a service that has instances. It rises with every change that is visible in
 * the service's health endpoint.
 */
export interface ServiceIndex {
  readonly service: string;
  readonly index: number;
}

/** Indexes of services by name. */
export const serviceIndexTable: Table<ServiceIndex> = defineTable({
  name: 'serviceIndexes',
  number: 9,
  // Sorts these records right after the services in snapshots, where the first release wrote them.
  place: 3.5,
  isIndexed: false,
  indexFields: ['index'],
  record: messageCodec({ service: text(1), index: count(2) }),
  key: ({ service }) => tableKey(service),
  keys: {},
});

/** Makes the index record of a service. All spellings of the service's name share one record. */
export function serviceIndexOf(service: string, index: number): ServiceIndex {
  return { service: fromByteString(tableKey(service).slice(0, -1)), index };
}

/**
 * Checks by node and id, by service, by instance and by status. The service and the instance are
 * empty for the checks of a node. Checks of sessions are also indexed by node and the session's name.
 */
export const checkTable: Table<HealthCheck, 'service' | 'instance' | 'status' | 'session'> =
  defineTable({
    name: 'checks',
    number: 4,
    record: checkCodec,
    pack: (check, rows) =>
      packCheck(check, rows.find(serviceTable, tableKey(check.node, check.serviceId))),
    key: ['node', 'checkId'],
    keys: {
      service: ['serviceName', 'node', 'checkId'],
      instance: ['node', 'serviceId', 'checkId'],
      status: ['status', 'node', 'checkId'],
      session(check) {
        const name = sessionNameOf(check);
        return name === undefined ? undefined : tableKey(check.node, name, check.checkId);
      },
    },
  });
