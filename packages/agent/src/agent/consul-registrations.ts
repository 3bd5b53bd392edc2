import { checkFields } from '../config/check-fields.js';
import type { CheckRegistration } from '../config/definitions.js';
import { jsonNamesOf } from '../config/plain-fields.js';
import { checkRegistrationBody } from '../features/data/catalog/check-body.js';
import { serviceOf } from '../features/operations/snapshots/consul/catalog.js';
import {
  countOf,
  fieldOf,
  picked,
  textOf,
} from '../features/operations/snapshots/consul/consul-records.js';
import { demandValid, foreignOwner } from '../features/operations/snapshots/consul/conversion.js';
import type { Packed } from '../features/operations/snapshots/consul/msgpack.js';
import { HttpError } from '../kit/http/http-error.js';
import type {
  PersistedCheck,
  PersistedService,
  PersistedTtlState,
} from '../machine/persisted-files.js';

const TYPE_FIELDS = [
  ...jsonNamesOf(checkFields),
  ...['HTTP', 'Header', 'H2PingUseTLS', 'ScriptArgs', 'OutputMaxSize', 'OSService'],
];

function demandOwn(record: Packed): void {
  const owner = foreignOwner(record);
  demandValid(owner && `it belongs to ${owner}`);
}

/** Reads a file of Consul's folder `services`. @throws HttpError if it cannot be used here. */
export function persistedServiceOf(file: Packed): PersistedService {
  const service = fieldOf(file, 'Service');
  demandOwn(service);
  return { service: serviceOf(service), token: textOf(file, 'Token') };
}

/**
 * Reads a file of Consul's folder `checks`. A check that Konsul cannot run stays critical, since its
 * service would count as healthy without it; `problem` then has the reason.
 *
 * @throws HttpError if the file has no check of this node.
 */
export function persistedCheckOf(file: Packed): PersistedCheck & { readonly problem?: string } {
  const check = fieldOf(file, 'Check');
  demandOwn(check);
  const [id, serviceId] = [textOf(check, 'CheckID'), textOf(check, 'ServiceID')];
  demandValid(id === '' ? 'it has no CheckID' : undefined);
  const name = textOf(check, 'Name');
  const names = { id, name, ...(serviceId === '' ? {} : { serviceId }) };
  const stored = (registration: CheckRegistration): PersistedCheck => ({
    ...{ registration: { ...registration, ...names }, origin: 'api' },
    token: textOf(file, 'Token'),
  });
  const type = fieldOf(file, 'ChkType');
  // Maintenance is a check without a definition.
  if (type === null) return stored({ notes: textOf(check, 'Notes') });
  try {
    return stored(checkRegistrationBody.read(picked(type, TYPE_FIELDS), 'ChkType'));
  } catch (error) {
    if (!(error instanceof HttpError)) throw error;
    const notes = `Konsul cannot run this check of Consul: ${error.text}`;
    return { ...stored({ ttlMs: 1000, notes }), problem: error.text };
  }
}

/** Reads a file of Consul's folder `checks/state`: the last report about a TTL check. */
export function ttlStateOf(file: Packed): readonly [id: string, state: PersistedTtlState] {
  const given = textOf(file, 'Status');
  const status = given === 'passing' || given === 'warning' ? given : 'critical';
  const expiresAtWallMs = countOf(file, 'Expires') * 1000;
  return [textOf(file, 'CheckID'), { status, output: textOf(file, 'Output'), expiresAtWallMs }];
}
