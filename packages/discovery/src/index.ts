// For applications that call services by name.
export type { Instance } from './core/instance.js';
export type { BreakerSettings } from './core/place-breaker.js';
export type { DiscoveryErrorCode } from './errors.js';
export { DiscoveryError, isDiscoveryError } from './errors.js';
export type { AgentAnswer, AgentApi, AgentCall, AgentOptions } from './node/agent-client.js';
export type { ServiceCallOptions } from './node/called-services.js';
export type {
  ChosenInstance,
  DiscoveredService,
  DiscoveryEvents,
  DiscoveryOptions,
} from './node/discover.js';
export { discover } from './node/discover.js';
export type { FollowWorld } from './node/followed-value.js';
