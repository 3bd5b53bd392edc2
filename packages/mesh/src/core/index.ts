// The parts of the mesh that do no I/O. They build and parse TLS server names (SNI) and the
// identities in certificates, and plan the routes, targets and access rules of proxies.
export type { CallerGroup } from './caller-groups.js';
export { callerGroupsOf } from './caller-groups.js';
export { envoyWarningsOf } from './entry-warnings.js';
export { methodsPatternOf, pathPatternOf } from './envoy-bounds.js';
export type { DefaultsEntry, GatewayMode } from './gateway-mode.js';
export { defaultGatewayMode } from './gateway-mode.js';
export type {
  AccessDecision,
  /** @deprecated Use `AccessDecision`. */
  AccessDecision as Verdict,
  Permission,
  RequestHead,
  RequestRules,
} from './http-permissions.js';
export { mayRequest } from './http-permissions.js';
export type { Identity } from './identity.js';
export { identityUri, parseIdentity } from './identity.js';
export type * from './mesh-plan.js';
export type { AccessRequest } from './plan-access.js';
export { closedAccess, decideAccess, planAccess } from './plan-access.js';
export type { SidecarRequest } from './plan-sidecar.js';
export { planSidecar } from './plan-sidecar.js';
export type {
  ListedInstance,
  ListedIntention,
  PlanAnswers,
  Planner,
  PlanSource,
  QueryResult,
  Reading,
} from './plan-source.js';
export { planUpstream } from './plan-upstream.js';
export type { Inbound, LocalPlace, Place, ProxyPlan, Upstream, Wanted } from './proxy-plan.js';
export { listenerFields, parsePlace, placeText } from './proxy-plan.js';
export type { RegisteredProxy } from './registered-proxy.js';
export {
  ignoredByAllProxies,
  isEnvoyDefault,
  listenPlaceOf,
  planOfRegistration,
} from './registered-proxy.js';
export type { HeaderTest, RequestCondition, RequestConditions } from './request-condition.js';
export { requestConditionsOf } from './request-condition.js';
export { patternProblem, quotePattern } from './rule-pattern.js';
export type { MeshTarget } from './server-name.js';
export { parseServerName, serverNameOf } from './server-name.js';
export type { WantedServer } from './server-traffic.js';
export { nodeLabelOf, parseWantedServer } from './server-traffic.js';
export type { Split, SplitterEntry } from './splits.js';
export { splitsOf } from './splits.js';
export type { Destination, ResolverEntry, Target } from './targets.js';
export { isForeign, resolveTargets } from './targets.js';
export { balancingOf } from './upstream-tuning.js';
