// For Konsul's other packages. Any release may change these names.

export type { CallerGroup } from './caller-groups.js';
export { callerGroupsOf } from './caller-groups.js';
export { declaredProtocol } from './config-lookup.js';
export { envoyWarningsOf } from './entry-warnings.js';
export { methodsPatternOf, pathPatternOf } from './envoy-bounds.js';
export * from './index.js';
export type {
  AccessPlan,
  BalancingPlan,
  CertificatePlan,
  EjectionPlan,
  ExposedPath,
  HashKey,
  HeaderChanges,
  InboundPlan,
  LimitsPlan,
  ListeningUpstream,
  NoSidecarPlan,
  Protocol,
  RequestMatch,
  RetryPlan,
  RoutePlan,
  SharePlan,
  SidecarPlan,
  TargetPlan,
  UpstreamPlan,
} from './mesh-plan.js';
export { closedAccess } from './plan-access.js';
export type { SidecarRequest } from './plan-sidecar.js';
export { planSidecar } from './plan-sidecar.js';
export type { PlanSource } from './plan-source.js';
export { planUpstream } from './plan-upstream.js';
export type { Place, ProxyPlan } from './proxy-plan.js';
export { listenerFields, parsePlace, placeText } from './proxy-plan.js';
export type { RegisteredProxy } from './registered-proxy.js';
export {
  ignoredByAllProxies,
  isEnvoyDefault,
  listenPlaceOf,
  planOfRegistration,
} from './registered-proxy.js';
export type { RequestCondition } from './request-condition.js';
export { requestConditionsOf } from './request-condition.js';
export { patternProblem } from './rule-pattern.js';
export type { SplitterEntry } from './splits.js';
export { splitsOf } from './splits.js';
export type { Destination, ResolverEntry, Target } from './targets.js';
export { isForeign, resolveTargets } from './targets.js';
export { balancingOf } from './upstream-tuning.js';
export { wanTagOf } from './wan-tag.js';
