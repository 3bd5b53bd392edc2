import type * as api from '@konsul/client/api';
import { answerRead } from '../../../kit/http/answer-read.js';
import { json } from '../../../kit/http/api-response.js';
import { HttpError } from '../../../kit/http/http-error.js';
import type { TypedRoute } from '../../../kit/http/typed-route.js';
import type { RouteContext } from '../../route-context.js';
import { type EnforcedRegion, regionExit, regionList } from './endpoints.js';

/** The routes that show the regions of a datacenter. They are written as config entries. */
export function regionRoutes(context: RouteContext): readonly TypedRoute[] {
  const { requester } = context;
  return [
    {
      path: '/v1/operator/regions',
      summary: 'Lists the regions that the datacenter enforces.',
      methods: {
        GET: async ({ options }) =>
          json((await requester.serve(regionList, {}, options)).map(regionView)),
      },
    },
    {
      path: '/v1/connect/region/*',
      summary: 'Whether regions let callers in this datacenter call a service in another one.',
      methods: {
        GET(request) {
          const target = request.text('target');
          if (target === '') throw new HttpError(400, 'Missing target: the datacenter to call');
          const from = request.datacenter || context.config.datacenter;
          return answerRead(context, request, {
            endpoint: regionExit,
            query: { service: request.requiredTail('Missing service name'), from, target },
            answer: (refusal) => json({ Allowed: refusal === '', Reason: refusal }),
          });
        },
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
