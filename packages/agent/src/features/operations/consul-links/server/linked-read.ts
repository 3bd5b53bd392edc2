import type { HttpResponse } from '@konsul/client/fetch';
import { type Clock, paceOf } from '@konsul/runtime/internal';
import { isCleanPath } from '../../../../kit/http/url-path.js';
import type { Call } from '../../../../request/call.js';
import { RequestError } from '../../../../request/request-error.js';
import { packedOf } from '../../snapshots/consul/consul-records.js';
import type { Packed } from '../../snapshots/consul/msgpack.js';
import { numberIn, type Parameters, textOfError } from './consul-api.js';
import { type ConsulReader, consulReads } from './consul-reads.js';
import type { LinkedAnswer } from './linked-calls.js';
import type { SharedReads } from './shared-reads.js';

/** The callers that share an answer parse it once. */
const parsed = new WeakMap<HttpResponse, unknown>();

/** Answers one read from Consul's API, with the caller's token. */
export class LinkedRead implements ConsulReader {
  readonly datacenter: string;
  readonly #reads: SharedReads;
  readonly #call: Call;
  readonly #clock: Clock;
  /** The answer to the first request, whose index the caller gets. */
  #first: HttpResponse | undefined;

  constructor(reads: SharedReads, call: Call, clock: Clock) {
    this.datacenter = reads.datacenter;
    this.#reads = reads;
    this.#call = call;
    this.#clock = clock;
  }

  /** Rejects with a RequestError. */
  async answer(): Promise<LinkedAnswer> {
    const { endpoint, options } = this.#call;
    try {
      const value = await consulReads.get(endpoint.name)?.(this.#call.request as never, this);
      const header = (name: string): string =>
        String(this.#first?.headers[`x-consul-${name}`] ?? '');
      const metadata = {
        index: numberIn(this.#first, 'index'),
        lastContactMs: numberIn(this.#first, 'lastcontact'),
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
    }
  }

  async get(path: string, parameters: Parameters = []): Promise<unknown> {
    const { options, signal } = this.#call;
    const read = { path, parameters, options, signal };
    const waits = options.minIndex > 0 && this.#first === undefined;
    const response = await (waits ? this.#reads.watch(read) : this.#reads.get(read));
    this.#first ??= response;
    const isKey = path.startsWith('kv/');
    // Only Consul's own answer has an index. A proxy's 404 must not pass for a missing key.
    const isOfConsul = response.headers['x-consul-index'] !== undefined;
    if (isOfConsul && isKey && response.status === 404) return null;
    // Consul redirects a key such as `a//b` to its clean path, so it serves none of that name.
    if (isKey && !isCleanPath(`/${path}`) && [301, 307].includes(response.status)) return null;
    if (!isOfConsul || response.status !== 200) throw refusalOf(response, this.datacenter);
    if (!parsed.has(response)) {
      const text = new TextDecoder().decode(response.body);
      // Flags use all 64 bits, and a number would round them.
      parsed.set(response, JSON.parse(isKey ? text.replace(/("Flags": ?)(\d+)/g, '$1"$2"') : text));
    }
    return parsed.get(response);
  }

  async each<Row>(
    list: unknown,
    convert: (record: Packed) => Row | undefined,
  ): Promise<readonly Row[]> {
    const rows: Row[] = [];
    const pace = paceOf(this.#clock, { group: 'foreground' });
    for (const item of (list ?? []) as readonly unknown[]) {
      const row = convert(packedOf(item));
      if (row !== undefined) rows.push(row);
      await pace.spend();
    }
    return rows;
  }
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
