import { serviceFields } from '../../../config/service-fields.js';
import { textsCodec } from '../../../kit/plain-codecs.js';
import { plainRecord } from '../../../kit/plain-records.js';
import type { Codec } from '../../../store/codec.js';
import {
  count,
  type Field,
  flag,
  many,
  maybe,
  messageCodec,
  messageMap,
  type NestableCodec,
  nested,
  text,
  textMap,
  texts,
} from '../../../store/message.js';
import {
  type CatalogNode,
  type CheckProbe,
  type CheckStatus,
  catalogCheckFields,
  type FailoverTarget,
  type HealthCheck,
  type Locality,
  type NamedPort,
  type NodeService,
  nodeFields,
  probeFields,
  type ServiceAddress,
  type ServiceProxy,
} from './model.js';

/**
 * A field that holds settings as JSON text, or an empty text. Decoding refuses invalid JSON,
 * because every response that includes the settings has to parse them.
 */
function settings(number: number): Field<string> {
  const { wireType, absent, write, read } = text(number);
  return {
    number,
    wireType,
    absent,
    write,
    read(reader, before) {
      const value = read(reader, before);
      if (value !== '') JSON.parse(value);
      return value;
    },
  };
}

/**
 * The status of a check. A missing status counts as `critical`, since the check has not run yet.
 */
export function statusField(number: number): Field<CheckStatus> {
  const { wireType, write, read } = text(number);
  return {
    number,
    wireType,
    absent: 'critical',
    write,
    read(reader) {
      const value = read(reader, '');
      if (value === 'passing' || value === 'warning' || value === 'critical') return value;
      if (value === '') return 'critical';
      throw new RangeError(`Invalid check status: '${value}'`);
    },
  };
}

/** Codec of a node. It also encodes node definitions, which have no indexes. */
export const nodeCodec: Codec<CatalogNode> = messageCodec<CatalogNode>({
  node: text(1),
  ...plainRecord(nodeFields),
  address: text(3),
  datacenter: text(4),
  taggedAddresses: textMap(5),
  meta: textMap(6),
  createIndex: count(14),
  modifyIndex: count(15),
});

/** Codec of {@link FailoverTarget}. */
export const failoverTargetCodec: Codec<FailoverTarget> = messageCodec({
  datacenter: text(1),
  instanceCount: count(2),
});

/** Codec of a service instance. It also encodes service definitions. */
export const serviceCodec: NestableCodec<NodeService> = messageCodec<NodeService>({
  node: text(1),
  id: text(2),
  service: text(3),
  kind: text(4),
  tags: texts(5),
  address: text(6),
  taggedAddresses: messageMap(
    7,
    messageCodec<ServiceAddress>({ address: text(1), port: count(2) }),
  ),
  meta: textMap(8),
  port: count(9),
  weights: nested(
    11,
    messageCodec<NodeService['weights']>({ passing: count(1), warning: count(2) }),
  ),
  ...plainRecord(serviceFields),
  createIndex: count(14),
  modifyIndex: count(15),
  locality: maybe(nested(16, messageCodec<Locality>({ region: text(1), zone: text(2) }))),
  ports: maybe(
    many(17, messageCodec<NamedPort>({ name: text(1), port: count(2), isDefault: flag(3) })),
  ),
  proxy: maybe(
    nested(
      18,
      messageCodec<ServiceProxy>({
        destinationServiceName: text(1),
        destinationServiceId: text(2),
        settings: settings(3),
      }),
    ),
  ),
  isConnectNative: maybe(flag(19) as Field<true>),
  failover: maybe(many(20, failoverTargetCodec)),
});

const probeCodec = messageCodec<CheckProbe>({
  ...plainRecord(probeFields),
  header: messageMap(4, textsCodec),
  settings: maybe(settings(13)),
});

/** Codec of a check. It also encodes check definitions. */
export const checkCodec: Codec<HealthCheck> = messageCodec<HealthCheck>({
  node: text(1),
  checkId: text(2),
  name: text(3),
  status: statusField(4),
  ...plainRecord(catalogCheckFields),
  probe: nested(12, probeCodec),
  createIndex: count(14),
  modifyIndex: count(15),
  serviceName: text(16),
  serviceTags: texts(17),
});
