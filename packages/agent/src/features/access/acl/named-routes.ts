import type * as api from '@konsul/client/api';
import { randomUuid } from '@konsul/runtime/internal';
import { answerRead } from '../../../kit/http/answer-read.js';
import type { ApiRequest } from '../../../kit/http/api-request.js';
import { type ApiResponse, json } from '../../../kit/http/api-response.js';
import { HttpError } from '../../../kit/http/http-error.js';
import type { JsonReader } from '../../../kit/http/json-decode.js';
import type { TypedRoute } from '../../../kit/http/typed-route.js';
import type { ReadEndpoint, WriteEndpoint } from '../../../request/endpoint.js';
import { RequestError } from '../../../request/request-error.js';
import type { Indexed } from '../../../store/indexed.js';
import type { RouteContext } from '../../route-context.js';
import { policyBody, roleBody } from './acl-body.js';
import { type CasEndpoint, policyCas, roleCas } from './conditional-updates.js';
import { type AclQuery, policyGet, policyList, roleGet, roleList } from './endpoints.js';
import type { AclLink, AclPolicy, AclRole, PolicyDefinition, RoleDefinition } from './model.js';
import { notFound, nothingDeleted } from './not-found.js';
import type { IdInput } from './policy-commands.js';
import { sendUpdate } from './send-update.js';
import { isLinked } from './token-filter.js';
import { policyInListView, policyView, roleView } from './views.js';
import {
  policyCreate,
  policyDelete,
  policyUpdate,
  roleCreate,
  roleDelete,
  roleUpdate,
} from './write-endpoints.js';

interface Named {
  readonly id: string;
}

/** The differences between the routes of policies and those of roles. */
interface Kind<Definition extends Named, Value extends Definition, View, Listed> {
  readonly word: 'policy' | 'role';
  readonly body: JsonReader<Definition>;
  readonly get: ReadEndpoint<AclQuery, readonly Value[]>;
  readonly list: ReadEndpoint<AclQuery, readonly Value[], unknown>;
  readonly create: WriteEndpoint<Definition, Value>;
  readonly update: WriteEndpoint<Definition, Value>;
  readonly cas: CasEndpoint<Definition, Value>;
  readonly remove: WriteEndpoint<IdInput, boolean>;
  /** The policies that an object links to, if lists can be filtered by policy. */
  linksOf?(value: Value): readonly AclLink[];
  view(value: Value): View;
  inList(value: Value): Listed;
}

const policies: Kind<PolicyDefinition, AclPolicy, api.AclPolicy, api.AclPolicyListEntry> = {
  word: 'policy',
  body: policyBody,
  get: policyGet,
  list: policyList,
  create: policyCreate,
  update: policyUpdate,
  cas: policyCas,
  remove: policyDelete,
  view: policyView,
  inList: policyInListView,
};

const roles: Kind<RoleDefinition, AclRole, api.AclRole, api.AclRole> = {
  word: 'role',
  body: roleBody,
  get: roleGet,
  list: roleList,
  create: roleCreate,
  update: roleUpdate,
  cas: roleCas,
  remove: roleDelete,
  linksOf: (role) => role.policies,
  view: roleView,
  inList: roleView,
};

/** The routes of policies and roles. */
export function namedRoutes(context: RouteContext): readonly TypedRoute[] {
  const policy = methodsOf(context, policies);
  const role = methodsOf(context, roles);
  return [
    { path: '/v1/acl/policies', summary: 'Lists policies.', methods: policy.list },
    { path: '/v1/acl/policy', summary: 'Creates a policy.', methods: policy.create },
    {
      path: '/v1/acl/policy/name/*',
      summary: 'Reads a policy by its name.',
      methods: policy.byName,
    },
    {
      path: '/v1/acl/policy/*',
      summary: 'Reads, replaces or deletes a policy.',
      methods: policy.byId,
    },
    { path: '/v1/acl/roles', summary: 'Lists roles.', methods: role.list },
    { path: '/v1/acl/role', summary: 'Creates a role.', methods: role.create },
    { path: '/v1/acl/role/name/*', summary: 'Reads a role by its name.', methods: role.byName },
    { path: '/v1/acl/role/*', summary: 'Reads, replaces or deletes a role.', methods: role.byId },
  ];
}

/** The handlers of the four routes of a kind. */
function methodsOf<Definition extends Named, Value extends Definition & Indexed, View, Listed>(
  context: RouteContext,
  kind: Kind<Definition, Value, View, Listed>,
) {
  const { requester } = context;
  const { word } = kind;
  const title = titleOf(word);
  const missing = `Missing ${word} ID`;
  const readOne = (request: ApiRequest, query: AclQuery): Promise<ApiResponse<View>> =>
    answerRead(context, request, {
      endpoint: kind.get,
      query,
      answer: ([found]) =>
        found === undefined ? notFound(word, query.id) : json(kind.view(found)),
    });
  const read = ({ options }: ApiRequest, id: string) =>
    requester.read(kind.get, { id, name: '' }, options);
  /** Answers with a written object as a read would show it. */
  const show = async (request: ApiRequest, written: Value): Promise<ApiResponse<View>> =>
    json(kind.view(await readBack(read(request, written.id), written)));
  return {
    list: {
      GET: (request: ApiRequest) => {
        const policy = kind.linksOf === undefined ? '' : request.text('policy');
        return answerRead(context, request, {
          endpoint: kind.list,
          query: { id: '', name: '' },
          answer: (all) => {
            const wanted = all.filter((one) => isLinked(kind.linksOf?.(one) ?? [], policy));
            return json(wanted.map(kind.inList));
          },
        });
      },
    },
    create: {
      PUT: async (request: ApiRequest) => {
        const definition = await bodyOf(request, kind.body, title);
        if (definition.id !== '') {
          throw new HttpError(400, `Cannot specify the ID when creating a new ${word}`);
        }
        const created = { ...definition, id: randomUuid(context.rng) };
        return await show(request, await requester.write(kind.create, created, request.options));
      },
    },
    byName: {
      GET: (request: ApiRequest) =>
        readOne(request, { id: '', name: request.requiredTail(`Missing ${word} Name`) }),
    },
    byId: {
      GET: (request: ApiRequest) =>
        readOne(request, { id: request.requiredTail(missing), name: '' }),
      PUT: async (request: ApiRequest) => {
        const id = request.requiredTail(missing);
        const definition = await bodyOf(request, kind.body, title);
        if (definition.id !== '' && definition.id.toLowerCase() !== id.toLowerCase()) {
          throw new HttpError(400, `${title} ID in URL and payload do not match`);
        }
        const ways = { plain: kind.update, cas: kind.cas };
        const written = await sendUpdate(requester, request, { ...definition, id }, ways);
        return await show(request, written);
      },
      DELETE: async (request: ApiRequest) => {
        const id = request.requiredTail(missing);
        const isFound = await requester.write(kind.remove, { id }, request.options);
        return isFound ? json(true) : nothingDeleted(word, id);
      },
    },
  };
}

/** Reads the body of a request. The error for an invalid body names the kind of object. */
export async function bodyOf<T>(
  request: ApiRequest,
  reader: JsonReader<T>,
  title: string,
): Promise<T> {
  try {
    return await request.json(reader);
  } catch (error) {
    if (!(error instanceof HttpError)) throw error;
    const reason = error.text.replace(/^Request decode failed/, `${title} decoding failed`);
    throw new HttpError(error.status, reason, error.headers);
  }
}

function titleOf(word: string): string {
  return word.slice(0, 1).toUpperCase() + word.slice(1);
}

/**
 * The object that a read shows after a write, or else the written one, whose links lack their names.
 * A caller with rights in the home alone may write here but not read, and must learn of its success.
 * So must one that sets up a secondary, whose reads wait for the primary's tokens.
 */
export async function readBack<Value>(
  reading: Promise<{ readonly value: readonly Value[] }>,
  written: Value,
): Promise<Value> {
  try {
    return (await reading).value[0] ?? written;
  } catch (error) {
    const code = error instanceof RequestError ? error.code : undefined;
    if (code === 'DENIED' || code === 'NOT_READY') return written;
    throw error;
  }
}
