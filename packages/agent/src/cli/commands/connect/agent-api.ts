import { Buffer } from 'node:buffer';
import type { AgentApi } from '@konsul/discovery';
import type { CommandClient } from '../../http-client.js';

/** Statuses that the callers of {@link agentApi} handle themselves. */
const HANDLED = [400, 403, 404, 429, 500, 503];

/**
 * Adapts the command line's API client to the interface by which proxies and gateways call the
 * agent.
 */
export function agentApi(client: CommandClient, address: string): AgentApi {
  return {
    address,
    async send({ method = 'GET', path, body, signal }) {
      const url = new URL(path, 'http://agent');
      const { status, headers, ...answer } = await client.sendUntyped({
        ...{ method, signal, accepts: HANDLED },
        path: url.pathname.replace(/^\/v1\//, ''),
        query: Object.fromEntries(url.searchParams),
        ...(body === undefined ? {} : { body }),
      });
      return {
        status,
        index: Number(headers['x-consul-index'] ?? 0),
        hash: String(headers['x-consul-contenthash'] ?? ''),
        text: Buffer.from(answer.body).toString(),
      };
    },
  };
}
