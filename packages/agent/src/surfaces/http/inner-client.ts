import type { IncomingMessage } from 'node:http';
import { Readable } from 'node:stream';
import type { Transport } from '@konsul/client/fetch';
import type { CancelSignal, TurnQueue } from '@konsul/runtime/internal';
import type { AgentRouteContext } from '../../features/operations/agent/local-agent.js';
import { allRoutes } from '../../features/registry.js';
import type { ApiResponse } from '../../kit/http/api-response.js';
import { wholeValue } from '../../kit/http/api-response.js';
import type { HttpHeaders } from '../../kit/http/http-error.js';
import { jsonListPieces, jsonPieces, partsOf } from '../../kit/http/json-text.js';
import { splitTarget } from '../../kit/http/url-path.js';
import { Dispatcher } from './dispatcher.js';

/** A request that the agent sends to its own HTTP API. */
export interface InnerRequest {
  /** Default `GET`. */
  readonly method?: string;
  readonly body?: Uint8Array | string | undefined;
  /** The path and query: `/v1/...`. */
  readonly target: string;
  /** The token's secret; empty: the agent's default token. */
  readonly token: string;
  readonly signal: CancelSignal;
}

export interface InnerAnswer {
  readonly status: number;
  readonly headers: HttpHeaders;
  readonly body: string;
}

/**
 * Calls the agent's own HTTP API directly, without a connection, so that no open port or
 * certificate is needed.
 */
export type InnerClient = (request: InnerRequest) => Promise<InnerAnswer>;

export function createInnerClient(context: AgentRouteContext, turns: TurnQueue): InnerClient {
  const dispatcher = new Dispatcher(context, { routes: allRoutes(context) });
  return async ({ method = 'GET', body = '', target, token, signal }) => {
    const headers = token === '' ? {} : { 'x-consul-token': token };
    const response = await dispatcher.answer({
      message: Object.assign(Readable.from([Buffer.from(body)]), {
        method,
        headers,
      }) as IncomingMessage,
      isOwn: true,
      target: splitTarget(target),
      callerAddress: '',
      signal,
    });
    return {
      status: response.status ?? 200,
      headers: response.headers ?? {},
      body: await bodyOf(response, turns),
    };
  };
}

/** The transport for an `ApiClient` of the agent's own API. `token` gives the default token of its calls. */
export function innerTransport(ask: InnerClient, token: () => string): Transport {
  return async ({ method, target, body, signal = new AbortController().signal, ...call }) => {
    const answer = await ask({ method, target, body, signal, token: call.token ?? token() });
    signal.throwIfAborted();
    const headers = Object.entries(answer.headers).map(([name, text]) => [
      name.toLowerCase(),
      text,
    ]);
    return {
      status: answer.status,
      headers: Object.fromEntries(headers),
      body: Buffer.from(answer.body),
    };
  };
}

async function bodyOf(response: ApiResponse, turns: TurnQueue): Promise<string> {
  if (response.type === 'bytes') return Buffer.from(response.bytes).toString();
  if (response.type !== 'json') return '';
  const { value, rest, frame } = response;
  const pieces =
    rest !== undefined && Array.isArray(value)
      ? jsonListPieces(partsOf(value, rest(turns)), 'compact', frame)
      : jsonPieces(wholeValue(response), 'compact');
  let body = '';
  for await (const piece of pieces) {
    if (body !== '') await turns.next();
    body += piece;
  }
  return body;
}
