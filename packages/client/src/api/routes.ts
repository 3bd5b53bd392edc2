import type { AclRoutes } from './acl.js';
import type { AgentRoutes } from './agent.js';
import type { AgentServiceRoutes } from './agent-services.js';
import type { AreaRoutes } from './areas.js';
import type { AuthMethodRoutes } from './auth-methods.js';
import type { CatalogRoutes } from './catalog.js';
import type { ConfigEntryRoutes } from './config-entries.js';
import type { ConnectRoutes } from './connect.js';
import type { CoordinateRoutes } from './coordinate.js';
import type { EventRoutes } from './event.js';
import type { FederationRoutes } from './federation.js';
import type { GlobalDataRoutes } from './global-data.js';
import type { HealthRoutes } from './health.js';
import type { IntentionRoutes } from './intentions.js';
import type { InternalRoutes } from './internal.js';
import type { KvRoutes } from './kv.js';
import type { MachineRoutes } from './machines.js';
import type { MirrorRoutes } from './mirrors.js';
import type { OperatorRoutes } from './operator.js';
import type { PreparedQueryRoutes } from './query.js';
import type { RolloutRoutes } from './rollouts.js';
import type { SessionRoutes } from './session.js';
import type { SidecarRoutes } from './sidecars.js';
import type { StatusRoutes } from './status.js';
import type { TxnRoutes } from './txn.js';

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
export type ApiRoutes = AclRoutes &
  AgentRoutes &
  AgentServiceRoutes &
  AreaRoutes &
  AuthMethodRoutes &
  CatalogRoutes &
  ConfigEntryRoutes &
  ConnectRoutes &
  CoordinateRoutes &
  EventRoutes &
  FederationRoutes &
  GlobalDataRoutes &
  HealthRoutes &
  IntentionRoutes &
  InternalRoutes &
  KvRoutes &
  MachineRoutes &
  MirrorRoutes &
  OperatorRoutes &
  PreparedQueryRoutes &
  RolloutRoutes &
  SessionRoutes &
  SidecarRoutes &
  StatusRoutes &
  TxnRoutes;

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
