import type { KvRoutes } from './kv.js';

/**
 * Every call of the HTTP API, by method and path. The agent's handlers, the client's calls and the
 * OpenAPI document all take their types from here.
 *
 * In a path, `:name` stands for one segment, and `*name` for the rest of the path. A query
 * parameter that changes the type of the answer has an entry of its own, such as `?keys`.
 *
 * An entry has the fields `query`, `body` and `response`, and lacks those that the call lacks. The
 * type `Uint8Array` stands for bytes, and every other type for JSON.
 */
export type ApiRoutes = KvRoutes;

/** A method with a path, such as `GET /v1/kv/*key`. */
export type RouteName = keyof ApiRoutes;

/** The body of a successful answer to a call; undefined if it has none. */
export type ResponseOf<Name extends RouteName> = Name extends unknown
  ? ApiRoutes[Name] extends { readonly response: infer Response }
    ? Response
    : undefined
  : never;
