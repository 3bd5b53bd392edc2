import type { ApiRequest } from '../../../kit/http/api-request.js';
import { type ApiResponse, withHeaders } from '../../../kit/http/api-response.js';
import type { HttpHeaders } from '../../../kit/http/http-error.js';
import type { JsonReader } from '../../../kit/http/json-decode.js';

// Consul acts on these inputs. Konsul accepts them, and says in a header that they have no effect.

/** Reads whether a node has a region or a zone. Any value is accepted. */
export const localityBody: JsonReader<boolean> = {
  zero: false,
  read: (value) => Object.values(value ?? {}).some(Boolean),
};

/** The headers of the answer to a write of nodes. */
export function localityNotice(isGiven: boolean): HttpHeaders {
  if (!isGiven) return {};
  return { 'X-Konsul-No-Effect': "a node's Locality is not stored; use its metadata instead" };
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
