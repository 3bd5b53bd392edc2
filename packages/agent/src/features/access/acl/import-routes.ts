import { json } from '../../../kit/http/api-response.js';
import { HttpError } from '../../../kit/http/http-error.js';
import type { JsonReader } from '../../../kit/http/json-decode.js';
import type { Route } from '../../../kit/http/route.js';
import type { WriteEndpoint } from '../../../request/endpoint.js';
import { RequestError } from '../../../request/request-error.js';
import type { RouteContext } from '../../route-context.js';
import { importedTokenBody, policyBody, roleBody } from './acl-body.js';
import { bodyOf } from './named-routes.js';
import { policyView, roleView, tokenView } from './views.js';
import { policyImport, roleImport, tokenImport } from './write-endpoints.js';

/**
 * Describes the route that imports one kind of object (policies, roles or tokens) from another
 * cluster.
 */
export interface ImportKind<Definition, Value> {
  /** The last part of the path. */
  readonly word: string;
  /** The name of the kind in error messages. */
  readonly title: string;
  readonly body: JsonReader<Definition>;
  readonly endpoint: WriteEndpoint<Definition, Value>;
  view(value: Value): unknown;
}

/**
 * Routes that import policies, roles and tokens with the ids, times and secrets of their old
 * cluster.
 */
export function importRoutes(context: RouteContext): readonly Route[] {
  return [
    importRoute(context, {
      word: 'policy',
      title: 'Policy',
      body: policyBody,
      endpoint: policyImport,
      view: policyView,
    }),
    importRoute(context, {
      word: 'role',
      title: 'Role',
      body: roleBody,
      endpoint: roleImport,
      view: roleView,
    }),
    importRoute(context, {
      word: 'token',
      title: 'Token',
      body: importedTokenBody,
      endpoint: tokenImport,
      view: tokenView,
    }),
  ];
}

/** The route that imports one object. Importing the same object again changes nothing. */
export function importRoute<Definition, Value>(
  { gateway }: RouteContext,
  { word, title, body, endpoint, view }: ImportKind<Definition, Value>,
): Route {
  return {
    path: `/v1/acl/import/${word}`,
    summary: `Imports ${word.startsWith('a') ? 'an' : 'a'} ${word.replace('-', ' ')} unchanged from another cluster.`,
    methods: {
      PUT: async (request) => {
        const definition = await bodyOf(request, body, title);
        try {
          return json(view(await gateway.write(endpoint, definition, request.options)));
        } catch (error) {
          // Answer 400 when the object was refused, so that a client that imports many can tell a
          // bad object from a failing cluster.
          const isOfThisOne = error instanceof RequestError && error.code === 'INTERNAL';
          throw isOfThisOne ? new HttpError(400, error.detail) : error;
        }
      },
    },
  };
}
