import { type Rng, randomUuid } from '@konsul/runtime/internal';
import { HttpError } from '../../../kit/http/http-error.js';
import type { ReadEndpoint, WriteEndpoint } from '../../../request/endpoint.js';
import type { Requester, RequestOptions } from '../../../request/requester.js';
import { toByteString } from '../../../store/byte-string.js';
import { type AclQuery, policyGet, roleGet } from '../../access/acl/endpoints.js';
import type { IdInput } from '../../access/acl/policy-commands.js';
import {
  policyCreate,
  policyDelete,
  policyUpdate,
  roleCreate,
  roleDelete,
  roleUpdate,
} from '../../access/acl/write-endpoints.js';
import { kvApply } from '../../data/kv/endpoints.js';
import { refuseLongKey } from '../../data/kv/key-length.js';
import { configApply, configDelete } from '../../mesh/config-entries/endpoints.js';
import { checkedIntention } from '../../mesh/intentions/body.js';
import { settingOf } from '../../mesh/intentions/commands.js';
import { intentionApply } from '../../mesh/intentions/endpoints.js';
import type { ChangeBody } from './body.js';
import { type RequestedWrite, requestedWrite } from './requested-writes.js';

/** The caller's request, and the size limit of an ordinary KV write. */
export interface ChangeContext {
  readonly requester: Requester;
  readonly options: RequestOptions;
  readonly valueBytesMax: number;
  readonly rng: Rng;
}

interface Named {
  readonly id: string;
  readonly name: string;
}

/** The endpoints of policies, or those of roles. */
interface NamedEndpoints<Definition extends Named, Value extends Definition> {
  readonly get: ReadEndpoint<AclQuery, readonly Value[]>;
  readonly create: WriteEndpoint<Definition, Value>;
  readonly update: WriteEndpoint<Definition, Value>;
  readonly remove: WriteEndpoint<IdInput, boolean>;
}

const policies = {
  get: policyGet,
  create: policyCreate,
  update: policyUpdate,
  remove: policyDelete,
};
const roles = { get: roleGet, create: roleCreate, update: roleUpdate, remove: roleDelete };
const unconditional = { isConditional: false, expectedIndex: 0 } as const;

/** Converts one change from the body of a rollout request into the equivalent ordinary write. */
export async function writeOf(change: ChangeBody, context: ChangeContext): Promise<RequestedWrite> {
  const { Key: key, ConfigEntry: entry, Intention: intention, Policy: policy, Role: role } = change;
  if ([key, entry, intention, policy, role].filter((one) => one !== undefined).length > 1) {
    throw invalid('a change has only one of Key, ConfigEntry, Intention, Policy and Role');
  }
  if (key !== undefined) return await keyWrite(key, change, context);
  if (change.Value !== undefined || change.Index !== undefined || change.Flags || change.Recurse) {
    throw invalid('Value, Flags, Index and Recurse need a Key');
  }
  const isDeletion = change.Delete;
  if (entry !== undefined) {
    return isDeletion
      ? requestedWrite(configDelete, { kind: entry.kind, name: entry.name, ...unconditional })
      : requestedWrite(configApply, { entry, ...unconditional });
  }
  if (intention !== undefined) {
    const { source, destination } = intention;
    if (source === '' || destination === '') {
      throw invalid('an Intention needs SourceName and DestinationName');
    }
    return isDeletion
      ? requestedWrite(intentionApply, { type: 'intention-delete', source, destination })
      : requestedWrite(intentionApply, settingOf(checkedIntention(intention)));
  }
  if (policy !== undefined) return await namedWrite(policies, policy, { isDeletion, ...context });
  if (role !== undefined) return await namedWrite(roles, role, { isDeletion, ...context });
  throw invalid('a change needs one of Key, ConfigEntry, Intention, Policy and Role');
}

async function keyWrite(
  name: string,
  change: ChangeBody,
  context: ChangeContext,
): Promise<RequestedWrite> {
  const { Value: value = new Uint8Array(0), Flags: flags, Index: expectedIndex } = change;
  const key = toByteString(name.replace(/^\/+/, ''));
  if (change.Recurse && (!change.Delete || expectedIndex !== undefined)) {
    throw invalid('Recurse needs Delete, and cannot be used with Index');
  }
  if (change.Delete) {
    if (value.length > 0 || flags !== 0n)
      throw invalid('Delete cannot be used with Value or Flags');
    if (change.Recurse) return requestedWrite(kvApply, { type: 'kv-delete-tree', prefix: key });
    return expectedIndex === undefined
      ? requestedWrite(kvApply, { type: 'kv-delete', key })
      : requestedWrite(kvApply, { type: 'kv-delete-cas', key, expectedIndex });
  }
  await refuseLongKey(key, context.requester, context);
  if (value.length > context.valueBytesMax) {
    const size = `${value.length} bytes, more than ${context.valueBytesMax}`;
    throw new HttpError(
      413,
      `the value of ${JSON.stringify(name)} has ${size}; see kv_max_value_size`,
    );
  }
  return expectedIndex === undefined
    ? requestedWrite(kvApply, { type: 'kv-set', key, value, flags })
    : requestedWrite(kvApply, { type: 'kv-cas', key, value, flags, expectedIndex });
}

/**
 * Builds the write of a policy or role. One without an id is looked up by name, and created if that
 * name does not exist.
 */
async function namedWrite<Definition extends Named, Value extends Definition>(
  { get, create, update, remove }: NamedEndpoints<Definition, Value>,
  definition: Definition,
  { isDeletion, requester, options, rng }: ChangeContext & { readonly isDeletion: boolean },
): Promise<RequestedWrite> {
  const { name } = definition;
  const id = definition.id || (await requester.read(get, { id: '', name }, options)).value[0]?.id;
  if (id !== undefined) {
    return isDeletion
      ? requestedWrite(remove, { id })
      : requestedWrite(update, { ...definition, id });
  }
  if (isDeletion) throw invalid(`cannot find ${JSON.stringify(name)} to delete`);
  return requestedWrite(create, { ...definition, id: randomUuid(rng) });
}

function invalid(reason: string): HttpError {
  return new HttpError(400, reason);
}
