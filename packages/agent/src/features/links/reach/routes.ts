import { json } from '../../../kit/http/api-response.js';
import type { TypedRoute } from '../../../kit/http/typed-route.js';
import type { RouteContext } from '../../route-context.js';
import { reachList } from './endpoints.js';
import { reachedDatacenterView } from './views.js';

/** The HTTP route that lists the other datacenters and how they are reached. */
export function reachRoutes({ requester }: RouteContext): readonly TypedRoute[] {
  return [
    {
      path: '/v1/operator/reach',
      summary:
        'The other datacenters that a server knows, each with the datacenters that calls go through, or the reasons why there is no route.',
      methods: {
        GET: async ({ options }) =>
          json((await requester.serve(reachList, {}, options)).map(reachedDatacenterView)),
      },
    },
  ];
}
