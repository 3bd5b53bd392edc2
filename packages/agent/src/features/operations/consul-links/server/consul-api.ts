import { type Connection, createHttpTransport } from '@konsul/client';
import type { HttpRequest, HttpResponse } from '@konsul/client/fetch';
import { type ConsulLinkSettings, linkUrlOf } from '../../../../config/consul-link-settings.js';
import { RequestError } from '../../../../request/request-error.js';
import type { Parameters } from './consul-reads.js';

/** An answer is parsed in one turn of the event loop. */
const ANSWER_BYTES_MAX = 32 * 1024 * 1024;
/** The time that an agent may be silent, beyond the wait of a blocking query. */
const SILENCE_MS_MAX = 5000;
const ERROR_LENGTH_MAX = 300;
/** Consul and the proxies before it resolve such a segment, which leads to another route. */
const DOT_SEGMENT = /(?:\/|%2f|%5c)\.{1,2}(?:\/|%2f|%5c|$)/i;

/** A request to Consul. */
export interface ConsulRequest {
  /** The path below `/v1/`, percent-encoded. */
  readonly path: string;
  readonly parameters?: Parameters | undefined;
  /** A caller's token, which is empty for an anonymous one; or the link's own. */
  readonly token: string | typeof LINK_TOKEN;
  /** Makes the request a `PUT`. It must be safe to repeat. */
  readonly body?: object;
  readonly waitMs?: number;
  readonly signal: AbortSignal;
}

export const LINK_TOKEN: unique symbol = Symbol('the token of the link');

/** The HTTP API of the agents of one datacenter of Consul. */
export class ConsulApi {
  readonly settings: ConsulLinkSettings;
  readonly datacenter: string;
  /** Opened at the first use, so that a missing file fails calls and not the server's start. */
  readonly #connections = new Map<string, Connection>();
  /** The position of the address to try first. */
  #first = 0;
  #isClosed = false;

  constructor(settings: ConsulLinkSettings) {
    this.settings = settings;
    this.datacenter = settings.datacenter.toLowerCase();
  }

  /**
   * Sends a request to one agent after the other, until one gives an answer below 500. Consul
   * refuses an invalid write with 500, so a write gets that answer if there is no better one.
   *
   * @throws RequestError `DATACENTER_UNREACHABLE` if none does, `CANCELLED` after the signal,
   * `INVALID` for a path with a dot segment.
   */
  async send(request: ConsulRequest): Promise<HttpResponse> {
    if (DOT_SEGMENT.test(request.path)) {
      const text = `a name with . or .. between slashes cannot be sent to "${this.datacenter}" (Consul)`;
      throw new RequestError('INVALID', text);
    }
    const { addresses } = this.settings;
    const start = this.#first;
    const reasons: string[] = [];
    let refusal: HttpResponse | undefined;
    for (let count = 0; count < addresses.length; count += 1) {
      const at = (start + count) % addresses.length;
      const url = linkUrlOf(addresses[at] ?? '');
      try {
        const response = await this.#connectionTo(url).send(this.#httpRequestOf(request));
        if (response.status < 500) return response;
        if (response.status === 500 && request.body !== undefined) refusal = response;
        reasons.push(`${new URL(url).host}: ${textOfError(response)}`);
      } catch (error) {
        reasons.push(error instanceof Error ? error.message : String(error));
      } finally {
        // Also move on if the caller gave up before a first answer, as it does at an agent that hangs.
        const hasFailed = reasons.length > count && !(request.signal.aborted && request.waitMs);
        if (hasFailed && this.#first === at) this.#first = (at + 1) % addresses.length;
      }
      if (request.signal.aborted) throw new RequestError('CANCELLED', 'the caller gave up');
    }
    if (refusal !== undefined) return refusal;
    const text = `Remote DC has no server currently reachable: "${this.datacenter}" (Consul; ${reasons.join('; ')})`;
    throw new RequestError('DATACENTER_UNREACHABLE', text);
  }

  close(): void {
    this.#isClosed = true;
    for (const connection of this.#connections.values()) connection.close();
    this.#connections.clear();
  }

  #httpRequestOf({
    path,
    parameters = [],
    token,
    body,
    waitMs = 0,
    signal,
  }: ConsulRequest): HttpRequest {
    // Name the datacenter, so that a wrong address never gives another one's data.
    const query = [['dc', this.datacenter], ...parameters].map(([name, value]) =>
      value === '' ? name : `${name}=${encodeURIComponent(value ?? '')}`,
    );
    return {
      method: body === undefined ? 'GET' : 'PUT',
      target: `/v1/${path}?${query.join('&')}`,
      token: token === LINK_TOKEN ? undefined : token,
      headers: {},
      body: body && JSON.stringify({ Datacenter: this.datacenter, ...body }),
      signal,
      timeoutMs: waitMs + SILENCE_MS_MAX,
      isBackground: false,
      // Consul limits the connections of an address, and the mirror needs some of them.
      isWatch: waitMs > 0,
      onData: undefined,
    };
  }

  #connectionTo(agent: string): Connection {
    // A read that the close has cut off must not go on with the former settings.
    if (this.#isClosed) throw new Error('the link has been changed or removed');
    const known = this.#connections.get(agent);
    if (known !== undefined) return known;
    const { caFile, certFile, keyFile, serverName, isInsecure, token, tokenFile } = this.settings;
    const tls = { caFile, certFile, keyFile, serverName, isVerified: !isInsecure };
    const connection = createHttpTransport({
      ...{ agent, token, tokenFile, answerBytesMax: ANSWER_BYTES_MAX },
      // The variables of this process are about this agent.
      env: {},
      tls: /^https:/i.test(agent) ? tls : undefined,
    });
    this.#connections.set(agent, connection);
    return connection;
  }
}

/** The status and the beginning of the text of an answer. */
export function textOfError({ status, body }: HttpResponse): string {
  return `${status} ${new TextDecoder().decode(body.subarray(0, ERROR_LENGTH_MAX)).trim()}`;
}
