import { type CheckRegistration, checkDefinitionProblem } from '../../../../config/definitions.js';
import { isUsedAddressTag, WAN_FEDERATION_KEY } from '../../../../config/service-fields.js';
import { targetProblem } from '../../../../probes/probe-target.js';
import { tableKey } from '../../../../store/byte-string.js';
import { failoverProblem } from '../failover-targets.js';
import { meshProblem } from '../mesh.js';
import type { CheckStatus, ServiceDefinition } from '../model.js';
import { portsProblem } from '../named-ports.js';
import { SERF_CHECK_ID, SERVER_SERVICE } from '../reserved-names.js';

const META_PAIR_COUNT_MAX = 64;
const META_KEY_LENGTH_MAX = 128;
const META_VALUE_LENGTH_MAX = 512;
const WEIGHT_MAX = 65_535;
/**
 * Characters of IP addresses and host names. The address of a service may also be empty, and then
 * stands for that of the node.
 */
const ADDRESS = /^[\w.:%[\]-]*$/;

/** Consul's answer to an address such as 0.0.0.0. */
export const WILDCARD_ADDRESS = 'Invalid service address';

/** The agent's settings that limit registrations. */
export interface RegistrationLimits {
  /** Whether checks may run programs on this machine. */
  readonly mayRunScripts: boolean;
  /** A refusal would stop the agent, so a check from a file may have a bad address. */
  readonly isFromFile?: boolean;
}

/**
 * Validates a service. Returns the error text of Consul's API, or undefined if the service is
 * valid.
 *
 * Source: Consul HTTP API, agent service registration.
 */
export function serviceProblem(service: ServiceDefinition): string | undefined {
  if (service.service === '') return 'Missing service name';
  const ofAddress = addressProblem(service);
  if (ofAddress !== undefined) return ofAddress;
  for (const [what, name] of [
    ['ID', service.id],
    ['name', service.service],
  ] as const) {
    if (tableKey(name) === tableKey(SERVER_SERVICE)) {
      return `Service ${what} "${name}" belongs to the servers of the datacenter`;
    }
  }
  if ([service.id, service.service].some(hasNul)) return 'Service ID and name must not contain NUL';
  const shapeProblem = portsProblem(service) ?? failoverProblem(service) ?? meshProblem(service);
  if (shapeProblem !== undefined) return shapeProblem;
  const names = Object.keys(service.taggedAddresses);
  if (names.includes('__proto__')) return 'Invalid tagged address "__proto__"';
  return (
    prefixed('Invalid Weights', weightsProblem(service.weights)) ??
    prefixed('Invalid Service Meta', metaProblem(service))
  );
}

/** Returns why nobody could call an address that Konsul gives out for a service, or undefined. */
export function addressProblem(service: ServiceDefinition): string | undefined {
  const tagged = Object.entries(service.taggedAddresses).filter(([tag]) => isUsedAddressTag(tag));
  const addresses = [service.address, ...tagged.map(([, { address }]) => address)];
  if (addresses.some(isWildcard)) return WILDCARD_ADDRESS;
  const odd = addresses.find((address) => !ADDRESS.test(address));
  if (odd !== undefined) {
    return `Invalid service address: ${JSON.stringify(odd)} is neither an IP address nor a host name`;
  }
  return undefined;
}

/**
 * Validates a check of a service. Returns the error text of Consul's API, or undefined if the check
 * is valid.
 */
export function serviceCheckProblem(
  check: CheckRegistration,
  limits: RegistrationLimits,
): string | undefined {
  if (check.status !== undefined && !isStatus(check.status)) {
    return "Status for checks must 'passing', 'warning', 'critical'";
  }
  return checkProblem(check, limits);
}

/**
 * Validates a check that is registered on its own, not as part of a service. Returns the error text
 * of Consul's API, or undefined if the check is valid.
 */
export function loneCheckProblem(
  check: CheckRegistration,
  limits: RegistrationLimits,
): string | undefined {
  if ((check.name ?? '') === '') return 'Missing check name';
  if (check.status !== undefined && !isStatus(check.status)) return 'Bad check status';
  return checkProblem(check, limits);
}

/** Whether a text from the network is a valid status. */
export function isStatus(status: string): status is CheckStatus {
  return status === 'passing' || status === 'warning' || status === 'critical';
}

function checkProblem(
  check: CheckRegistration,
  { mayRunScripts, isFromFile }: RegistrationLimits,
): string | undefined {
  const problem = checkDefinitionProblem(check) ?? (isFromFile ? undefined : targetProblem(check));
  if (problem !== undefined) return `Invalid check: ${problem}`;
  const id = check.id ?? '';
  if (hasNul(id)) return 'Invalid check: ID must not contain NUL';
  if (tableKey(id) === tableKey(SERF_CHECK_ID))
    return `Invalid check: ID "${id}" belongs to gossip`;
  if (Object.keys(check.header ?? {}).includes('__proto__')) {
    return 'Invalid check: "__proto__" is not a header';
  }
  if (check.args === undefined) return undefined;
  if (!mayRunScripts) {
    return "Scripts are disabled on this agent; to enable, configure 'enable_script_checks' or 'enable_local_script_checks' to true";
  }
  return check.args.length === 0 ? 'Invalid check: Args must name a program' : undefined;
}

function weightsProblem({ passing, warning }: ServiceDefinition['weights']): string | undefined {
  if (passing < 1) return 'Passing must be greater than 0';
  if (warning < 0) return 'Warning must be greater or equal than 0';
  if (passing > WEIGHT_MAX || warning > WEIGHT_MAX) {
    return `DNS Weight must be between 0 and ${WEIGHT_MAX}`;
  }
  return undefined;
}

function metaProblem({ kind, meta }: ServiceDefinition): string | undefined {
  const pairs = Object.entries(meta);
  if (pairs.length > META_PAIR_COUNT_MAX) {
    return `Node metadata cannot contain more than ${META_PAIR_COUNT_MAX} key/value pairs`;
  }
  for (const [key, value] of pairs) {
    const problem = metaPairProblem(key, value, kind);
    if (problem !== undefined) {
      return `Couldn't load metadata pair ('${key}', '${value}'): ${problem}`;
    }
  }
  return undefined;
}

function metaPairProblem(key: string, value: string, kind: string): string | undefined {
  if (key === '') return 'Key cannot be blank';
  if (!/^[A-Za-z0-9_-]+$/.test(key) || key === '__proto__')
    return 'Key contains invalid characters';
  if (key.length > META_KEY_LENGTH_MAX) {
    return `Key is too long (limit: ${META_KEY_LENGTH_MAX} characters)`;
  }
  if (key.startsWith('consul-') && !(key === WAN_FEDERATION_KEY && kind === 'mesh-gateway')) {
    return "Key prefix 'consul-' is reserved for internal use";
  }
  if (value.length > META_VALUE_LENGTH_MAX) {
    return `Value is too long (limit: ${META_VALUE_LENGTH_MAX} characters)`;
  }
  return undefined;
}

function prefixed(prefix: string, problem: string | undefined): string | undefined {
  return problem === undefined ? undefined : `${prefix}: ${problem}`;
}

function hasNul(name: string): boolean {
  return name.includes('\0');
}

function isWildcard(address: string): boolean {
  return address === '0.0.0.0' || address === '::' || address === '[::]';
}
