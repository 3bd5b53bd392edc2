// For Konsul's other packages. Any release may change these names.

export { decideAccess } from './core/plan-access.js';
export { planSidecar } from './core/plan-sidecar.js';
export * from './index.js';
export { ownDatacenterOf } from './node/agent-call.js';
export { meshWorld } from './node/mesh-world.js';
export type { FollowedPlan } from './node/plan-follower.js';
export { PlanFollower } from './node/plan-follower.js';
