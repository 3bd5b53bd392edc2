import { Answer } from '@konsul/client/fetch';
import type { AgentApi } from '@konsul/discovery';
import type { CommandClient } from '../../http-client.js';

/**
 * Adapts the command line's API client to the interface by which proxies and gateways call the
 * agent.
 */
export function agentApi(client: CommandClient, address: string): AgentApi {
  return {
    address,
    async send({ method = 'GET', path: target, body, signal }) {
      const defaults = {
        token: undefined,
        headers: {},
        timeoutMs: undefined,
        onData: undefined,
        isBackground: false,
      };
      const answer = new Answer(
        await client.exchange({ ...defaults, method, target, body, signal }),
      );
      return {
        status: answer.status,
        index: answer.index,
        hash: answer.position.hash ?? '',
        text: answer.text(),
        code: answer.header('X-Konsul-Error'),
      };
    },
  };
}
