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
  unused,
} from '../../../kit/http/json-decode.js';
import { plainOf, plainReaders } from '../../../kit/http/plain-body.js';
import { addressBody, nodeAddressesBody } from './address-body.js';
import { catalogCheckBody } from './catalog-check-body.js';
import type { DeregisterCommand, RegisterCommand } from './commands.js';
import { catalogRegister } from './endpoints.js';
import { nodeFields } from './model.js';
import { catalogServiceBody } from './service-body.js';
import { LOCALITY_NOTICE, localityBody } from './unused-input.js';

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
  // As in Consul, only the token of the request counts.
  Token: unused,
  CreateIndex: ignored,
  ModifyIndex: ignored,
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
): Promise<RegisterCommand> {
  const body = await request.json(registration);
  if (body.Locality) request.noteNoEffect(LOCALITY_NOTICE);
  return commandOf(body, ownDatacenter);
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
  Token: unused,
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
