import { checkFields } from '../config/check-fields.js';
import type { CheckRegistration } from '../config/definitions.js';
import { jsonNamesOf } from '../config/plain-fields.js';
import { checkRegistrationBody } from '../features/data/catalog/check-body.js';
import { serviceOf } from '../features/operations/snapshots/consul/catalog.js';
import {
  countOf,
  fieldOf,
  packedOf,
  picked,
  textOf,
} from '../features/operations/snapshots/consul/consul-records.js';
import { demandValid, foreignOwner } from '../features/operations/snapshots/consul/conversion.js';
import type { Packed } from '../features/operations/snapshots/consul/msgpack.js';
import { HttpError } from '../kit/http/http-error.js';
import {
  jsonOf,
  type PersistedCheck,
  type PersistedService,
  type PersistedTtlState,
  type Salvaged,
  salvage,
} from '../machine/persisted-files.js';

/** Consul names the file of a service or check by the MD5 or SHA-256 hash of its id. */
export const CONSUL_FILE_NAME: RegExp = /^(?:[0-9a-f]{32}){1,2}$/;

const TYPE_FIELDS = [
  ...jsonNamesOf(checkFields),
  ...['Header', 'H2PingUseTLS', 'ScriptArgs', 'OSService'],
];

/** A file of Consul that cannot be converted. */
export interface RefusedFile extends Salvaged {
  readonly problem: string;
  /** Whether it belongs to a namespace, partition or peer, which the import leaves out, too. */
  readonly isForeign: boolean;
}

/** Converts one of Consul's JSON files by one of the functions below. */
export function readConsulFile<Content>(
  bytes: Uint8Array,
  convert: (file: Packed) => Content,
): { readonly content: Content } | RefusedFile {
  const refused = (problem: string, isForeign = false): RefusedFile => ({
    ...salvage(bytes),
    problem,
    isForeign,
  });
  const json = jsonOf(bytes);
  if (json === undefined) return refused("Consul's file is not valid JSON");
  try {
    const file = packedOf(json);
    const owner = foreignOwner(fieldOf(file, 'Service') ?? fieldOf(file, 'Check'));
    return owner ? refused(`it belongs to ${owner}`, true) : { content: convert(file) };
  } catch (error) {
    return refused(error instanceof HttpError ? error.text : "Consul's file is damaged");
  }
}

/** Reads a file of Consul's folder `services`. @throws HttpError if it cannot be used here. */
export function persistedServiceOf(file: Packed): PersistedService {
  const service = fieldOf(file, 'Service');
  return { service: serviceOf(service), token: textOf(file, 'Token') };
}

/**
 * Reads a file of Consul's folder `checks`. A check that Konsul cannot run stays critical, since its
 * service would count as healthy without it; `problem` then has the reason.
 *
 * @throws HttpError if the file has no check of this node.
 */
export function persistedCheckOf(file: Packed): PersistedCheck {
  const check = fieldOf(file, 'Check');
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
    // A check needs a type, and a TTL runs nothing.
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
