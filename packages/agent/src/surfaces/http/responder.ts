import {
  Cancellation,
  type Clock,
  type Metrics,
  parseGoDurationMs,
  type Rng,
  type TurnQueue,
} from '@konsul/runtime/internal';
import { failedRead } from '../../kit/http/answer-read.js';
import { shownToken } from '../../kit/http/api-request.js';
import { type ApiResponse, text } from '../../kit/http/api-response.js';
import { errorHeader, type HttpHeaders } from '../../kit/http/http-error.js';
import type { ReuseText } from '../../kit/http/json-text.js';
import { parseWait } from '../../kit/http/read-options.js';
import type { HttpConfig } from '../../kit/http/route.js';
import { splitTarget, type UrlTarget } from '../../kit/http/url-path.js';
import type { CacheOptions } from '../../request/requester.js';
import { jitteredWaitMs } from '../../request/wait-time.js';
import { CombinedReads } from '../combined-reads.js';
import type { Auditor } from './auditor.js';
import type { CachedHttpResponse } from './cached-response.js';
import type { Dispatcher } from './dispatcher.js';
import { type Exchange, mayWait } from './exchange.js';
import { HttpCache } from './http-cache.js';
import type { Incoming } from './incoming.js';
import { PartTexts } from './part-texts.js';
import {
  askedDatacenter,
  isCacheableQuery,
  type Question,
  questionOf,
  takesGzip,
  withoutWaiting,
} from './question-key.js';
import {
  type RenderedResponse,
  type RenderOptions,
  render,
  type WholeResponse,
} from './rendered-response.js';
import type { ResponseTarget } from './response-writer.js';
import { type SharedRead, SharedWaits, type WaitingRequest } from './shared-waits.js';

export interface ResponderOptions {
  readonly dispatcher: Dispatcher;
  readonly config: HttpConfig;
  readonly configVersion: () => unknown;
  /** Memory limit for cached answers; 0 turns the cache off. */
  readonly responseCacheBytesMax: number;
  readonly audit: Auditor | undefined;
  readonly turns: TurnQueue;
  readonly metrics: Metrics;
  readonly clock: Clock;
  readonly rng: Rng;
}

/**
 * How to answer a request: either a finished response, or a function that builds the response. The
 * function is called once the request is counted as running.
 */
export type Plan =
  | WholeResponse
  | {
      readonly type: 'work';
      readonly isWaiting: boolean;
      readonly run: () => Promise<RenderedResponse>;
    };

/**
 * Chooses the cheapest way to answer a request: from the cache, by waiting together with other
 * blocking queries, or by running the request's route.
 */
export class Responder {
  readonly #options: ResponderOptions;
  readonly #headers: HttpHeaders;
  readonly #httpCache: HttpCache;
  readonly #waits: SharedWaits;
  /** Equal requests share a cached response, or the response that reports a failure. */
  readonly #combined = new CombinedReads<CachedHttpResponse | WholeResponse>();
  readonly #partTexts: PartTexts;
  /** Cancels the reads that are made for groups of blocking queries. */
  readonly #sharedReads = new Set<Cancellation>();
  /** Only a server knows the present permissions of tokens. */
  readonly #sharesBetweenTokens: boolean;
  #isStopping = false;

  constructor(options: ResponderOptions) {
    const { config, clock } = options;
    this.#options = options;
    this.#headers = commonHeaders(config);
    this.#sharesBetweenTokens = config.isServer === true && config.acl.isEnabled === true;
    this.#partTexts = new PartTexts(options.responseCacheBytesMax);
    this.#httpCache = new HttpCache({
      ...options,
      bytesMax: options.responseCacheBytesMax,
      onChanged: (answer) => this.#waits.onChanged(answer),
    });
    const find = this.#httpCache.find.bind(this.#httpCache);
    this.#waits = new SharedWaits({ find, cache: this.#httpCache.cache, clock });
  }

  plan(exchange: Exchange): Plan {
    const question = this.#questionOf(exchange, exchange.message.url ?? '');
    const cached = question && this.#httpCache.find(question);
    const checked = cached?.validator.check();
    if (question === undefined || cached === undefined || checked === undefined) {
      const isWaiting = mayWait(exchange.target);
      const run = (): Promise<RenderedResponse> =>
        isWaiting ? this.#wait(exchange) : this.#byRoute(exchange, question);
      return { type: 'work', isWaiting, run };
    }
    try {
      cached.validator.admit();
    } catch (error) {
      return { type: 'work', isWaiting: false, run: () => this.#refuse(exchange, error) };
    }
    if (checked === 'unconfirmed') {
      return {
        type: 'work',
        isWaiting: false,
        run: () => this.#confirm(exchange, cached, question),
      };
    }
    cached.stamp(checked);
    return this.#use(exchange, cached);
  }

  /** Renders an answer that does not come from a route, such as a refusal. */
  render(exchange: Exchange, answer: ApiResponse): Promise<RenderedResponse> {
    return render(answer, this.#formOf(exchange));
  }

  /** Counts the memory of a response that is being sent, until `target` closes. */
  countUntilSent({ message }: Exchange, response: RenderedResponse, target: ResponseTarget): void {
    const release = this.#httpCache.holdBody(response);
    if (release === undefined) return;
    target.once('close', release);
    // A pipelined response gets no event if its connection ends before its turn, but its request does.
    message.once('close', release);
  }

  stop(): void {
    this.#isStopping = true;
    this.#httpCache.stop();
    for (const read of this.#sharedReads) read.abort();
  }

  #questionOf(exchange: Exchange, url: string): Question | undefined {
    if (this.#isStopping || this.#options.responseCacheBytesMax === 0) return undefined;
    const { message } = exchange;
    const token = this.#sharesBetweenTokens
      ? shownToken(exchange.target.query, message.headers)
      : '';
    return questionOf(message, url, token);
  }

  async #confirm(
    exchange: Exchange,
    cached: CachedHttpResponse,
    question: Question,
  ): Promise<RenderedResponse> {
    const confirmedSinceMs = this.#options.clock.nowMs();
    const freshness = await cached.validator.confirm(exchange.signal);
    if (freshness === undefined || !cached.isFor(question))
      return await this.#byRoute(exchange, question, { isAdmitted: true, confirmedSinceMs });
    cached.stamp(freshness);
    return this.#use(exchange, cached);
  }

  /**
   * Returns a cached response, and records the request in the metrics and the audit log as its
   * route would have.
   */
  #use(exchange: Exchange, { response, labels }: CachedHttpResponse): WholeResponse {
    const { metrics, clock } = this.#options;
    metrics.sample('api.http', clock.nowMs() - exchange.startedAtMs, labels);
    metrics.increment('http.ready_answers');
    this.#note(exchange, response.status);
    return response;
  }

  #note(exchange: Exchange, status: number): void {
    this.#options.audit?.(exchange.incoming)(status);
    this.#options.dispatcher.countStatus(status);
  }

  async #refuse(exchange: Exchange, error: unknown): Promise<RenderedResponse> {
    const { status, text: reason, headers } = failedRead(error);
    this.#note(exchange, status);
    return await this.render(exchange, text(status, reason, headers));
  }

  async #byRoute(
    exchange: Exchange,
    question: Question | undefined,
    {
      isAdmitted = false,
      confirmedSinceMs,
      target = exchange.target,
    }: CacheOptions & { readonly target?: UrlTarget } = {},
  ): Promise<RenderedResponse> {
    const { dispatcher, config } = this.#options;
    const { message, callerAddress, signal } = exchange.incoming;
    const incoming: Incoming = {
      message,
      target,
      callerAddress,
      signal,
      caching: { isAdmitted, confirmedSinceMs },
    };
    const isCacheable = question !== undefined && isCacheableQuery(target.query, config.datacenter);
    const form = this.#formOf(exchange);
    const response =
      isCacheable && this.#httpCache.cache.isRepeated(question.sharedKey ?? question.ownKey)
        ? await this.#combine(exchange, question, { incoming, form })
        : await render(await dispatcher.answer(incoming), form);
    const isCut = this.#isStopping && exchange.isCancelled && response.status === 500;
    if (!isCut) return response;
    return await render(text(500, 'the agent is shutting down', errorHeader('CANCELLED')), form);
  }

  /** Answers by the route and caches the response, unless an equal request is doing so already. */
  #combine(
    exchange: Exchange,
    question: Question,
    { incoming, form }: { readonly incoming: Incoming; readonly form: RenderOptions },
  ): Promise<RenderedResponse> {
    const { dispatcher } = this.#options;
    const fromOther = async (
      other: CachedHttpResponse | WholeResponse,
    ): Promise<RenderedResponse> => {
      if (!('validator' in other)) {
        this.#note(exchange, other.status);
        return other;
      }
      if (!other.isFor(question)) return await render(await dispatcher.answer(incoming), form);
      if (incoming.caching?.isAdmitted !== true) other.validator.admit();
      return this.#use(exchange, other);
    };
    const key = this.#httpCache.find(question)?.key ?? question.ownKey;
    const running = this.#combined.run(key, {
      signal: incoming.signal,
      fromOther,
      fromCache: async () => {
        const cached = this.#httpCache.find(question);
        return cached !== undefined && (await cached.isValid()) ? fromOther(cached) : undefined;
      },
      read: async () => {
        const { response, cached, isShared } = await this.#httpCache.make(question, incoming, form);
        if (response.status === 200 || response.status === 404) {
          return { result: response, shared: isShared === true ? cached : undefined };
        }
        // An outage has the status 500. Other failures, such as a rate limit, may be the caller's own.
        const isOutage = response.type === 'whole' && response.status === 500;
        return { result: response, shared: isOutage ? response : undefined, isFailure: true };
      },
    });
    return running.catch((error: unknown) => this.#refuse(exchange, error));
  }

  async #wait(exchange: Exchange): Promise<RenderedResponse> {
    const request = this.#waitingRequestOf(exchange);
    if (request === undefined) return await this.#byRoute(exchange, undefined);
    exchange.signal.addEventListener('abort', () => {
      request.isCancelled = true;
      request.wake?.(undefined);
    });
    try {
      const cached = await this.#waits.wait(request);
      if (cached?.isFor(request.question) === true) return this.#use(exchange, cached);
    } catch (error) {
      return await this.#refuse(exchange, error);
    }
    const target = this.#withTimeLeft(exchange);
    return await this.#byRoute(exchange, undefined, { isAdmitted: request.isAdmitted, target });
  }

  /**
   * Prepares a blocking query for waiting together with others. Returns undefined if it cannot
   * share a wait, or if it is invalid and its route must refuse it.
   */
  #waitingRequestOf(exchange: Exchange): WaitingRequest | undefined {
    const { config, rng } = this.#options;
    const { query } = exchange.target;
    const index = query.get('index') ?? '';
    const wait = query.get('wait') ?? '';
    const isValid =
      /^\d{1,15}$/.test(index) && (wait === '' || parseGoDurationMs(wait) !== undefined);
    if (!isValid || !isCacheableQuery(query, config.datacenter)) return undefined;
    // A report and then a read would cross the link twice. The server joins these queries instead.
    if (askedDatacenter(query, config.datacenter) !== config.datacenter) return undefined;
    const url = withoutWaiting(exchange.message.url ?? '');
    const question = this.#questionOf(exchange, url);
    // `withoutWaiting` does not remove a parameter whose name is percent-encoded, so check that the
    // URL can no longer cause a wait.
    if (
      question === undefined ||
      query.has('hash') ||
      (url.includes('%') && mayWait(splitTarget(url)))
    ) {
      return undefined;
    }
    return {
      question,
      minIndex: Number(index),
      untilMs: exchange.startedAtMs + jitteredWaitMs(parseWait(wait, config), rng),
      read: this.#sharedRead(exchange, question, url),
      isAdmitted: false,
      isCancelled: false,
    };
  }

  #sharedRead(exchange: Exchange, question: Question, url: string): SharedRead {
    return async (isAdmitted) => {
      if (this.#isStopping) return undefined;
      const abort = new Cancellation();
      const incoming: Incoming = {
        message: exchange.message,
        target: splitTarget(url),
        callerAddress: '',
        signal: abort,
        caching: { isAdmitted },
        isShared: true,
      };
      this.#sharedReads.add(abort);
      // Ignore a failure of the shared read: each request then repeats the read and reports the
      // error itself.
      const made = await this.#httpCache
        .make(question, incoming, this.#formOf(exchange))
        .catch(() => undefined);
      this.#sharedReads.delete(abort);
      // Abort the read unless its response is complete. A streamed response cannot be shared, so
      // the rest of it is not needed.
      if (made?.response.type !== 'whole') abort.abort();
      if (made?.response.status === 403) return 'denied';
      return made?.response.status === 429 ? 'limited' : made?.cached;
    };
  }

  /** The URL of a blocking query, with `wait` reduced to the time that remains. */
  #withTimeLeft({ target, startedAtMs }: Exchange): UrlTarget {
    const { config, clock } = this.#options;
    const query = new URLSearchParams(target.query);
    const leftMs = parseWait(query.get('wait') ?? '', config) - (clock.nowMs() - startedAtMs);
    query.set('wait', `${Math.max(1, Math.ceil(leftMs))}ms`);
    return { ...target, query };
  }

  #formOf({ message, target }: Exchange): RenderOptions {
    const { config, turns } = this.#options;
    const plain = config.isDev ? 'indented' : 'compact';
    const layout = target.query.has('pretty') ? 'pretty' : plain;
    const reuseTexts = (): ReuseText | undefined => {
      const url = withoutWaiting(message.url ?? '');
      if (questionOf(message, url) === undefined) return undefined;
      const form = `${layout} ${config.translateWanAddresses} ${url}`;
      return (part, write) => this.#partTexts.textOf(part, form, write);
    };
    return { headers: this.#headers, layout, acceptsGzip: takesGzip(message), turns, reuseTexts };
  }
}

function commonHeaders({ acl, translateWanAddresses, http }: HttpConfig): HttpHeaders {
  return {
    Vary: 'Accept-Encoding',
    'X-Consul-Default-Acl-Policy': acl.isEnabled ? acl.defaultPolicy : 'allow',
    ...(translateWanAddresses ? { 'X-Consul-Translate-Addresses': 'true' } : {}),
    ...http.responseHeaders,
  };
}
