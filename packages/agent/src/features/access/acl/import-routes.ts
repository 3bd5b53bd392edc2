import type { ApiRequest } from '../../../kit/http/api-request.js';
import { type ApiResponse, json } from '../../../kit/http/api-response.js';
import { errorHeader, HttpError } from '../../../kit/http/http-error.js';
import type { JsonReader } from '../../../kit/http/json-decode.js';
import type { TypedRoute } from '../../../kit/http/typed-route.js';
import type { WriteEndpoint } from '../../../request/endpoint.js';
import { RequestError } from '../../../request/request-error.js';
import type { RouteContext } from '../../route-context.js';
import { importedTokenBody, policyBody, roleBody } from './acl-body.js';
import { bodyOf } from './named-routes.js';
import { policyView, roleView, tokenView } from './views.js';
import { policyImport, roleImport, tokenImport } from './write-endpoints.js';

/** Describes how one kind of object is imported from another cluster. */
export interface ImportKind<Word, Definition, Value, View> {
  /** The last part of the path. */
  readonly word: Word;
  /** The name of the kind in error messages. */
  readonly title: string;
  readonly body: JsonReader<Definition>;
  readonly endpoint: WriteEndpoint<Definition, Value>;
  view(value: Value): View;
}

interface ImportRoute<Word extends string, View> {
  readonly path: `/v1/acl/import/${Word}`;
  readonly summary: string;
  readonly methods: { PUT(request: ApiRequest): Promise<ApiResponse<View>> };
}

/**
 * Routes that import policies, roles and tokens with the ids, times and secrets of their old
 * cluster.
 */
export function importRoutes(context: RouteContext): readonly TypedRoute[] {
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
export function importRoute<const Word extends string, Definition, Value, View>(
  { requester }: RouteContext,
  { word, title, body, endpoint, view }: ImportKind<Word, Definition, Value, View>,
): ImportRoute<Word, View> {
  return {
    path: `/v1/acl/import/${word}`,
    summary: `Imports ${word.startsWith('a') ? 'an' : 'a'} ${word.replace('-', ' ')} unchanged from another cluster.`,
    methods: {
      PUT: async (request) => {
        const definition = await bodyOf(request, body, title);
        try {
          return json(view(await requester.write(endpoint, definition, request.options)));
        } catch (error) {
          // Answer 400 when the object was refused, so that a client that imports many can tell a
          // bad object from a failing cluster.
          const isOfThisOne = error instanceof RequestError && error.code === 'INTERNAL';
          if (!isOfThisOne) throw error;
          const code = error.reason === 'INTERNAL' ? 'INVALID' : error.reason;
          throw new HttpError(400, error.detail, errorHeader(code));
        }
      },
    },
  };
}
