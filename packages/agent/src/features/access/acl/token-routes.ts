import type * as api from '@konsul/client/api';
import { randomUuid } from '@konsul/runtime/internal';
import { answerRead } from '../../../kit/http/answer-read.js';
import type { ApiRequest } from '../../../kit/http/api-request.js';
import { type ApiResponse, json, text } from '../../../kit/http/api-response.js';
import { HttpError } from '../../../kit/http/http-error.js';
import { type ReadersOf, record, text as textField } from '../../../kit/http/json-decode.js';
import type { AnswerTo, TypedRoute } from '../../../kit/http/typed-route.js';
import type { ReadEndpoint } from '../../../request/endpoint.js';
import type { RouteContext } from '../../route-context.js';
import { type TokenBody, tokenBody } from './acl-body.js';
import { anonymousToken, emptyToken, managementPolicy } from './built-in.js';
import { tokenCas } from './conditional-updates.js';
import { aclBootstrap, tokenGet, tokenList, tokenSelf } from './endpoints.js';
import { expandedTokenView } from './expanded-view.js';
import { tokenExpansion } from './expansion.js';
import { type AclToken, isExpired, type TokenDefinition } from './model.js';
import { bodyOf, readBack } from './named-routes.js';
import { notFound, nothingDeleted } from './not-found.js';
import { sendUpdate } from './send-update.js';
import { type TokenFilter, tokenMatcher } from './token-filter.js';
import { BOOTSTRAP_DESCRIPTION } from './upkeep.js';
import { tokenView } from './views.js';
import { tokenCreate, tokenDelete, tokenUpdate } from './write-endpoints.js';

const MISSING = 'Missing token AccessorID';
const bootstrapBody = record({ BootstrapSecret: textField } satisfies ReadersOf<
  api.BodyOf<'PUT /v1/acl/bootstrap'>
>);
const cloneBody = record({ Description: textField } satisfies ReadersOf<
  api.BodyOf<'PUT /v1/acl/token/:accessor/clone'>
>);

/** The routes of tokens, and the bootstrap. */
export function tokenRoutes(context: RouteContext): readonly TypedRoute[] {
  const { requester, clock } = context;
  return [
    {
      path: '/v1/acl/bootstrap',
      summary: 'Creates the bootstrap token, which has all permissions.',
      methods: { PUT: (request) => bootstrap(context, request) },
    },
    {
      path: '/v1/acl/tokens',
      summary: 'Lists tokens.',
      methods: {
        GET: (request) => {
          const filter = filterOf(request);
          // Filter the answer, too: a server also matches links to deleted policies and roles.
          const isWanted = tokenMatcher(filter);
          return answerRead(context, request, {
            endpoint: tokenList,
            query: filter,
            answer: (all) => {
              const living = all.filter((one) => !isExpired(one, clock.wallMs()));
              return json(living.filter(isWanted).map(tokenView));
            },
          });
        },
      },
    },
    {
      path: '/v1/acl/token',
      summary: 'Creates a token.',
      methods: {
        PUT: async (request) => {
          const body = await bodyOf(request, tokenBody, 'Token');
          return await createToken(context, request, definitionOf(body, context));
        },
      },
    },
    {
      path: '/v1/acl/token/self',
      summary: 'Reads the token of the request.',
      methods: {
        GET: (request) =>
          readToken(context, request, {
            endpoint: tokenSelf,
            query: { secretId: request.token || anonymousToken.secretId },
          }),
      },
    },
    {
      path: '/v1/acl/token/:accessor/clone',
      summary: 'Creates a token with the permissions of another.',
      methods: { PUT: (request) => cloneToken(context, request) },
    },
    {
      path: '/v1/acl/token/*',
      summary: 'Reads, replaces or deletes a token.',
      methods: {
        GET: (request) =>
          readToken(context, request, {
            endpoint: tokenGet,
            query: { accessorId: request.requiredTail(MISSING) },
          }),
        PUT: (request) => updateToken(context, request),
        DELETE: async (request) => {
          const accessorId = request.requiredTail(MISSING);
          const isFound = await requester.write(tokenDelete, { accessorId }, request.options);
          return isFound ? json(true) : nothingDeleted('token', accessorId);
        },
      },
    },
  ];
}

/** The filter in the query. Throws if the query has more than one. */
function filterOf(request: ApiRequest): TokenFilter {
  const filter = {
    policyId: request.text('policy'),
    roleId: request.text('role'),
    authMethod: request.text('authmethod'),
    serviceName: request.text('servicename'),
  };
  if (Object.values(filter).filter((one) => one !== '').length <= 1) return filter;
  const reason = 'can only filter by one of policy, role, serviceName, or methodName at a time';
  throw new HttpError(500, reason);
}

async function readToken<Query>(
  context: RouteContext,
  request: ApiRequest,
  read: { readonly endpoint: ReadEndpoint<Query, readonly AclToken[]>; readonly query: Query },
): Promise<ApiResponse<api.AclToken>> {
  if (request.isOn('expanded')) return await readExpanded(context, request, read);
  return await answerRead(context, request, {
    ...read,
    answer: ([found]) =>
      found === undefined || isExpired(found, context.clock.wallMs())
        ? notFound('token', request.tail)
        : json(tokenView(found)),
  });
}

async function readExpanded<Query>(
  { requester, config, clock }: RouteContext,
  request: ApiRequest,
  {
    endpoint,
    query,
  }: { readonly endpoint: ReadEndpoint<Query, readonly AclToken[]>; readonly query: Query },
): Promise<ApiResponse<api.AclTokenExpanded>> {
  const { value } = await requester.read(endpoint, query, request.options);
  const [token] = value;
  if (token === undefined || isExpired(token, clock.wallMs()))
    return notFound('token', request.tail);
  const { accessorId } = token;
  const expansion = await requester.read(tokenExpansion, { accessorId }, request.options);
  return json(expandedTokenView(token, expansion.value, config));
}

/**
 * Converts a request body into a token definition. Missing ids are generated here and not in the
 * log command, so that a retried write does not create a second token.
 */
function definitionOf(body: TokenBody, context: RouteContext): TokenDefinition {
  const createTimeMs = context.clock.wallMs();
  const { lifetimeMs, ...definition } = body;
  if (definition.authMethod !== '') {
    throw new HttpError(500, 'AuthMethod field is disallowed outside of login');
  }
  if (lifetimeMs < 0) throw new HttpError(500, 'Token Expiration TTL should be > 0');
  if (lifetimeMs > 0 && definition.expirationTimeMs > 0) {
    const reason = 'Token Expiration TTL and Expiration Time cannot both be set';
    throw new HttpError(500, reason);
  }
  return {
    ...definition,
    accessorId: definition.accessorId || randomUuid(context.rng),
    secretId: definition.secretId || randomUuid(context.rng),
    createTimeMs,
    expirationTimeMs: lifetimeMs > 0 ? createTimeMs + lifetimeMs : definition.expirationTimeMs,
  };
}

async function createToken(
  context: RouteContext,
  request: ApiRequest,
  definition: TokenDefinition,
): Promise<ApiResponse<api.AclToken>> {
  const written = await context.requester.write(tokenCreate, definition, request.options);
  return await showWritten(context, request, written);
}

/** Answers with the written token as a read would show it. */
async function showWritten(
  { requester }: RouteContext,
  request: ApiRequest,
  written: AclToken,
): Promise<ApiResponse<api.AclToken>> {
  const { accessorId } = written;
  const reading = requester.read(tokenGet, { accessorId }, request.options);
  return json(tokenView(await readBack(reading, written)));
}

async function updateToken(
  context: RouteContext,
  request: ApiRequest,
): Promise<ApiResponse<api.AclToken>> {
  const accessorId = request.requiredTail(MISSING);
  const { lifetimeMs, ...body } = await bodyOf(request, tokenBody, 'Token');
  if (body.accessorId !== '' && body.accessorId.toLowerCase() !== accessorId.toLowerCase()) {
    throw new HttpError(400, 'Token Accessor ID in URL and payload do not match');
  }
  if (lifetimeMs !== 0) throw new HttpError(500, `Cannot change expiration time of ${accessorId}`);
  const token = { ...body, accessorId, createTimeMs: 0 };
  const update = { token, nowMs: context.clock.wallMs() };
  const written = await sendUpdate(context.requester, request, update, {
    plain: tokenUpdate,
    cas: tokenCas,
  });
  return await showWritten(context, request, written);
}

async function cloneToken(
  context: RouteContext,
  request: ApiRequest,
): Promise<ApiResponse<api.AclToken>> {
  const { Description: description } = await request.optionalJson(cloneBody);
  const accessorId = request.parameter('accessor');
  const { value } = await context.requester.read(tokenGet, { accessorId }, request.options);
  const [original] = value;
  const nowMs = context.clock.wallMs();
  if (original === undefined || isExpired(original, nowMs)) {
    return notFound('token', accessorId);
  }
  if (original.authMethod !== '') {
    return text(500, 'Cannot clone a token created from an auth method');
  }
  return await createToken(context, request, {
    ...original,
    accessorId: randomUuid(context.rng),
    secretId: randomUuid(context.rng),
    description: description || original.description,
    createTimeMs: nowMs,
  });
}

async function bootstrap(
  context: RouteContext,
  request: ApiRequest,
): Promise<AnswerTo<'PUT /v1/acl/bootstrap'>> {
  const { BootstrapSecret: secret } = await request.optionalJson(bootstrapBody);
  const token: TokenDefinition = {
    ...emptyToken,
    accessorId: randomUuid(context.rng),
    secretId: secret || randomUuid(context.rng),
    description: BOOTSTRAP_DESCRIPTION,
    policies: [{ id: managementPolicy.id, name: '' }],
    createTimeMs: context.clock.wallMs(),
  };
  // A bootstrap comes before any token exists, so ignore a token in the request.
  const options = { ...request.options, token: '' };
  const made = await context.requester.serve(aclBootstrap, token, options);
  if (made.token === undefined) {
    const reason = `ACL bootstrap no longer allowed (reset index: ${made.resetIndex})`;
    return text(403, `Permission denied: ${reason}`);
  }
  const policies = [{ id: managementPolicy.id, name: managementPolicy.name }];
  return json({ ID: made.token.secretId, ...tokenView({ ...made.token, policies }) });
}
