import type { CheckRegistration } from '../../../config/definitions.js';
import type { ApiRequest } from '../../../kit/http/api-request.js';
import { HttpError } from '../../../kit/http/http-error.js';
import type { HttpConfig } from '../../../kit/http/route.js';

const REFUSAL =
  'Permission denied: a script check from another machine needs a token of its own, a client certificate, or its network in http_config.allow_write_http_from';

/**
 * Refuses to run a program for an unknown caller on another machine. The agent's default token
 * and the anonymous one say nothing about the caller.
 *
 * @throws HttpError 403
 */
export async function refuseRemoteScripts(
  { enableScriptChecks, http }: HttpConfig,
  request: ApiRequest,
  checks: readonly CheckRegistration[],
): Promise<void> {
  if (enableScriptChecks !== true || checks.every(({ args }) => args === undefined)) return;
  // The dispatcher has refused the writes from all other networks.
  if (http.allowWriteHttpFrom.length > 0) return;
  if (request.isFromThisMachine || request.hasClientCertificate) return;
  const bearer = request.ownToken === '' ? undefined : (await request.permissions()).bearer;
  if (bearer?.isAnonymous === false && bearer.unknownBecause === undefined) return;
  throw new HttpError(403, REFUSAL);
}
