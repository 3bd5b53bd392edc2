import { json } from '../../kit/http/api-response.js';
import type { Route } from '../../kit/http/route.js';
import type { RouteContext } from '../route-context.js';
import { statusLeader, statusPeers } from './endpoints.js';

/**
 * Routes that name the leader and the servers of the Raft group. Neither answer carries an index.
 */
export function statusRoutes({ gateway }: RouteContext): readonly Route[] {
  return [
    {
      path: '/v1/status/leader',
      summary: 'The address of the leader.',
      methods: {
        GET: async ({ options }) => json(await gateway.serve(statusLeader, {}, options)),
      },
    },
    {
      path: '/v1/status/peers',
      summary: 'The addresses of the servers in the Raft group.',
      methods: {
        GET: async ({ options }) => json(await gateway.serve(statusPeers, {}, options)),
      },
    },
  ];
}
