// For applications that call services by name.
export type { InstanceKeys } from './core/balancer.js';
export { Balancer } from './core/balancer.js';
export type { Instance } from './core/instance.js';
export type { BreakerSettings } from './core/place-breaker.js';
export { defaultBreakerSettings } from './core/place-breaker.js';
export type { ServiceHost } from './core/service-host.js';
export { parseServiceHost } from './core/service-host.js';
export { weightedPick } from './core/weighted-pick.js';
export type { DiscoveryErrorCode } from './errors.js';
export { DiscoveryError, isDiscoveryError } from './errors.js';
export type { AgentAnswer, AgentApi, AgentCall, AgentOptions } from './node/agent-client.js';
export { agentApiOver, createAgentApi, readAgentOptions } from './node/agent-client.js';
export type { ServiceCallOptions } from './node/called-services.js';
export type {
  ChosenInstance,
  DiscoveredService,
  DiscoveryEvents,
  DiscoveryOptions,
} from './node/discover.js';
export { discover } from './node/discover.js';
export type { FollowedPath, FollowWorld } from './node/followed-value.js';
export { FollowedValue } from './node/followed-value.js';
export { isRefusal } from './node/refusal.js';
