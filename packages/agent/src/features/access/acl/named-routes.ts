import { randomUuid } from '@konsul/runtime';
import { answerRead } from '../../../kit/http/answer-read.js';
import type { ApiRequest } from '../../../kit/http/api-request.js';
import { type ApiResponse, json } from '../../../kit/http/api-response.js';
import { HttpError } from '../../../kit/http/http-error.js';
import type { JsonReader } from '../../../kit/http/json-decode.js';
import type { Route } from '../../../kit/http/route.js';
import type { ReadEndpoint, WriteEndpoint } from '../../../request/endpoint.js';
import type { RouteContext } from '../../route-context.js';
import { policyBody, roleBody } from './acl-body.js';
import { type AclQuery, policyGet, policyList, roleGet, roleList } from './endpoints.js';
import type { AclLink, AclPolicy, AclRole, PolicyDefinition, RoleDefinition } from './model.js';
import { notFound, nothingDeleted } from './not-found.js';
import type { IdInput } from './policy-commands.js';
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
interface Kind<Definition extends Named, Value extends Definition> {
  readonly word: 'policy' | 'role';
  readonly plural: 'policies' | 'roles';
  readonly body: JsonReader<Definition>;
  readonly get: ReadEndpoint<AclQuery, readonly Value[]>;
  readonly list: ReadEndpoint<AclQuery, readonly Value[], unknown>;
  readonly create: WriteEndpoint<Definition, Value>;
  readonly update: WriteEndpoint<Definition, Value>;
  readonly remove: WriteEndpoint<IdInput, boolean>;
  /** The policies that an object links to, if lists can be filtered by policy. */
  linksOf?(value: Value): readonly AclLink[];
  view(value: Value): unknown;
  inList(value: Value): unknown;
}

const policies: Kind<PolicyDefinition, AclPolicy> = {
  word: 'policy',
  plural: 'policies',
  body: policyBody,
  get: policyGet,
  list: policyList,
  create: policyCreate,
  update: policyUpdate,
  remove: policyDelete,
  view: policyView,
  inList: policyInListView,
};

const roles: Kind<RoleDefinition, AclRole> = {
  word: 'role',
  plural: 'roles',
  body: roleBody,
  get: roleGet,
  list: roleList,
  create: roleCreate,
  update: roleUpdate,
  remove: roleDelete,
  linksOf: (role) => role.policies,
  view: roleView,
  inList: roleView,
};

/** The routes of policies and roles. */
export function namedRoutes(context: RouteContext): readonly Route[] {
  return [...routesOf(context, policies), ...routesOf(context, roles)];
}

function routesOf<Definition extends Named, Value extends Definition>(
  context: RouteContext,
  kind: Kind<Definition, Value>,
): readonly Route[] {
  const { word, plural } = kind;
  const title = titleOf(word);
  const missing = `Missing ${word} ID`;
  const readOne = (request: ApiRequest, query: AclQuery): Promise<ApiResponse> =>
    answerRead(context, request, {
      endpoint: kind.get,
      query,
      answer: ([found]) =>
        found === undefined ? notFound(word, query.id) : json(kind.view(found)),
    });
  return [
    {
      path: `/v1/acl/${plural}`,
      summary: `Lists ${plural}.`,
      methods: {
        GET: (request) => {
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
    },
    {
      path: `/v1/acl/${word}`,
      summary: `Creates a ${word}.`,
      methods: {
        PUT: async (request) => {
          const definition = await bodyOf(request, kind.body, title);
          if (definition.id !== '') {
            throw new HttpError(400, `Cannot specify the ID when creating a new ${word}`);
          }
          return await write(context, request, {
            kind,
            endpoint: kind.create,
            definition: { ...definition, id: randomUuid(context.rng) },
          });
        },
      },
    },
    {
      path: `/v1/acl/${word}/name/*`,
      summary: `Reads a ${word} by its name.`,
      methods: {
        GET: (request) =>
          readOne(request, { id: '', name: request.requiredTail(`Missing ${word} Name`) }),
      },
    },
    {
      path: `/v1/acl/${word}/*`,
      summary: `Reads, replaces or deletes a ${word}.`,
      methods: {
        GET: (request) => readOne(request, { id: request.requiredTail(missing), name: '' }),
        PUT: async (request) => {
          const id = request.requiredTail(missing);
          const definition = await bodyOf(request, kind.body, title);
          if (definition.id !== '' && definition.id.toLowerCase() !== id.toLowerCase()) {
            throw new HttpError(400, `${title} ID in URL and payload do not match`);
          }
          return await write(context, request, {
            kind,
            endpoint: kind.update,
            definition: { ...definition, id },
          });
        },
        DELETE: async (request) => {
          const id = request.requiredTail(missing);
          const isFound = await context.gateway.write(kind.remove, { id }, request.options);
          return isFound ? json(true) : nothingDeleted(word, id);
        },
      },
    },
  ];
}

/** Whether one of the links points to this id. An empty id matches every list. */
export function isLinked(links: readonly AclLink[], id: string): boolean {
  return id === '' || links.some((link) => link.id.toLowerCase() === id.toLowerCase());
}

/** Writes an object and answers with it as a read would show it. */
async function write<Definition extends Named, Value extends Definition>(
  { gateway }: RouteContext,
  request: ApiRequest,
  {
    kind,
    endpoint,
    definition,
  }: {
    readonly kind: Kind<Definition, Value>;
    readonly endpoint: WriteEndpoint<Definition, Value>;
    readonly definition: Definition;
  },
): Promise<ApiResponse> {
  const written = await gateway.write(endpoint, definition, request.options);
  const { value } = await gateway.read(kind.get, { id: written.id, name: '' }, request.options);
  return json(kind.view(value[0] ?? written));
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
