import type { CheckRegistration } from '../../../config/definitions.js';
import type { ApiRequest } from '../../../kit/http/api-request.js';
import { type ApiResponse, withHeaders } from '../../../kit/http/api-response.js';
import type { JsonReader } from '../../../kit/http/json-decode.js';

// Consul accepts these inputs. Konsul does, too, and says in a header that they have no effect.

/** Reads whether a node has a region or a zone. Any value is accepted. */
export const localityBody: JsonReader<boolean> = {
  zero: false,
  read: (value) => Object.values(value ?? {}).some(Boolean),
};

/** The notice for a write of nodes with a region or a zone. */
export const LOCALITY_NOTICE = "a node's Locality is not stored; use its metadata instead";

/** Adds a notice to the answer if a check names a container, but no program to run in it. */
export function noteUnusedContainer(
  request: ApiRequest,
  checks: readonly CheckRegistration[],
): void {
  if (checks.some((check) => check.dockerContainerId !== undefined && check.args === undefined)) {
    request.noteNoEffect('DockerContainerID has no effect without Args');
  }
}

/** Adds a notice to the answer if the request has `?merge-central-config`. */
export function withMergeNotice<Body>(
  request: ApiRequest,
  answer: Promise<ApiResponse<Body>>,
): Promise<ApiResponse<Body>> {
  if (!request.query.has('merge-central-config')) return answer;
  const notice =
    'merge-central-config: proxies are shown as registered, without proxy-defaults and service-defaults';
  return answer.then((response) => withHeaders(response, { 'X-Konsul-No-Effect': notice }));
}
