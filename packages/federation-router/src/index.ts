// For programs that route calls to datacenters.
export type { RouterConfig } from './config.js';
export { defaultRouterConfig } from './config.js';
export type { LeaderDelay } from './core/leader-delay.js';
export type { Neighbour } from './core/neighbour.js';
export type { RouteChange } from './core/route-table.js';
export type { RouterServer } from './core/router-server.js';
export type { ServingReport, ServingState } from './core/serving.js';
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
export type { PingResult, ReportingPing, Route, RouteFinder, RouteOptions } from './node/route.js';
export { servingMethods } from './node/serving-methods.js';
