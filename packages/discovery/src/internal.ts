// For Konsul's other packages. Any release may change these names.

export type { InstanceKeys } from './core/balancer.js';
export { Balancer } from './core/balancer.js';
export { defaultBreakerSettings } from './core/place-breaker.js';
export { weightedPick } from './core/weighted-pick.js';
export * from './index.js';
export { agentApiOver, createAgentApi, readAgentOptions } from './node/agent-client.js';
export type { FollowedPath } from './node/followed-value.js';
export { FollowedValue } from './node/followed-value.js';
export { isRefusal } from './node/refusal.js';
