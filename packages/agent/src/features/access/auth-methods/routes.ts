import type * as api from '@konsul/client/api';
import { formatGoDuration } from '@konsul/runtime/core/internal';
import { randomUuid } from '@konsul/runtime/internal';
import { answerRead } from '../../../kit/http/answer-read.js';
import type { ApiRequest } from '../../../kit/http/api-request.js';
import { type ApiResponse, json, text } from '../../../kit/http/api-response.js';
import { HttpError } from '../../../kit/http/http-error.js';
import type { TypedRoute } from '../../../kit/http/typed-route.js';
import { type PlainIn, plainView } from '../../../kit/plain-views.js';
import type { RouteContext } from '../../route-context.js';
import { importRoute } from '../acl/import-routes.js';
import { bodyOf } from '../acl/named-routes.js';
import { notFound, nothingDeleted } from '../acl/not-found.js';
import { authMethodBody, bindingRuleBody } from './auth-method-body.js';
import {
  authMethodDelete,
  authMethodGet,
  authMethodList,
  authMethodSet,
  bindingRuleCreate,
  bindingRuleDelete,
  bindingRuleGet,
  bindingRuleImport,
  bindingRuleList,
  bindingRuleUpdate,
} from './endpoints.js';
import { loginRoutes } from './login-routes.js';
import { type AuthMethod, authMethodFields, type BindingRule, bindingRuleFields } from './model.js';

/**
 * The routes of auth methods, binding rules and logins. While access control is off, this list is
 * empty, and the routes of the `acl` feature answer for these paths.
 */
export function authMethodRoutes(context: RouteContext): readonly TypedRoute[] {
  return context.config.acl.isEnabled === true
    ? [...methodRoutes(context), ...ruleRoutes(context), ...loginRoutes(context)]
    : [];
}

const NO_METHOD = 'Missing auth method name';

function methodRoutes(context: RouteContext): readonly TypedRoute[] {
  return [
    {
      path: '/v1/acl/auth-methods',
      summary: 'Lists auth methods.',
      methods: {
        GET: (request) =>
          answerRead(context, request, {
            endpoint: authMethodList,
            query: { id: '', name: '' },
            answer: (all) => json(all.map(authMethodInListView)),
          }),
      },
    },
    {
      path: '/v1/acl/auth-method',
      summary: 'Creates or replaces an auth method.',
      methods: { PUT: (request) => setMethod(context, request, '') },
    },
    {
      path: '/v1/acl/auth-method/*',
      summary:
        'Reads, replaces or deletes an auth method; a deletion also removes its rules and tokens.',
      methods: {
        GET: (request) =>
          answerRead(context, request, {
            endpoint: authMethodGet,
            query: { id: '', name: request.requiredTail(NO_METHOD) },
            answer: ([found]) =>
              found === undefined
                ? text(404, 'Requested auth method does not exist: ACL not found')
                : json(authMethodView(found)),
          }),
        PUT: (request) => setMethod(context, request, request.requiredTail(NO_METHOD)),
        DELETE: async (request) => {
          const name = request.requiredTail(NO_METHOD);
          const isFound = await context.requester.write(
            authMethodDelete,
            { name },
            request.options,
          );
          return isFound ? json(true) : nothingDeleted('auth method', '');
        },
      },
    },
  ];
}

async function setMethod(
  { requester }: RouteContext,
  request: ApiRequest,
  name: string,
): Promise<ApiResponse<api.AclAuthMethod>> {
  const body = await bodyOf(request, authMethodBody, 'AuthMethod');
  if (name !== '' && body.name !== '' && body.name.toLowerCase() !== name.toLowerCase()) {
    throw new HttpError(400, 'AuthMethod Name in URL and payload do not match');
  }
  const definition = { ...body, name: body.name || name };
  return json(authMethodView(await requester.write(authMethodSet, definition, request.options)));
}

const NO_RULE = 'Missing binding rule ID';

function ruleRoutes(context: RouteContext): readonly TypedRoute[] {
  const { requester } = context;
  return [
    {
      path: '/v1/acl/binding-rules',
      summary: 'Lists binding rules.',
      methods: {
        GET: (request) => {
          const method = request.text('authmethod').toLowerCase();
          return answerRead(context, request, {
            endpoint: bindingRuleList,
            query: { id: '', name: method },
            answer: (rules) => json(rules.map(bindingRuleView)),
          });
        },
      },
    },
    {
      path: '/v1/acl/binding-rule',
      summary: 'Creates a binding rule.',
      methods: {
        PUT: async (request) => {
          const body = await bodyOf(request, bindingRuleBody, 'BindingRule');
          if (body.id !== '') {
            throw new HttpError(400, 'Cannot specify the ID when creating a new binding rule');
          }
          const definition = { ...body, id: randomUuid(context.rng) };
          const written = await requester.write(bindingRuleCreate, definition, request.options);
          return json(bindingRuleView(written));
        },
      },
    },
    {
      path: '/v1/acl/binding-rule/*',
      summary: 'Reads, replaces or deletes a binding rule.',
      methods: {
        GET: (request) =>
          answerRead(context, request, {
            endpoint: bindingRuleGet,
            query: { id: request.requiredTail(NO_RULE), name: '' },
            answer: ([found]) =>
              found === undefined
                ? notFound('binding rule', request.tail)
                : json(bindingRuleView(found)),
          }),
        PUT: async (request) => {
          const id = request.requiredTail(NO_RULE);
          const body = await bodyOf(request, bindingRuleBody, 'BindingRule');
          if (body.id !== '' && body.id.toLowerCase() !== id.toLowerCase()) {
            throw new HttpError(400, 'BindingRule ID in URL and payload do not match');
          }
          const written = await requester.write(
            bindingRuleUpdate,
            { ...body, id },
            request.options,
          );
          return json(bindingRuleView(written));
        },
        DELETE: async (request) => {
          const id = request.requiredTail(NO_RULE);
          const isFound = await requester.write(bindingRuleDelete, { id }, request.options);
          return isFound ? json(true) : nothingDeleted('binding rule', id);
        },
      },
    },
    importRoute(context, {
      word: 'auth-method',
      title: 'AuthMethod',
      body: authMethodBody,
      endpoint: authMethodSet,
      view: authMethodView,
    }),
    importRoute(context, {
      word: 'binding-rule',
      title: 'BindingRule',
      body: bindingRuleBody,
      endpoint: bindingRuleImport,
      view: bindingRuleView,
    }),
  ];
}

/** An auth method. */
export function authMethodView(method: AuthMethod): api.AclAuthMethod {
  const { CreateIndex, ModifyIndex, ...own } = authMethodInListView(method);
  return { ...own, Config: JSON.parse(method.config), CreateIndex, ModifyIndex };
}

/** An auth method as lists show it, without its configuration. */
export function authMethodInListView(method: AuthMethod): api.AclAuthMethodListEntry {
  const { maxTokenTtlMs, tokenLocality } = method;
  return {
    ...(plainView(authMethodFields, method) satisfies PlainIn<
      api.AclAuthMethod,
      typeof authMethodFields
    >),
    ...(maxTokenTtlMs === 0
      ? {}
      : ({
          MaxTokenTTL: formatGoDuration(maxTokenTtlMs * 1e6),
        } satisfies Partial<api.AclAuthMethod>)),
    ...(tokenLocality === ''
      ? {}
      : ({ TokenLocality: tokenLocality } satisfies Partial<api.AclAuthMethod>)),
    CreateIndex: method.createIndex,
    ModifyIndex: method.modifyIndex,
  };
}

/** A binding rule. */
export function bindingRuleView(rule: BindingRule): api.AclBindingRule {
  return {
    ...plainView(bindingRuleFields, rule),
    ...(rule.templateName === ''
      ? {}
      : ({ BindVars: { Name: rule.templateName } } satisfies Partial<api.AclBindingRule>)),
    CreateIndex: rule.createIndex,
    ModifyIndex: rule.modifyIndex,
  };
}
