import type * as api from '@konsul/client/api';
import { json } from '../../../kit/http/api-response.js';
import type { TypedRoute } from '../../../kit/http/typed-route.js';
import type { RouteContext } from '../../route-context.js';
import { type EnforcedRegion, regionList } from './endpoints.js';

/** The route that shows the regions of a datacenter. They are written as config entries. */
export function regionRoutes({ requester }: RouteContext): readonly TypedRoute[] {
  return [
    {
      path: '/v1/operator/regions',
      summary: 'Lists the regions that the datacenter enforces.',
      methods: {
        GET: async ({ options }) =>
          json((await requester.serve(regionList, {}, options)).map(regionView)),
      },
    },
  ];
}

function regionView({ region, isDeclared }: EnforcedRegion): api.EnforcedRegion {
  return {
    Name: region.name,
    Datacenters: region.datacenters,
    KeyPrefixes: region.keyPrefixes,
    Services: region.services,
    MatchesEntry: isDeclared,
  };
}
