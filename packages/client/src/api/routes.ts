import type { AclRoutes } from './acl.js';
import type { AreaRoutes } from './areas.js';
import type { AuthMethodRoutes } from './auth-methods.js';
import type { ConfigEntryRoutes } from './config-entries.js';
import type { ConnectRoutes } from './connect.js';
import type { FederationRoutes } from './federation.js';
import type { GlobalDataRoutes } from './global-data.js';
import type { IntentionRoutes } from './intentions.js';
import type { InternalRoutes } from './internal.js';
import type { KvRoutes } from './kv.js';
import type { OperatorRoutes } from './operator.js';
import type { RolloutRoutes } from './rollouts.js';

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
export type ApiRoutes = KvRoutes &
  AclRoutes &
  AreaRoutes &
  AuthMethodRoutes &
  ConfigEntryRoutes &
  ConnectRoutes &
  FederationRoutes &
  GlobalDataRoutes &
  IntentionRoutes &
  InternalRoutes &
  OperatorRoutes &
  RolloutRoutes;

/** A method with a path, such as `GET /v1/kv/*key`. */
export type RouteName = keyof ApiRoutes;

/** The body of a successful answer to a call; undefined if it has none. */
export type ResponseOf<Name extends RouteName> = Name extends unknown
  ? ApiRoutes[Name] extends { readonly response: infer Response }
    ? Response
    : undefined
  : never;

/** The body of a call that has one. */
export type BodyOf<Name extends RouteName> = ApiRoutes[Name] extends { readonly body?: infer Body }
  ? Body
  : never;
