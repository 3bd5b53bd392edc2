export type { Advert, AdvertCursor, AdvertDelta, AdvertMessage } from './advert.js';
export type { LeaderDelay } from './leader-delay.js';
export type { LinkReading } from './link-activity.js';
export type { HeartbeatFailure, LastingFailure, Neighbour } from './neighbour.js';
export { ReachCore } from './reach-core.js';
export type { ReachCoreOptions, ReachEffect, ReachInput } from './reach-messages.js';
export type { DistanceOf } from './route-selection.js';
export type { DatacenterRoute, RouteChange } from './route-table.js';
export type {
  RouteResult,
  RouterCoreOptions,
  RouterTimings,
} from './router-core.js';
export { RouterCore } from './router-core.js';
export type { RouterEffect, RouterInput, ServerKey } from './router-messages.js';
export type { RouterServer } from './router-server.js';
export type { ServingFacts, ServingState } from './serving.js';
export { servingStateOf } from './serving.js';
