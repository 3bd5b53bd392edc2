import { SharedParts } from '../../../store/shared-parts.js';
import type { HealthCheck, NodeService } from './model.js';

// Each row is made by one literal. So all rows of a table have one hidden class, with no spare room.

const shared = new SharedParts(8 * 1024 * 1024);

/** Longer outputs mostly name an address or a time, so they differ. */
const SHARED_OUTPUT_LENGTH_MAX = 40;

const USUAL_WEIGHTS: NodeService['weights'] = { passing: 1, warning: 1 };
const NO_TEXTS: readonly string[] = [];
const NO_FIELDS: Readonly<Record<string, never>> = {};

type OptionalName = {
  [Name in keyof NodeService]-?: undefined extends NodeService[Name] ? Name : never;
}[keyof NodeService];

/** The type makes sure that no optional field is forgotten. */
const OPTIONAL_NAMES = Object.keys({
  locality: true,
  ports: true,
  proxy: true,
  isConnectNative: true,
  failover: true,
} satisfies Record<OptionalName, true>) as readonly OptionalName[];

/** An equal instance that shares its parts with other rows. */
export function packService(row: NodeService): NodeService {
  const { weights } = row;
  const service = shared.text(row.service);
  const packed: NodeService = {
    node: shared.text(row.node),
    id: row.id === service ? service : row.id,
    service,
    kind: shared.text(row.kind),
    tags: sharedTexts(row.tags),
    address: shared.text(row.address),
    taggedAddresses: sharedRecord(row.taggedAddresses),
    meta: sharedRecord(row.meta),
    port: row.port,
    socketPath: shared.text(row.socketPath),
    weights: weights.passing === 1 && weights.warning === 1 ? USUAL_WEIGHTS : shared.part(weights),
    enableTagOverride: row.enableTagOverride,
    createIndex: row.createIndex,
    modifyIndex: row.modifyIndex,
  };
  for (const name of OPTIONAL_NAMES) {
    const value = row[name];
    if (value === undefined) continue;
    (packed as Record<OptionalName, unknown>)[name] = value === true ? value : shared.part(value);
  }
  return packed;
}

/** An equal check that shares its parts with its instance, if it has one, and with other rows. */
export function packCheck(row: HealthCheck, instance: NodeService | undefined): HealthCheck {
  const { output, serviceId, serviceTags } = row;
  return {
    node: shared.text(row.node),
    checkId: serviceId === '' ? shared.text(row.checkId) : row.checkId,
    name: shared.text(row.name),
    status: shared.text(row.status),
    notes: shared.text(row.notes),
    output: output.length <= SHARED_OUTPUT_LENGTH_MAX ? shared.text(output) : output,
    serviceId: serviceId === instance?.id ? instance.id : serviceId,
    type: shared.text(row.type),
    interval: shared.text(row.interval),
    timeout: shared.text(row.timeout),
    exposedPort: row.exposedPort,
    probe: shared.part(row.probe),
    createIndex: row.createIndex,
    modifyIndex: row.modifyIndex,
    serviceName: shared.text(row.serviceName),
    serviceTags: hasTags(instance, serviceTags) ? instance.tags : sharedTexts(serviceTags),
  };
}

function hasTags(
  instance: NodeService | undefined,
  tags: readonly string[],
): instance is NodeService {
  return (
    instance?.tags.length === tags.length && instance.tags.every((tag, at) => tag === tags[at])
  );
}

function sharedTexts(own: readonly string[]): readonly string[] {
  return own.length === 0 ? NO_TEXTS : shared.part(own);
}

function sharedRecord<Value>(
  own: Readonly<Record<string, Value>>,
): Readonly<Record<string, Value>> {
  for (const _ in own) return shared.part(own);
  return NO_FIELDS;
}
