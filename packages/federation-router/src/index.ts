// For programs that route calls to datacenters.
export type { RouterConfig } from './config.js';
export { defaultRouterConfig, resolveRouterConfig } from './config.js';
// For programs that run the core in a loop of their own, and for forwarding inside a datacenter.
export * from './core/index.js';
export type { RouterErrorCode } from './errors.js';
export { isRouterError, RouterError } from './errors.js';
export type { RouterEvents } from './events.js';
export type { FederatedServer, FederatedServerOptions } from './federated-server.js';
export type { AttachPoolOptions, GossipPool } from './node/attach-pool.js';
export { attachPool } from './node/attach-pool.js';
export type { CallAllOptions, DatacenterCalls, DatacenterResult } from './node/datacenter-calls.js';
export { startFederatedServer } from './node/federated-server.js';
export type {
  FederationRouter,
  FederationRouterOptions,
  SecondsTo,
} from './node/federation-router.js';
export { createFederationRouter } from './node/federation-router.js';
export type { CallPool, DatacenterCallOptions } from './node/pooled-calls.js';
export type { Reach, ReachEvents, ReachOptions } from './node/reach.js';
export { createReach, REACH_METHOD } from './node/reach.js';
export type {
  Ping,
  PingResult,
  ReportingPing,
  Route,
  RouteFinder,
  RouteOptions,
  ServingPing,
} from './node/route.js';
export { callDatacenter } from './node/routed-call.js';
export type {
  Attempt,
  AttemptOutcome,
  /** @deprecated Use `AttemptOutcome`. */
  AttemptOutcome as AttemptVerdict,
  RoutedCallOptions,
} from './node/routed-call-options.js';
export { isNotServingError, notServingError, servingMethods } from './node/serving-methods.js';
export type { MalformedAdverts } from './wire/adverts.js';
export { decodeAdverts, encodeAdverts } from './wire/adverts.js';
