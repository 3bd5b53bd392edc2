import { answerRead } from '../../../kit/http/answer-read.js';
import type { ApiRequest } from '../../../kit/http/api-request.js';
import { type ApiResponse, json } from '../../../kit/http/api-response.js';
import type { TypedRoute } from '../../../kit/http/typed-route.js';
import type { RouteContext } from '../../route-context.js';
import { configGet } from './endpoints.js';

/** The lists of cluster peering, which Konsul lacks. Tools ask for them to learn that there is none. */
export function peeringRoutes(context: RouteContext): readonly TypedRoute[] {
  // Read an entry that every caller may see, so that the answer has an index and a blocking query waits.
  const listNothing = (request: ApiRequest): Promise<ApiResponse<readonly never[]>> =>
    answerRead(context, request, {
      endpoint: configGet,
      query: { kind: 'mesh', name: 'mesh' },
      answer: () => json([]),
    });
  return [
    {
      path: '/v1/peerings',
      summary: 'Always empty: Konsul has no cluster peering.',
      methods: { GET: listNothing },
    },
    {
      path: '/v1/exported-services',
      summary: 'Always empty: the config entry `exported-services` has no effect.',
      methods: { GET: listNothing },
    },
  ];
}
