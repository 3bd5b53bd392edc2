import type { HttpResponse } from '@konsul/client/fetch';
import { type Clock, paceOf } from '@konsul/runtime';
import type { Call } from '../../../../request/call.js';
import type { LinkedAnswer } from '../../../../request/linked-calls.js';
import { RequestError } from '../../../../request/request-error.js';
import { askedWaitMs, longestWaitMs } from '../../../../request/wait-time.js';
import { packedOf } from '../../snapshots/consul/consul-records.js';
import type { Packed } from '../../snapshots/consul/msgpack.js';
import { type ConsulApi, textOfError } from './consul-api.js';
import { type ConsulReader, consulReads, type Parameters } from './consul-reads.js';

/** Answers one read from Consul's API, with the caller's token. */
export class LinkedRead implements ConsulReader {
  readonly datacenter: string;
  readonly #api: ConsulApi;
  readonly #call: Call;
  readonly #clock: Clock;
  readonly #controller = new AbortController();
  /** The answer to the first request, whose index the caller gets. */
  #first: HttpResponse | undefined;

  constructor(api: ConsulApi, call: Call, clock: Clock) {
    this.datacenter = api.datacenter;
    this.#api = api;
    this.#call = call;
    this.#clock = clock;
  }

  /** Rejects with a RequestError. */
  async answer(): Promise<LinkedAnswer> {
    const { endpoint, signal, options } = this.#call;
    const abort = (): void => this.#controller.abort();
    if (signal?.aborted === true) abort();
    signal?.addEventListener('abort', abort);
    try {
      const value = await consulReads.get(endpoint.name)?.(this.#call.request as never, this);
      const header = (name: string): string =>
        String(this.#first?.headers[`x-consul-${name}`] ?? '');
      const metadata = {
        index: wholeNumberOf(header('index')),
        lastContactMs: wholeNumberOf(header('lastcontact')),
        isLeaderKnown: header('knownleader') !== 'false',
        consistency: options.consistency,
        route: [this.datacenter],
        ...(header('results-filtered-by-acls') === 'true' ? { isTrimmed: true } : {}),
      };
      return { value, metadata };
    } catch (cause) {
      if (cause instanceof RequestError) throw cause;
      const text = `"${this.datacenter}" (Consul) gave an answer that cannot be read: ${String(cause)}`;
      throw new RequestError('INTERNAL', text, { cause });
    } finally {
      signal?.removeEventListener('abort', abort);
    }
  }

  async get(path: string, parameters: Parameters = []): Promise<unknown> {
    const { token, consistency, maxStaleMs, minIndex, waitMs } = this.#call.options;
    const waits = minIndex > 0 && this.#first === undefined;
    const response = await this.#api.send({
      path,
      token,
      signal: this.#controller.signal,
      waitMs: waits ? longestWaitMs(waitMs) : 0,
      parameters: [
        ...parameters,
        ...(consistency === 'default' ? [] : [[consistency, ''] as const]),
        ...(consistency === 'stale' && maxStaleMs > 0
          ? [['max_stale', `${maxStaleMs}ms`] as const]
          : []),
        ...(waits
          ? ([
              ['index', String(minIndex)],
              ['wait', `${askedWaitMs(waitMs)}ms`],
            ] as const)
          : []),
      ],
    });
    this.#first ??= response;
    const isKey = path.startsWith('kv/');
    // Only Consul's own answer has an index. A proxy's 404 must not pass for a missing key.
    const isOfConsul = response.headers['x-consul-index'] !== undefined;
    if (isOfConsul && isKey && response.status === 404) return null;
    if (!isOfConsul || response.status !== 200) throw refusalOf(response, this.datacenter);
    const text = new TextDecoder().decode(response.body);
    // Flags use all 64 bits, and a number would round them.
    return JSON.parse(isKey ? text.replace(/("Flags": ?)(\d+)/g, '$1"$2"') : text);
  }

  async each<Row>(
    list: unknown,
    convert: (record: Packed) => Row | undefined,
  ): Promise<readonly Row[]> {
    const rows: Row[] = [];
    const pace = paceOf(this.#clock);
    for (const item of (list ?? []) as readonly unknown[]) {
      const row = convert(packedOf(item));
      if (row !== undefined) rows.push(row);
      await pace.spend();
    }
    return rows;
  }
}

function wholeNumberOf(text: string): number {
  const number = Number(text);
  return Number.isSafeInteger(number) && number > 0 ? number : 0;
}

function refusalOf(response: HttpResponse, datacenter: string): RequestError {
  const answer = textOfError(response);
  const text = `"${datacenter}" (Consul) answers ${answer}`;
  if (response.status === 429) return new RequestError('RATE_LIMITED', text);
  if (response.status === 400) return new RequestError('INVALID', text);
  // DNS turns a denial into NXDOMAIN, so the 403 of a proxy or of a blocked endpoint is none.
  const isOfAcl = response.status === 403 && /Permission denied|ACL not found/i.test(answer);
  if (!isOfAcl) return new RequestError('INTERNAL', text);
  if (!answer.includes('ACL not found')) return new RequestError('DENIED', text);
  const advice = 'it knows only the tokens that existed before the primary datacenter moved';
  return new RequestError('DENIED', `${text}; ${advice}`, { reason: 'UNKNOWN_TOKEN' });
}
