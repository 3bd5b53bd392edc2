import { formatGoDuration } from '@konsul/runtime/core/internal';
import type { CheckRegistration } from '../../../../config/definitions.js';
import {
  checkIdsOfService,
  NODE_MAINTENANCE_CHECK_ID,
  SERVICE_MAINTENANCE_PREFIX,
} from '../check-ids.js';
import { checkOf } from '../check-probe.js';
import type { CheckDefinition, ServiceDefinition } from '../model.js';
import { CANNOT_RUN_OUTPUT, UNREAD_CHECK_TYPE } from '../reserved-names.js';

/**
 * The source of a definition: the API or a configuration file. Only definitions from the API are
 * restored from the data directory after a restart.
 */
export type RegistrationOrigin = 'api' | 'file';

/** A service of this machine. Records are never changed, only replaced. */
export interface ServiceRecord {
  readonly service: ServiceDefinition;
  /**
   * The secret of the token that registers the service in the catalogue; empty: the agent's default
   * token.
   */
  readonly token: string;
  readonly origin: RegistrationOrigin;
}

/** A check of this machine with its present status. Records are never changed, only replaced. */
export interface CheckRecord {
  /**
   * The check's definition. For a maintenance check it only contains an id, a name, a service and
   * notes.
   */
  readonly registration: CheckRegistration;
  /** The published part. It lacks the probe, whose request may hold passwords. */
  readonly check: CheckDefinition;
  readonly token: string;
  readonly origin: RegistrationOrigin;
}

/** Data that a check's record needs in addition to its definition. */
export interface RecordContext {
  readonly nodeName: string;
  readonly token: string;
  readonly origin: RegistrationOrigin;
}

/** Id of the check that lists unreadable registration files. It exists while there are any. */
const UNREAD_CHECK_ID = '_unread_registrations';

/**
 * Id of the check that puts a service into maintenance. The check is critical, so service discovery
 * does not return this service.
 */
export function serviceMaintenanceCheckId(serviceId: string): string {
  return `${SERVICE_MAINTENANCE_PREFIX}${serviceId}`;
}

/** Whether a check only stands for maintenance and tests nothing. */
export function isMaintenanceCheckId(checkId: string): boolean {
  return checkId === NODE_MAINTENANCE_CHECK_ID || checkId.startsWith(SERVICE_MAINTENANCE_PREFIX);
}

/**
 * Makes the record of a check that has an id and a name. Its first status is critical unless the
 * definition sets another.
 */
export function checkRecordOf(
  registration: CheckRegistration,
  context: RecordContext,
): CheckRecord {
  const { id = '', name = '', notes = '', serviceId = '', status = 'critical' } = registration;
  return {
    registration,
    token: context.token,
    origin: context.origin,
    check: checkOf({
      node: context.nodeName,
      checkId: id,
      name,
      status,
      notes,
      serviceId,
      type: checkTypeOf(registration),
      interval: durationText(registration.intervalMs),
      timeout: durationText(registration.timeoutMs),
    }),
  };
}

/** Whether the agent finds the status of a check by running a probe at intervals. */
export function isProbed({ check }: CheckRecord): boolean {
  return !['ttl', 'alias', 'maintenance', UNREAD_CHECK_TYPE].includes(check.type);
}

/** The record of a maintenance check. */
export function maintenanceRecordOf(
  subject: { readonly serviceId: string; readonly reason: string },
  context: RecordContext,
): CheckRecord {
  const { serviceId, reason } = subject;
  const isNode = serviceId === '';
  const id = isNode ? NODE_MAINTENANCE_CHECK_ID : serviceMaintenanceCheckId(serviceId);
  const notes = reason === '' ? defaultReason(isNode ? 'node' : 'service') : reason;
  const registration: CheckRegistration = {
    id,
    name: isNode ? 'Node Maintenance Mode' : 'Service Maintenance Mode',
    notes,
    ...(isNode ? {} : { serviceId }),
  };
  const record = checkRecordOf(registration, context);
  return { ...record, check: { ...record.check, type: 'maintenance', interval: '', timeout: '' } };
}

/**
 * Makes the record of the check that lists unreadable registrations. Its status is passing, because
 * the node and its other services still work, and clients must still find them.
 */
export function unreadRecordOf(paths: readonly string[], context: RecordContext): CheckRecord {
  const record = checkRecordOf(
    { id: UNREAD_CHECK_ID, name: 'Registrations that cannot be read', status: 'passing' },
    context,
  );
  const output = `Register or deregister these anew, or remove their files and restart the agent: ${paths.join(', ')}`;
  return asUnread(record, output);
}

/**
 * Makes the critical record that stands for a check that cannot run. It has none of the check's
 * settings, so it gets no runner and never deregisters its service.
 */
export function placeholderOf(
  check: { id: string; serviceId: string; name?: string | undefined; reason: string },
  context: RecordContext,
): CheckRecord {
  const { id, serviceId, name, reason } = check;
  const record = checkRecordOf({ id, serviceId, name: name || 'Check that cannot run' }, context);
  return asUnread(record, `${CANNOT_RUN_OUTPUT}: ${reason}`);
}

function asUnread(record: CheckRecord, output: string): CheckRecord {
  const check = { ...record.check, type: UNREAD_CHECK_TYPE, interval: '', timeout: '', output };
  return { ...record, check };
}

/** Gives the checks of a service their default ids and names. */
export function namedServiceChecks(
  service: ServiceDefinition,
  checks: readonly CheckRegistration[],
): CheckRegistration[] {
  const ids = checkIdsOfService(service.id, checks);
  return checks.map((check, at) => {
    const name = check.name ?? '';
    return {
      ...check,
      id: ids[at] ?? '',
      name: name === '' ? `Service '${service.service}' check` : name,
      serviceId: service.id,
    };
  });
}

function defaultReason(subject: 'node' | 'service'): string {
  return `Maintenance mode is enabled for this ${subject}, but no reason was provided. This is a default message.`;
}

function checkTypeOf(registration: CheckRegistration): string {
  const { ttlMs, http, tcp, udp, grpc, h2ping, args, dockerContainerId } = registration;
  if (grpc !== undefined) return 'grpc';
  if (http !== undefined) return 'http';
  if (ttlMs !== undefined) return 'ttl';
  if (tcp !== undefined) return 'tcp';
  if (udp !== undefined) return 'udp';
  if (h2ping !== undefined) return 'h2ping';
  if (args !== undefined) return dockerContainerId === undefined ? 'script' : 'docker';
  return 'alias';
}

function durationText(durationMs: number | undefined): string {
  return formatGoDuration((durationMs ?? 0) * 1e6);
}
