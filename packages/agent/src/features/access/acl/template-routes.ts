import type * as api from '@konsul/client/api';
import type { ApiRequest } from '../../../kit/http/api-request.js';
import { type ApiResponse, json, text } from '../../../kit/http/api-response.js';
import { type ReadersOf, record, text as textField } from '../../../kit/http/json-decode.js';
import type { TypedRoute } from '../../../kit/http/typed-route.js';
import type { RouteContext } from '../../route-context.js';
import { policyGet } from './endpoints.js';
import { findTemplate, type PolicyTemplate, policyTemplates } from './rules/templates.js';
import { previewView, templateView } from './views.js';

const variables = record({ Name: textField } satisfies ReadersOf<
  api.BodyOf<'POST /v1/acl/templated-policy/preview/*name'>
>);

/** The routes of templated policies. */
export function templateRoutes(context: RouteContext): readonly TypedRoute[] {
  return [
    {
      path: '/v1/acl/templated-policies',
      summary: 'Lists the policy templates.',
      methods: {
        GET: async (request) => {
          await demandRead(context, request);
          const views = policyTemplates.map((one) => [one.name, templateView(one)] as const);
          return json(Object.fromEntries(views));
        },
      },
    },
    {
      path: '/v1/acl/templated-policy/name/*',
      summary: 'Reads a policy template.',
      methods: {
        GET: (request) =>
          withTemplate(context, request, async (template) => json(templateView(template))),
      },
    },
    {
      path: '/v1/acl/templated-policy/preview/*',
      summary: 'Shows the policy that a template produces for a name.',
      methods: {
        POST: (request) =>
          withTemplate(context, request, async (template) => {
            const { Name: name } = await request.optionalJson(variables);
            return template.isNamed && name === ''
              ? text(
                  400,
                  `validation error for templated policy "${template.name}": no Name is set`,
                )
              : json(previewView(template, name));
          }),
      },
    },
  ];
}

async function withTemplate<Body>(
  context: RouteContext,
  request: ApiRequest,
  answer: (template: PolicyTemplate) => Promise<ApiResponse<Body>>,
): Promise<ApiResponse<Body>> {
  await demandRead(context, request);
  const name = request.requiredTail('Missing templated policy Name');
  const template = findTemplate(name);
  return template === undefined
    ? text(404, `Invalid templated policy Name: ${JSON.stringify(name)}`)
    : await answer(template);
}

/**
 * Rejects unless the caller may read policies. It finds that out by looking for a policy with the
 * caller's token. Templates are not secret, but the API requires the same right for them.
 */
async function demandRead({ requester }: RouteContext, request: ApiRequest): Promise<void> {
  await requester.read(policyGet, { id: '', name: '' }, request.options);
}
