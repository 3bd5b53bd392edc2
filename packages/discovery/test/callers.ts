import { once } from 'node:events';
import { request as httpRequest } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { text } from 'node:stream/consumers';
import axios from 'axios';
import got from 'got';
import { createServiceFetch } from '../src/fetch/index.js';
import { createServiceAgents, type ServiceAgentOptions } from '../src/http/index.js';

export interface Sent {
  /** Makes the request a POST. */
  readonly body?: string;
  readonly signal?: AbortSignal;
  /** The client's own time limit. */
  readonly timeoutMs?: number;
}

/** A client that returns the text of an answer with any status. */
export interface Caller extends AsyncDisposable {
  ask(url: string, sent?: Sent): Promise<string>;
}

const methodOf = (body: string | undefined) => (body === undefined ? 'GET' : 'POST');

/** Each client that goes through the agents of node:http, set up as its users would. */
export const CALLERS: Record<string, (options: ServiceAgentOptions) => Caller> = {
  'node:http'(options) {
    const agents = createServiceAgents(options);
    return {
      [Symbol.asyncDispose]: agents.close,
      async ask(url, { body, signal, timeoutMs } = {}) {
        const [send, agent] = url.startsWith('https')
          ? [httpsRequest, agents.https]
          : [httpRequest, agents.http];
        const request = send(url, { agent, method: methodOf(body), signal, timeout: timeoutMs });
        request.on('timeout', () => request.destroy()).end(body);
        return await text((await once(request, 'response'))[0]);
      },
    };
  },
  axios(options) {
    const { http: httpAgent, https: httpsAgent, close } = createServiceAgents(options);
    const client = axios.create({ httpAgent, httpsAgent, proxy: false, validateStatus: null });
    return {
      [Symbol.asyncDispose]: close,
      async ask(url, { body: data, signal, timeoutMs: timeout = 0 } = {}) {
        return (
          await client<string, { data: string }, unknown>(url, {
            method: methodOf(data),
            data,
            timeout,
            ...(signal && { signal }),
          })
        ).data;
      },
    };
  },
  got(options) {
    const agent = createServiceAgents(options);
    const client = got.extend({ agent, retry: { limit: 0 }, throwHttpErrors: false });
    return {
      [Symbol.asyncDispose]: agent.close,
      ask: (url, { body, signal, timeoutMs } = {}) =>
        client(url, {
          method: methodOf(body),
          body,
          signal,
          timeout: timeoutMs ? { request: timeoutMs } : {},
        }).text(),
    };
  },
  createServiceFetch(options) {
    const fetch = createServiceFetch(options);
    return {
      [Symbol.asyncDispose]: fetch.close,
      async ask(
        url,
        { body, timeoutMs, signal = timeoutMs ? AbortSignal.timeout(timeoutMs) : null } = {},
      ) {
        return await (
          await fetch(url, { method: methodOf(body), body: body ?? null, signal })
        ).text();
      },
    };
  },
};
