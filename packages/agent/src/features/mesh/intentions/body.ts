import type * as api from '@konsul/client/api';
import type { ApiRequest } from '../../../kit/http/api-request.js';
import { HttpError } from '../../../kit/http/http-error.js';
import {
  anything,
  converted,
  ignored,
  type JsonReader,
  list,
  mapOf,
  onlyDefault,
  type ReadersOf,
  record,
  text as textField,
  unsupported,
} from '../../../kit/http/json-decode.js';
import { plainOf, plainReaders } from '../../../kit/http/plain-body.js';
import { intentionPermission } from '../config-entries/fields/services.js';
import { canonical } from '../config-entries/fields/shape.js';
import { intentionFields } from '../config-entries/intention-fields.js';
import { permissionsProblem } from '../config-entries/intentions-problem.js';
import type { Ends } from './commands.js';
import type { IntentionDefinition } from './model.js';

const body = record({
  ID: ignored,
  Action: textField,
  Permissions: list(anything),
  ...plainReaders(intentionFields),
  Meta: mapOf(textField),
  SourceName: textField,
  SourceNS: onlyDefault,
  SourcePartition: onlyDefault,
  SourceType: textField,
  DestinationName: textField,
  DestinationNS: onlyDefault,
  DestinationPartition: onlyDefault,
  DestinationAddr: ignored,
  // Consul's older clients always send these two, empty.
  DefaultAddr: unsupported,
  DefaultPort: unsupported,
  Precedence: ignored,
  CreatedAt: ignored,
  UpdatedAt: ignored,
  CreateIndex: ignored,
  ModifyIndex: ignored,
  Hash: ignored,
} satisfies ReadersOf<api.IntentionDefinition>);

/** Removes `default/`, the only namespace that exists, from a service name. */
export function serviceName(given: string): string {
  const name = given.trim().replace(/^(default\/)+/, '');
  if (!name.includes('/')) return name;
  throw new HttpError(400, `namespaces are not supported, got ${JSON.stringify(given)}`);
}

/** Reads an intention without an id. {@link checkedIntention} validates it. */
export const intentionBody: JsonReader<IntentionDefinition> = converted(body, (given) => ({
  source: serviceName(given.SourceName),
  destination: serviceName(given.DestinationName),
  id: '',
  action: given.Action.toLowerCase(),
  permissions: given.Permissions.map((one) => canonical(intentionPermission, one)),
  ...plainOf(intentionFields, given),
  meta: given.Meta,
}));

/**
 * Reads the intention in the body of a request.
 *
 * @param endsOf receives the source and destination from the body (empty if missing), and returns
 * the ones to use.
 */
export async function readDefinition(
  request: ApiRequest,
  id: string,
  endsOf: (named: Ends) => Ends,
): Promise<IntentionDefinition> {
  const given = await request.json(intentionBody);
  const { source, destination } = given;
  return checkedIntention({ ...given, ...endsOf({ source, destination }), id });
}

/** Returns a valid intention as it is. @throws HttpError 400 for an invalid one. */
export function checkedIntention(definition: IntentionDefinition): IntentionDefinition {
  const { source, destination, action, permissions } = definition;
  for (const name of [source, destination]) {
    if (name.includes('\0')) throw new HttpError(400, 'a name cannot contain U+0000');
    if (name !== '*' && name.includes('*')) {
      throw new HttpError(
        400,
        `wildcard character '*' cannot be used with partial values, got ${JSON.stringify(name)}`,
      );
    }
  }
  const isAction = action === 'allow' || action === 'deny';
  if (permissions.length > 0 ? action === '' : isAction) {
    const problem = permissionsProblem(permissions, '');
    if (problem !== undefined) throw new HttpError(400, problem);
    return definition;
  }
  throw new HttpError(
    400,
    permissions.length > 0
      ? 'Action must be omitted if Permissions are specified'
      : `Action must be set to 'allow' or 'deny', got ${JSON.stringify(action)}`,
  );
}
