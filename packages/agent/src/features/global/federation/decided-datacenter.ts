import type { ApiRequest } from '../../../kit/http/api-request.js';
import { errorHeader, HttpError } from '../../../kit/http/http-error.js';
import type { RouteContext } from '../../route-context.js';
import { aclReplication } from './acl-replication.js';

/**
 * Returns the datacenter whose configuration a request wants to change or see. A remote datacenter
 * is allowed only if it has access control: otherwise it could not check the caller, and anybody
 * could change it from here.
 *
 * @throws HttpError 403 with a text that says what to do instead.
 */
export async function decidedDatacenter(
  { requester, config }: Pick<RouteContext, 'requester' | 'config'>,
  { options }: ApiRequest,
): Promise<string> {
  const datacenter = (options.datacenter || config.datacenter).toLowerCase();
  if (datacenter === config.datacenter) return datacenter;
  const { isGuarded } = await requester.serve(aclReplication, {}, { ...options, token: '' });
  if (isGuarded) return datacenter;
  const reason = 'without access control this is decided there alone';
  throw new HttpError(403, `Ask an agent of "${datacenter}": ${reason}`, errorHeader('LOCAL_ONLY'));
}
