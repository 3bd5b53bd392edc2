import { SharedParts } from '../../../store/shared-parts.js';
import type { HealthCheck, NodeService, ServiceDefinition } from './model.js';

// Each row is made by one literal. So all rows of a table have one hidden class, with no spare room.

/** The texts and parts that the catalog's rows share, also with their copies in other tables. */
export const shared: SharedParts = new SharedParts(8 * 1024 * 1024);

/** Longer outputs mostly name an address or a time, so they differ. */
const SHARED_OUTPUT_LENGTH_MAX = 40;

const USUAL_WEIGHTS: NodeService['weights'] = { passing: 1, warning: 1 };
const NO_TEXTS: readonly string[] = [];
const NO_FIELDS: Readonly<Record<string, never>> = {};

/** An equal instance that shares its parts with other rows. */
export function packService(row: NodeService): NodeService {
  const { weights } = row;
  const service = shared.text(row.service);
  return withOptionalFields(row, {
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
  });
}

/** Like {@link packService}, for the copy of an instance in another table. */
export function packServiceDefinition(definition: ServiceDefinition): ServiceDefinition {
  const { node, createIndex, modifyIndex, ...packed } = packService({
    node: '',
    createIndex: 0,
    modifyIndex: 0,
    ...definition,
  });
  return packed;
}

/** An equal check that shares its parts with its instance, if it has one, and with other rows. */
export function packCheck(row: HealthCheck, instance: NodeService | undefined): HealthCheck {
  const { output, serviceId, serviceTags } = row;
  return withOptionalFields(row, {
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
  });
}

/** Adds the fields that `packed` lacks. Rows with the same fields still have one hidden class. */
function withOptionalFields<Row extends object>(row: Row, packed: NoInfer<Row>): Row {
  for (const name in row) {
    if (name in packed) continue;
    const value = row[name];
    packed[name] = typeof value === 'object' && value !== null ? shared.part(value) : value;
  }
  return packed;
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
