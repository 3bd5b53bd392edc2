import { json } from '../../../kit/http/api-response.js';
import { HttpError } from '../../../kit/http/http-error.js';
import type { TypedRoute } from '../../../kit/http/typed-route.js';
import type { RouteContext } from '../../route-context.js';
import { statusLeader, statusPeers, statusReady } from './endpoints.js';

/**
 * Routes that name the leader and the servers of the Raft group, and the readiness probe of servers.
 * No answer carries an index.
 */
export function statusRoutes({ requester }: RouteContext): readonly TypedRoute[] {
  return [
    {
      path: '/v1/status/leader',
      summary: 'The address of the leader.',
      methods: {
        GET: async ({ options }) => json(await requester.serve(statusLeader, {}, options)),
      },
    },
    {
      path: '/v1/status/peers',
      summary: 'The addresses of the servers in the Raft group.',
      methods: {
        GET: async ({ options }) => json(await requester.serve(statusPeers, {}, options)),
      },
    },
    {
      path: '/v1/status/ready',
      summary:
        'The readiness probe of a server: 503 with the reason unless it keeps up with a leader, and votes or is a read replica. A client agent asks one of its servers.',
      methods: {
        GET: async ({ options }) => {
          const reason = await requester.serve(statusReady, {}, options);
          if (reason !== '') throw new HttpError(503, `Not ready: ${reason}`);
          return json(true);
        },
      },
    },
  ];
}
