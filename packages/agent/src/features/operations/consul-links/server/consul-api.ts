import type { HttpResponse } from '@konsul/client/fetch';
import { type Connection, createHttpTransport } from '@konsul/client/internal';
import type { Clock } from '@konsul/runtime';
import { type ConsulLinkSettings, linkUrlOf } from '../../../../config/consul-link-settings.js';
import { RequestError } from '../../../../request/request-error.js';
import type { TextMap } from '../../../data/catalog/model.js';
import { type AgentRequest, ANSWER_BYTES_MAX, ConsulAgent } from './consul-agent.js';

const ERROR_LENGTH_MAX = 300;
/** Consul and the proxies before it resolve such a segment, which leads to another route. */
const DOT_SEGMENT = /(?:\/|%2f|%5c)\.{1,2}(?:\/|%2f|%5c|$)/i;

/** Parameters of a query. An empty value is a flag. */
export type Parameters = readonly (readonly [name: string, value: string])[];

/** A request to Consul. */
export interface ConsulRequest extends Pick<AgentRequest, 'kind' | 'isWanted'> {
  /** The path below `/v1/`, percent-encoded. */
  readonly path: string;
  readonly parameters?: Parameters | undefined;
  /** A caller's token, which is empty for an anonymous one; or the link's own. */
  readonly token: string | typeof LINK_TOKEN;
  /** Makes the request a `PUT`. It must be safe to repeat. */
  readonly body?: object;
}

export const LINK_TOKEN: unique symbol = Symbol('the token of the link');

type AgentConnection = Pick<Connection, 'send' | 'close'>;
type Connect = (url: string, settings: ConsulLinkSettings) => AgentConnection;

/** The HTTP API of the agents of one datacenter of Consul. */
export class ConsulApi {
  readonly settings: ConsulLinkSettings;
  readonly datacenter: string;
  readonly #connect: Connect;
  readonly #agents: readonly (readonly [url: string, agent: ConsulAgent])[];
  /** Opened at the first use, so that a missing file fails calls and not the server's start. */
  readonly #connections = new Map<string, AgentConnection>();
  /** The position of the agent to try first. */
  #first = 0;
  #isClosed = false;

  constructor(settings: ConsulLinkSettings, clock: Clock, connect: Connect = connectByHttp) {
    this.settings = settings;
    this.datacenter = settings.datacenter.toLowerCase();
    this.#connect = connect;
    this.#agents = Array.from(new Set(settings.addresses.map(linkUrlOf)), (url) => [
      url,
      new ConsulAgent(async (request) => await this.#connectionTo(url).send(request), clock),
    ]);
  }

  /**
   * Sends a request to one agent after the other, until one gives an answer below 500 other than
   * 429. If there is no better answer, the result is the 429, or the 500 with which Consul refuses
   * an invalid write.
   *
   * @throws RequestError `DATACENTER_UNREACHABLE` without such an answer, `CANCELLED` if the request
   * is not wanted any more, `INVALID` for a path with a dot segment.
   */
  async send(request: ConsulRequest): Promise<HttpResponse> {
    if (DOT_SEGMENT.test(request.path)) {
      const text = `a name with . or .. between slashes cannot be sent to "${this.datacenter}" (Consul)`;
      throw new RequestError('INVALID', text);
    }
    const agents = [...this.#agents.entries()];
    const reasons: string[] = [];
    let refusal: HttpResponse | undefined;
    let isCancelled = false;
    const isWanted = (): boolean => {
      isCancelled ||= !request.isWanted();
      return !isCancelled;
    };
    const sent = this.#agentRequestOf({ ...request, isWanted });
    for (const [at, [url, agent]] of [...agents.splice(this.#first), ...agents]) {
      if (!isWanted()) break;
      try {
        const response = await agent.send(sent);
        const { status } = response;
        if (status < 500 && status !== 429) return response;
        if (status === 429 || (status === 500 && request.body !== undefined)) refusal = response;
        reasons.push(`${new URL(url).host}: ${textOfError(response)}`);
      } catch (error) {
        if (isCancelled) break;
        const text = error instanceof Error ? error.message : String(error);
        const { host } = new URL(url);
        reasons.push(text.includes(host) ? text : `${host}: ${text}`);
      }
      if (this.#first === at) this.#first = (at + 1) % this.#agents.length;
    }
    if (isCancelled) throw new RequestError('CANCELLED', 'the caller gave up');
    if (refusal !== undefined) return refusal;
    const text = `Remote DC has no server currently reachable: "${this.datacenter}" (Consul; ${reasons.join('; ')})`;
    throw new RequestError('DATACENTER_UNREACHABLE', text);
  }

  close(): void {
    this.#isClosed = true;
    for (const connection of this.#connections.values()) connection.close();
    this.#connections.clear();
  }

  #agentRequestOf({
    path,
    parameters = [],
    token,
    body,
    kind,
    isWanted,
  }: ConsulRequest): AgentRequest {
    // Name the datacenter, so that a wrong address never gives another one's data.
    const query = [['dc', this.datacenter], ...parameters].map(([name, value]) =>
      value === '' ? name : `${name}=${encodeURIComponent(value ?? '')}`,
    );
    return {
      method: body === undefined ? 'GET' : 'PUT',
      target: `/v1/${path}?${query.join('&')}`,
      token: token === LINK_TOKEN ? undefined : token,
      body: body && JSON.stringify({ Datacenter: this.datacenter, ...body }),
      kind,
      isWanted,
    };
  }

  #connectionTo(url: string): AgentConnection {
    // A read that the close has cut off must not go on with the former settings.
    if (this.#isClosed) throw new Error('the link has been changed or removed');
    const connection = this.#connections.get(url) ?? this.#connect(url, this.settings);
    this.#connections.set(url, connection);
    return connection;
  }
}

function connectByHttp(agent: string, settings: ConsulLinkSettings): Connection {
  const { caFile, certFile, keyFile, serverName, isInsecure, token, tokenFile } = settings;
  const tls = { caFile, certFile, keyFile, serverName, isVerified: !isInsecure };
  return createHttpTransport({
    agent,
    token,
    tokenFile,
    answerBytesMax: ANSWER_BYTES_MAX,
    // The variables of this process are about this agent.
    env: {},
    tls: /^https:/i.test(agent) ? tls : undefined,
  });
}

/** The parameters that select nodes by their metadata. */
export function metaOf({ nodeMeta }: { readonly nodeMeta: TextMap }): Parameters {
  return Object.entries(nodeMeta).map(([name, value]) => ['node-meta', `${name}:${value}`]);
}

/** The number in a header `X-Consul-NAME`; 0 if there is none. */
export function numberIn(response: HttpResponse | undefined, name: string): number {
  const number = Number(response?.headers[`x-consul-${name}`]);
  return Number.isSafeInteger(number) && number > 0 ? number : 0;
}

/** The status and the beginning of the text of an answer. */
export function textOfError({ status, body }: HttpResponse): string {
  return `${status} ${new TextDecoder().decode(body.subarray(0, ERROR_LENGTH_MAX)).trim()}`;
}
