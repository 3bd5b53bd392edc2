import type * as api from '@konsul/client/api';
import type { ApiRequest } from '../../../kit/http/api-request.js';
import { type ApiResponse, json, text } from '../../../kit/http/api-response.js';
import { HttpError } from '../../../kit/http/http-error.js';
import { list, type ReadersOf, record, text as textField } from '../../../kit/http/json-decode.js';
import type { AnswerTo, RefusingRoute, TypedRoute } from '../../../kit/http/typed-route.js';
import type { AclDemand } from '../../../request/access-rule.js';
import type { RouteContext } from '../../route-context.js';
import { aclAuthorize, type RightQuestion } from './expansion.js';

/** The maximum number of rights that one request may ask about. */
const QUESTION_COUNT_MAX = 64;

const questions = list(
  record({
    Resource: textField,
    Segment: textField,
    Access: textField,
  } satisfies ReadersOf<api.AclAuthorizationRequest>),
);

const RESOURCES: readonly AclDemand['resource'][] = [
  'acl',
  'agent',
  'event',
  'intention',
  'key',
  'keyring',
  'mesh',
  'node',
  'operator',
  'peering',
  'query',
  'service',
  'session',
];

/** Routes that do not belong to one kind of object. */
export function otherRoutes(context: RouteContext): readonly TypedRoute[] {
  return [
    {
      path: '/v1/internal/acl/authorize',
      summary: 'Tells callers which of the listed permissions they have.',
      methods: { POST: (request) => authorize(context, request) },
    },
  ];
}

async function authorize(
  { requester }: RouteContext,
  request: ApiRequest,
): Promise<AnswerTo<'POST /v1/internal/acl/authorize'>> {
  const asked = await request.json(questions);
  if (asked.length > QUESTION_COUNT_MAX) {
    const reason = `Refusing to process more than ${QUESTION_COUNT_MAX} authorizations at once`;
    throw new HttpError(400, reason);
  }
  const unknown = asked.find(({ Resource }) => !RESOURCES.some((one) => one === Resource));
  if (unknown !== undefined) {
    throw new HttpError(400, `Invalid ACL resource requested: ${JSON.stringify(unknown.Resource)}`);
  }
  const sent = asked.map(questionOf);
  const { value } = await requester.read(aclAuthorize, sent, request.options);
  return json(asked.map((one, at) => ({ ...one, Allow: value[at]?.isAllowed === 1 })));
}

/** As in Consul, the letter case of `Access` does not matter, and only keys have `write-prefix`. */
function questionOf({
  Resource,
  Segment,
  Access,
}: Required<api.AclAuthorizationRequest>): RightQuestion {
  const isPrefix = Resource === 'key' && Access.toLowerCase() === 'write-prefix';
  const access = isPrefix ? 'write' : Access.toLowerCase();
  if (!/^(read|list|write)$/.test(access)) {
    throw new HttpError(400, `Invalid access level: ${JSON.stringify(Access)}`);
  }
  return { resource: Resource, name: Segment, access, isPrefix, isAllowed: 0 };
}

/**
 * The API that access control had before policies existed. Old tools still call it, so these routes
 * answer that it was removed.
 */
export const legacyRoutes: readonly RefusingRoute[] = [
  'create',
  'update',
  'destroy/*',
  'info/*',
  'clone/*',
  'list',
].map((name) => {
  const path = `/v1/acl/${name.replace('/*', '')}`;
  const reason = `Endpoint ${path} for the legacy ACL system was removed in Consul 1.11.`;
  const gone = (): ApiResponse<never> => text(410, reason);
  return {
    path: `/v1/acl/${name}`,
    summary: 'Answers that Consul 1.11 removed this endpoint.',
    methods: { GET: gone, PUT: gone },
    rights: { GET: [], PUT: [] },
  };
});
