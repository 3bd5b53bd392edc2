import type { CheckRegistration } from '../../../config/definitions.js';
import type { ApiRequest } from '../../../kit/http/api-request.js';
import { type ApiResponse, asMap, jsonList } from '../../../kit/http/api-response.js';
import type { AclDemand } from '../../../request/access-rule.js';
import { RequestError } from '../../../request/request-error.js';
import type { ListFilter } from '../../data/catalog/list-query.js';
import type {
  LocalCheck,
  LocalServices,
  ServiceRegistration,
} from '../../data/catalog/local-services.js';
import { connectNameOf } from '../../data/catalog/mesh.js';
import type { ServiceDefinition } from '../../data/catalog/model.js';
import type { RouteContext } from '../../route-context.js';

type Access = 'read' | 'write';
type Services = Pick<LocalServices, 'services' | 'checks'>;

/** The right that a caller needs for all instances of the service with this name. */
export function onService(name: string, access: Access): AclDemand {
  return { resource: 'service', name, access };
}

/** The right on a check: the right on its service, or on the node if it has no service. */
export function onCheck(
  { node, serviceId, serviceName }: Pick<LocalCheck, 'node' | 'serviceId' | 'serviceName'>,
  access: Access,
): AclDemand {
  return serviceId === ''
    ? { resource: 'node', name: node, access }
    : onService(serviceName, access);
}

/**
 * Checks that the caller has the right `demand` on a service or check of this agent. `demand` is
 * undefined if the id is unknown, or if the stored file of the service or check cannot be read.
 * Then only a caller with write access to the node passes; any other caller gets the error
 * `unknown`.
 */
export async function demandOwn(
  request: ApiRequest,
  demand: AclDemand | undefined,
  { node, unknown }: { readonly node: string; readonly unknown: RequestError },
): Promise<void> {
  if (demand !== undefined) return await request.demand(demand);
  const may = await request.permissions();
  if (!may({ resource: 'node', name: node, access: 'write' })) throw unknown;
}

/** The refusal for an unknown service id. */
export function unknownService(id: string): RequestError {
  return unknownThing('service', id);
}

/** The refusal for an unknown check id. */
export function unknownCheck(id: string): RequestError {
  return unknownThing('check', id);
}

function unknownThing(kind: 'service' | 'check', id: string): RequestError {
  const hint = `Ensure that the ${kind} ID is passed, not the ${kind} name.`;
  return new RequestError('NOT_FOUND', `Unknown ${kind} ID "${id}". ${hint}`);
}

/** Services or checks of this agent by id, with the rights to see them. */
export interface OwnThings<Thing, View> {
  readonly things: ReadonlyMap<string, Thing>;
  /** The right that a caller needs to see one of them. */
  readonly demandOf: (thing: Thing) => AclDemand;
  readonly viewOf: (thing: Thing) => View;
  readonly filter: ListFilter;
}

/**
 * The maximum number of entries to go through in one turn of the event loop: a machine may have
 * thousands.
 */
const LOOKED_AT_COUNT_MAX = 500;

/** Lists, by id, the entries that match the filter and that the caller may see. */
export async function listOwn<Thing, View>(
  { turns }: RouteContext,
  request: ApiRequest,
  { things, demandOf, viewOf, filter }: OwnThings<Thing, View>,
): Promise<ApiResponse<Readonly<Record<string, View>>>> {
  // Copy all entries before first yielding to the event loop. Otherwise an entry that gets another
  // id meanwhile could be missed under both ids.
  const all = [...things].sort(([left], [right]) => (left < right ? -1 : 1));
  const seen: (readonly [id: string, thing: Thing])[] = [];
  // Go through the loop at least once, even for an empty list, so that an invalid token is always
  // refused.
  for (let at = 0; at === 0 || at < all.length; at += LOOKED_AT_COUNT_MAX) {
    if (at > 0) await turns.next();
    const wanted = all
      .slice(at, at + LOOKED_AT_COUNT_MAX)
      .filter(([, thing]) => !filter.isActive || filter.matches(viewOf(thing)));
    seen.push(...(await request.visible(wanted, ([, thing]) => demandOf(thing))));
  }
  return asMap(jsonList(seen, ([id, thing]) => [id, viewOf(thing)] as const));
}

/**
 * The rights needed to register a service: write access to the service's name, to any existing
 * service with the same id, and, for a proxy, to the service behind it.
 */
export function toRegister(
  { service, sidecar }: ServiceRegistration,
  local: Services,
): readonly AclDemand[] {
  const id = service.id || service.service;
  const names = namesTouched({ ...service, id }, local);
  if (sidecar !== undefined) {
    const beside = sidecar.service;
    const proxy = {
      ...beside,
      id: `${id}-sidecar-proxy`,
      service: beside.service || `${service.service}-sidecar-proxy`,
    };
    names.push(...namesTouched(proxy, local));
  }
  return Array.from(new Set(names), (name) => onService(name, 'write'));
}

function namesTouched(service: ServiceDefinition, local: Services): string[] {
  const former = local.services().get(service.id)?.service;
  const spokenFor = service.proxy?.destinationServiceName || connectNameOf(service);
  return [service.service, former, spokenFor].filter((name) => name !== undefined);
}

/**
 * The rights needed to register a check: write access to its service or node, and to that of any
 * existing check with the same id.
 */
export function toRegisterCheck(
  { id = '', name = '', serviceId = '' }: CheckRegistration,
  local: Services,
  node: string,
): readonly AclDemand[] {
  const serviceName = local.services().get(serviceId)?.service ?? '';
  const former = local.checks().get(id || name);
  return [{ node, serviceId, serviceName }, ...(former === undefined ? [] : [former])].map(
    (check) => onCheck(check, 'write'),
  );
}
