import type { ApiRequest } from '../../../kit/http/api-request.js';
import { json, text } from '../../../kit/http/api-response.js';
import { errorHeader } from '../../../kit/http/http-error.js';
import type { AnswerTo, TypedRoute } from '../../../kit/http/typed-route.js';
import type { RouteContext } from '../../route-context.js';
import { tokenSelf } from '../acl/endpoints.js';
import { bodyOf } from '../acl/named-routes.js';
import { tokenView } from '../acl/views.js';
import { loginBody } from './auth-method-body.js';
import { aclLogin } from './endpoints.js';
import { aclLogout } from './token-writes.js';

/** The routes for login and logout. */
export function loginRoutes(context: RouteContext): readonly TypedRoute[] {
  return [
    {
      path: '/v1/acl/login',
      summary: 'Makes a token for a caller who proves an identity to an auth method.',
      methods: { POST: (request) => login(context, request) },
    },
    {
      path: '/v1/acl/logout',
      summary: 'Deletes the token of the request, if a login made it.',
      methods: { POST: (request) => logout(context, request) },
    },
  ];
}

async function login(
  { requester }: RouteContext,
  request: ApiRequest,
): Promise<AnswerTo<'POST /v1/acl/login'>> {
  const body = await bodyOf(request, loginBody, 'Login');
  // A login comes before the caller has a token, so ignore a token in the request.
  const token = await requester.serve(aclLogin, body, { ...request.options, token: '' });
  const { secretId } = token;
  // Read the new token back, using its own secret, so that the response includes the names of its
  // roles and policies.
  const own = { ...request.options, token: secretId };
  const { value } = await requester.read(tokenSelf, { secretId }, own);
  return json(tokenView(value[0] ?? token));
}

async function logout(
  { requester }: RouteContext,
  request: ApiRequest,
): Promise<AnswerTo<'POST /v1/acl/logout'>> {
  const { token: secretId, options } = request;
  if (secretId === '') {
    return text(401, 'Supplied token does not exist: ACL not found', errorHeader('UNKNOWN_TOKEN'));
  }
  const { value } = await requester.read(tokenSelf, { secretId }, options);
  const accessorId = value[0]?.accessorId ?? '';
  await requester.write(aclLogout, { accessorId }, options);
  return json(true);
}
