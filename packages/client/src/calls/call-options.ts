import type { ApiRoutes, RouteName } from '../api/routes.js';
import type { CommonQuery } from '../api/shared.js';
import type { QueuePlace } from './transport.js';

/** The options that every call has. */
export interface RequestOptions {
  /** Aborts the call, which then rejects with the signal's reason. */
  readonly signal?: AbortSignal | undefined;
  /** The token for this call; empty for none. Default: that of the client. */
  readonly token?: string | undefined;
  /** The datacenter that must answer; the same as `dc` in the query. Default: that of the agent. */
  readonly datacenter?: string | undefined;
  /**
   * The call fails with `UNREACHABLE` if no data arrives for this long; 0 for no limit. Default: that
   * of the client, but none for blocking queries, streams and snapshots.
   */
  readonly timeoutMs?: number | undefined;
  /** The call does not keep the process running, and waits for no free connection. */
  readonly isBackground?: boolean | undefined;
  /**
   * A write of global data resolves only once a majority of the datacenters holds it. It rejects
   * with `NOT_DURABLE` if it has taken effect without that. Reads ignore the option.
   */
  readonly durable?: boolean | undefined;
  /** Further headers, such as `Cache-Control`. */
  readonly headers?: Readonly<Record<string, string>> | undefined;
}

/** The options of a call whose whole answer the caller gets. */
export interface AnswerOptions {
  /** Statuses besides 200 that do not count as errors. */
  readonly accepts?: readonly number[] | undefined;
  /** Receives the body of an answer with status 200 in pieces. The body in the result is then empty. */
  readonly onData?: ((bytes: Uint8Array) => void) | undefined;
}

type ParameterNames<Path extends string> = Path extends `${infer Bare}?${string}`
  ? ParameterNames<Bare>
  : Path extends `${infer Segment}/${infer Rest}`
    ? ParameterNames<Segment> | ParameterNames<Rest>
    : Path extends `${':' | '*'}${infer Name}`
      ? Name
      : never;

/** Lets callers pass undefined for an optional field, which is then not sent. */
export type OrUndefined<Value> = unknown extends Value
  ? Value
  : Value extends Uint8Array | string | number | bigint | boolean | null
    ? Value
    : {
        readonly [Name in keyof Value]:
          | OrUndefined<Value[Name]>
          | (object extends Pick<Value, Name> ? undefined : never);
      };

type ParamsOption<Names extends string> = [Names] extends [never]
  ? unknown
  : {
      /** The variable parts of the path, not encoded. */
      readonly params: Readonly<Record<Names, string>>;
    };

type QueryOption<Query> = object extends Query
  ? { readonly query?: OrUndefined<Query> | undefined }
  : { readonly query: OrUndefined<Query> };

/** Bytes are always possible, so that a file can be sent as it is. */
type BodyValue<Body> = [Body] extends [Uint8Array]
  ? Uint8Array | string
  : OrUndefined<Body> | Uint8Array;

type BodyOption<Entry> = Entry extends { readonly body: infer Body }
  ? { readonly body: BodyValue<Body> }
  : 'body' extends keyof Entry
    ? { readonly body?: BodyValue<NonNullable<Entry['body']>> | undefined }
    : unknown;

/** The query parameters of a call. `false` and undefined are not sent. */
export type QueryOf<Name extends RouteName> = CommonQuery &
  (ApiRoutes[Name] extends { readonly query: infer Query } ? Query : unknown);

/** The path's parameters, the query and the body of a call, and its other options. */
export type CallOptions<Name extends RouteName> = RequestOptions &
  ParamsOption<ParameterNames<Name>> &
  QueryOption<QueryOf<Name>> &
  BodyOption<ApiRoutes[Name]>;

/** The last argument of a call, which may be left out if it has no required field. */
export type OptionsArgument<Options> = object extends Options
  ? [options?: Options]
  : [options: Options];

/** The options of any call, without the types of its route. */
export interface UntypedOptions extends RequestOptions, AnswerOptions {
  readonly params?: Readonly<Record<string, string>>;
  readonly query?: object | undefined;
  readonly body?: unknown;
  /** See `isWatch` of `HttpRequest`. */
  readonly isWatch?: boolean | undefined;
  /** See `queue` of `HttpRequest`. */
  readonly queue?: QueuePlace | undefined;
}
