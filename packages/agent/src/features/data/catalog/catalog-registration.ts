import type * as api from '@konsul/client/api';
import type { ApiRequest } from '../../../kit/http/api-request.js';
import { HttpError } from '../../../kit/http/http-error.js';
import {
  datacenterName,
  flag,
  ignored,
  list,
  mapOf,
  onlyDefault,
  type ReadersOf,
  record,
  text,
} from '../../../kit/http/json-decode.js';
import { plainOf, plainReaders } from '../../../kit/http/plain-body.js';
import { addressBody, nodeAddressesBody } from './address-body.js';
import { catalogCheckBody } from './catalog-check-body.js';
import type { DeregisterCommand, RegisterCommand } from './commands.js';
import { catalogRegister } from './endpoints.js';
import { nodeFields } from './model.js';
import { catalogServiceBody } from './service-body.js';
import { localityBody } from './unused-input.js';

const registration = record({
  Datacenter: datacenterName,
  ...plainReaders(nodeFields),
  Node: text,
  Address: addressBody('node'),
  TaggedAddresses: nodeAddressesBody,
  NodeMeta: mapOf(text),
  Service: catalogServiceBody,
  Check: catalogCheckBody,
  Checks: list(catalogCheckBody),
  SkipNodeUpdate: flag,
  Locality: localityBody,
  PeerName: onlyDefault,
  Namespace: onlyDefault,
  Partition: onlyDefault,
} satisfies ReadersOf<api.CatalogRegistration>);

/**
 * Converts the body of a registration into a command. The datacenter comes from the body; the one
 * in the query is ignored.
 */
export async function registrationBody(
  request: ApiRequest,
  ownDatacenter: string,
): Promise<{ readonly command: RegisterCommand; readonly hasLocality: boolean }> {
  const body = await request.json(registration);
  return { command: commandOf(body, ownDatacenter), hasLocality: body.Locality };
}

/** Reads a registration as the API would. @throws HttpError if the API would refuse it. */
export function registrationOf(body: object): RegisterCommand {
  const command = commandOf(registration.read(body, 'body'), '');
  const made = catalogRegister.command(command);
  if (made instanceof Uint8Array) return command;
  throw new HttpError(400, made.message);
}

function commandOf(body: (typeof registration)['zero'], ownDatacenter: string): RegisterCommand {
  return {
    type: 'register',
    node: {
      ...plainOf(nodeFields, body),
      node: body.Node,
      address: body.Address,
      datacenter: body.Datacenter || ownDatacenter,
      taggedAddresses: body.TaggedAddresses,
      meta: body.NodeMeta,
    },
    skipNodeUpdate: body.SkipNodeUpdate,
    ...(body.Service === undefined ? {} : { service: body.Service }),
    checks: [body.Check, ...body.Checks].filter((check) => check !== undefined),
  };
}

const deregistration = record({
  Datacenter: datacenterName,
  Node: text,
  Address: ignored,
  ServiceID: text,
  CheckID: text,
  PeerName: onlyDefault,
  Namespace: onlyDefault,
  Partition: onlyDefault,
} satisfies ReadersOf<api.CatalogDeregistration>);

/**
 * Converts the body of a deregistration into a command. Without a service and a check, the command
 * removes the whole node.
 */
export async function deregistrationBody(
  request: ApiRequest,
  ownDatacenter: string,
): Promise<DeregisterCommand> {
  const body = await request.json(deregistration);
  return {
    type: 'deregister',
    node: body.Node,
    serviceId: body.ServiceID,
    checkId: body.CheckID,
    datacenter: body.Datacenter || ownDatacenter,
  };
}
