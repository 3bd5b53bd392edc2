import type { ApiRequest } from '../../../kit/http/api-request.js';
import { HttpError } from '../../../kit/http/http-error.js';
import { indexParameter } from '../../../kit/http/index-parameter.js';
import type { WriteEndpoint } from '../../../request/endpoint.js';
import { hasReason, RequestError } from '../../../request/request-error.js';
import type { Requester } from '../../../request/requester.js';
import type { Indexed } from '../../../store/indexed.js';
import type { CasEndpoint } from './conditional-updates.js';

/** The ways to replace a policy, role or token. */
export interface Updating<Update, Item> {
  readonly plain: WriteEndpoint<Update, Item>;
  readonly cas: CasEndpoint<Update, Item>;
}

/** Replaces an item. @throws HttpError 409 if the request has `?cas`, and the item another index. */
export async function sendUpdate<Update, Item extends Indexed>(
  requester: Requester,
  request: ApiRequest,
  update: Update,
  { plain, cas }: Updating<Update, Item>,
): Promise<Item> {
  const { options } = request;
  if (!request.query.has('cas')) return await requester.write(plain, update, options);
  const expectedIndex = indexParameter(request, 'cas');
  try {
    return await requester.write(cas, { update, expectedIndex }, options);
  } catch (error) {
    if (!(error instanceof RequestError && hasReason(error, 'CONFLICT'))) throw error;
    throw new HttpError(409, error.detail);
  }
}
