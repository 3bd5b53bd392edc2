import type { TurnSource } from '@konsul/runtime/internal';
import type { ReadEndpoint } from '../../request/endpoint.js';
import { forgoRest, type ListParts } from '../../request/long-answer.js';
import type { ReadAnswer } from '../../request/requester.js';
import { askedWaitMs } from '../../request/wait-time.js';
import type { AgeBounds, CachedAnswer } from './agent-cache.js';
import type { ApiRequest } from './api-request.js';
import { type ApiResponse, json, type ListPart, withHeaders } from './api-response.js';
import { HttpError, type HttpHeaders, toHttpError } from './http-error.js';
import { freshnessHeaders } from './read-metadata.js';
import { readOptionsOf } from './read-options.js';
import type { AnswerContext } from './route.js';
import { inTurns, slicesOf } from './sliced-list.js';

/** A read from the replicated state. */
interface StateRead<Request, Response> {
  readonly endpoint: ReadEndpoint<Request, Response, unknown>;
  readonly query: Request;
  /**
   * The answer to give to a request with `?peer=`, since Konsul has no cluster peering. Absent if
   * the route does not support that parameter.
   */
  readonly ofPeer?: unknown;
  /**
   * Whether the read is about services. Such reads obey `discovery_max_stale`, and their answers
   * contain the consistency mode.
   */
  readonly isDiscovery?: boolean;
  /** The part of a blocking query's wait that another read has used up. */
  readonly waitedMs?: number;
}

/** A read, and the conversion of its result into an answer. */
export interface ReadRoute<Request, Response, Body = unknown> extends StateRead<Request, Response> {
  /**
   * Converts the result into a response. A long list arrives in parts, and this function is called
   * for each part. A list must therefore become a JSON list, with each item converted
   * independently. The JSON around the list (`frame`) is taken from the first part. The JSON of a
   * shared part is reused for the same URL, so it must depend on nothing else.
   *
   * @param read says how fresh the result is; absent for later parts.
   */
  answer(value: Response, read?: ReadAnswer<Response>): ApiResponse<Body>;
  /** Runs after the read and its wait, to fetch further things that `answer` needs. */
  prepare?(): Promise<void>;
  /** The cost of a filter that `answer` applies to a list. A costly one gets smaller parts. */
  readonly filterCost?: number;
}

/** A read whose result is a list, but whose response has another form, such as a map. */
export interface GatheringRoute<Request, Response, Body = unknown>
  extends StateRead<Request, Response> {
  /**
   * Receives a part of the list. A long list has many parts, each in its own turn of the event
   * loop. A returned promise delays the next part.
   */
  gather(part: Response): unknown;
  /** Makes the answer from all parts. */
  answer(): ApiResponse<Body> | Promise<ApiResponse<Body>>;
}

/** A filter up to this cost is applied to a whole part in one turn. */
const CHEAP_COST_MAX = 8;

/** Headers of a failed read. */
const FAILED: HttpHeaders = {
  'X-Consul-Index': '1',
  'X-Consul-Knownleader': 'false',
  'X-Consul-Lastcontact': '0',
};

/** Answers a read from the replicated state. A blocking query waits for a change first. */
export async function answerRead<Request, Response, Body>(
  context: AnswerContext,
  request: ApiRequest,
  route: ReadRoute<Request, Response, Body>,
): Promise<ApiResponse<Body>> {
  const show = (read: ReadAnswer<Response>): ApiResponse<Body> => {
    if ((route.filterCost ?? 1) > CHEAP_COST_MAX) return answerInSlices(read, route, request);
    const { value, rest } = read;
    const response = route.answer(value, read);
    const isShared = read.sharedWeight !== undefined;
    return rest === undefined
      ? response
      : { ...listIn(response, route), isShared, rest: () => partsOf(rest, route, isShared) };
  };
  return await answerWith(context, request, route, (read) =>
    route.prepare === undefined ? show(read) : route.prepare().then(() => show(read)),
  );
}

/** Applies a costly filter in many turns of the event loop, until the request is cancelled. */
function answerInSlices<Request, Response, Body>(
  read: ReadAnswer<Response>,
  route: ReadRoute<Request, Response, Body>,
  { signal }: ApiRequest,
): ApiResponse<Body> {
  const sliced = (part: Response): ListParts =>
    slicesOf(part as readonly unknown[], route.filterCost ?? 1);
  const first = sliced(read.value);
  const response = route.answer(first.take() as Response, read);
  if (first.isDone && read.rest === undefined) return response;
  const later = async function* (turns: TurnSource): AsyncGenerator<unknown> {
    yield* inTurns(first, turns, signal);
    for await (const part of read.rest ?? []) yield* inTurns(sliced(part), turns, signal);
  };
  const rest = (turns: TurnSource): AsyncGenerator<ListPart> =>
    partsOf(later(turns) as AsyncIterable<Response>, route, false);
  return { ...listIn(response, route), isShared: read.sharedWeight !== undefined, rest };
}

/** Like {@link answerRead}, for a list that is answered in another form. */
export async function answerGathered<Request, Response, Body>(
  context: AnswerContext,
  request: ApiRequest,
  route: GatheringRoute<Request, Response, Body>,
): Promise<ApiResponse<Body>> {
  return await answerWith(context, request, route, async ({ value, rest }) => {
    await route.gather(value);
    if (rest !== undefined) for await (const part of rest) await route.gather(part);
    return await route.answer();
  });
}

async function answerWith<Request, Response, Body>(
  context: AnswerContext,
  request: ApiRequest,
  route: StateRead<Request, Response>,
  show: (read: ReadAnswer<Response>) => ApiResponse<Body> | Promise<ApiResponse<Body>>,
): Promise<ApiResponse<Body>> {
  const { endpoint, query, isDiscovery = false } = route;
  if (request.datacenter === '*') {
    const routes = '/v1/health/service/NAME, /v1/catalog/service/NAME and /v1/catalog/services';
    throw new HttpError(400, `dc=* stands for all datacenters in ${routes} only`);
  }
  const maxStaleMs = isDiscovery ? context.config.discoveryMaxStaleMs : 0;
  const asked = readOptionsOf(request, context.config, maxStaleMs);
  const options = Object.assign(asked, { inParts: true }, request.caching);
  if (route.waitedMs) {
    Object.assign(options, { waitMs: Math.max(1, askedWaitMs(options.waitMs) - route.waitedMs) });
  }
  const cache = isDiscovery && request.isOn('cached') ? context.agentCache : undefined;
  const isWaiting = (options.minIndex ?? 0) > 0;
  const reading =
    cache && !isWaiting
      ? cache.read(endpoint, query, options, ageBoundsOf(request))
      : context.requester
          .read(endpoint, query, options)
          // If there is a cache, only blocking queries bypass it and get here. Report them as cache
          // misses: they wait for a newer result, which only the servers have.
          .then((answer) => (cache ? { answer, isHit: false } : { answer }));
  const found: Found<Response> = await reading.catch((error: unknown) => {
    throw failedRead(error);
  });
  const read = found.answer;
  const isOfPeer = route.ofPeer !== undefined && request.text('peer') !== '';
  if (isOfPeer) await forgoRest(read);
  const shown = isOfPeer ? json(route.ofPeer as Body) : await show(read);
  const isSelective = shown.type === 'json' && endpoint.sharing?.isSelective?.(query) === true;
  const response = isSelective ? { ...shown, isSelective } : shown;
  return withHeaders(response, Object.assign(readHeaders(read, isDiscovery), cacheHeaders(found)));
}

/**
 * Converts the error of a failed read into an HTTP error.
 * @throws the original error if it is unexpected, which indicates a bug.
 */
export function failedRead(error: unknown): HttpError {
  const failure = toHttpError(error);
  if (failure === undefined) throw error;
  return new HttpError(failure.status, failure.text, { ...FAILED, ...failure.headers });
}

type Found<Response> = Pick<CachedAnswer<Response>, 'answer'> & Partial<CachedAnswer<Response>>;

function cacheHeaders({ isHit, ageMs = 0 }: Found<unknown>): HttpHeaders {
  if (isHit === undefined) return {};
  return isHit
    ? { 'X-Cache': 'HIT', Age: String(Math.floor(ageMs / 1000)) }
    : { 'X-Cache': 'MISS' };
}

/** Reads how old a cached answer may be. @throws HttpError 400 for an invalid age. */
function ageBoundsOf(request: ApiRequest): AgeBounds {
  const words = request.header('cache-control').toLowerCase().split(',');
  const given = new Map(
    words.map((word) => {
      const [name = '', value] = word.trim().split('=', 2);
      return [name, value] as const;
    }),
  );
  const ageOf = (name: string): number | undefined => {
    const text = given.get(name);
    if (text === undefined) return undefined;
    if (/^\d{1,9}$/.test(text)) return Number(text) * 1000;
    throw new HttpError(400, `Invalid ${name} value in Cache-Control header: ${text}`);
  };
  const maxAgeMs = given.has('must-revalidate') ? 0 : ageOf('max-age');
  const staleIfErrorMs = ageOf('stale-if-error') ?? 0;
  return { staleIfErrorMs, ...(maxAgeMs === undefined ? {} : { maxAgeMs }) };
}

async function* partsOf<Request, Response>(
  rest: AsyncIterable<Response>,
  route: ReadRoute<Request, Response>,
  isShared: boolean,
): AsyncGenerator<ListPart> {
  for await (const part of rest) {
    const views = (): readonly unknown[] => listIn(route.answer(part), route).value;
    yield isShared ? { source: part as object, views } : views();
  }
}

type JsonList<Body> = Extract<ApiResponse<Body>, { type: 'json' }> & {
  readonly value: readonly unknown[];
};

function listIn<Body>(
  response: ApiResponse<Body>,
  { endpoint }: { readonly endpoint: { readonly name: string } },
): JsonList<Body> {
  if (response.type === 'json' && Array.isArray(response.value)) return response as JsonList<Body>;
  throw new TypeError(`the list of ${endpoint.name} is not shown as one`);
}

function readHeaders(answer: ReadAnswer<unknown>, isDiscovery: boolean): HttpHeaders {
  return {
    'X-Consul-Index': String(Math.max(1, answer.index)),
    ...freshnessHeaders(answer),
    'X-Consul-Query-Backend': 'blocking-query',
    ...(isDiscovery ? { 'X-Consul-Effective-Consistency': answer.consistency } : {}),
  };
}
